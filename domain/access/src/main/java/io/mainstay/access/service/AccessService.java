package io.mainstay.access.service;

import io.mainstay.access.api.AccessConflict;
import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.HashAlgorithm;
import io.mainstay.access.api.NetworkClient;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.ScramSecret;
import io.mainstay.access.api.UserInfo;
import io.mainstay.access.api.UserSecret;
import io.mainstay.access.api.UserTags;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.access.api.WeakPasswords;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.state.AccessSizes;
import io.mainstay.access.view.AccessView;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Implements [AccessControl] on top of the state machine in `meta`, the raft group for cluster
/// metadata. It validates and proposes changes; [CredentialVerifier] checks logins.
public final class AccessService implements AccessControl {

    private static final int TOKEN_BYTES = 32;
    private static final int PASSWORD_BYTES = 18;

    /// Limit on the bytes of changes that wait to be proposed.
    private static final long MAX_PENDING_BYTES = 16L << 20;

    private final AccessMachine machine;
    private final RaftGroup meta;
    private final FeatureGate features;
    private final CommandWriter<Result<Long>> commands;
    private final PasswordHashExecutor hashExecutor;
    private final CredentialVerifier verifier;
    private final BooleanSupplier hasRoleMappings;

    /// The condition of every [AccessCommand.Put]; see [#when].
    private final WriteCondition condition;

    private final boolean allowsWeakPasswords;

    private AccessService(
            AccessMachine machine,
            RaftGroup meta,
            FeatureGate features,
            PasswordHashExecutor hashExecutor,
            BooleanSupplier hasRoleMappings) {
        this.hasRoleMappings = hasRoleMappings;
        this.features = features;
        this.machine = machine;
        this.meta = meta;
        this.commands = new CommandWriter<>(meta, MachineId.ACCESS, MAX_PENDING_BYTES);
        this.hashExecutor = hashExecutor;
        this.verifier = new CredentialVerifier(machine, hashExecutor, this::propose);
        this.condition = WriteCondition.ALWAYS;
        this.allowsWeakPasswords = false;
    }

    private AccessService(
            AccessService shared, WriteCondition condition, boolean allowsWeakPasswords) {
        this.machine = shared.machine;
        this.meta = shared.meta;
        this.features = shared.features;
        this.commands = shared.commands;
        this.hashExecutor = shared.hashExecutor;
        this.verifier = shared.verifier;
        this.hasRoleMappings = shared.hasRoleMappings;
        this.condition = condition;
        this.allowsWeakPasswords = allowsWeakPasswords;
    }

    /// @param meta the group that runs `machine`
    public static AccessService open(
            Platform platform, RaftGroup meta, AccessMachine machine, FeatureGate features) {
        return open(platform, meta, machine, features, () -> false);
    }

    static AccessService open(
            Platform platform,
            RaftGroup meta,
            AccessMachine machine,
            FeatureGate features,
            BooleanSupplier hasRoleMappings) {
        return new AccessService(
                machine,
                meta,
                features,
                new PasswordHashExecutor(platform.threads()),
                hasRoleMappings);
    }

    @Override
    public AccessService when(WriteCondition newCondition) {
        return new AccessService(this, newCondition, allowsWeakPasswords);
    }

    @Override
    public AccessService allowingWeakPasswords() {
        return new AccessService(this, condition, true);
    }

    @Override
    public List<String> usersWithWeakPasswords() {
        return machine.view().users().values().stream()
                .filter(user -> PasswordHasher.isMarkedWeak(user.passwordHash()))
                .map(UserRecord::name)
                .toList();
    }

    @Override
    public boolean isAuthRequired() {
        return !machine.view().users().isEmpty();
    }

    @Override
    public PortAuthPolicy portPolicy() {
        return machine.view().ports();
    }

    @Override
    public void closePorts(Collection<AuthPort> ports, Consumer<Result<Long>> done) {
        propose(new AccessCommand.ClosePorts(Set.copyOf(ports)), done);
    }

    @Override
    public void openPorts(Collection<AuthPort> ports, Consumer<Result<Long>> done) {
        propose(new AccessCommand.OpenPorts(Set.copyOf(ports)), done);
    }

    @Override
    public List<NetworkRule> networkRules() {
        return machine.view().rules().all();
    }

    @Override
    public @Nullable Principal admit(NetworkClient client) {
        return machine.view().rules().admit(client);
    }

    @Override
    public void putNetworkRules(List<NetworkRule> rules, Consumer<Result<Long>> done) {
        propose(new AccessCommand.PutNetworkRules(rules), done);
    }

    @Override
    public void removeNetworkRules(
            List<ClientProtocol> protocols, List<String> networks, Consumer<Result<Long>> done) {
        propose(new AccessCommand.RemoveNetworkRules(protocols, networks), done);
    }

    @Override
    public long revision() {
        return machine.view().revision();
    }

    @Override
    public void onChange(Runnable changed) {
        machine.onChange(changed);
    }

    @Override
    public VerificationResult checkCachedPassword(String name, String password) {
        return verifier.checkCachedPassword(name, password);
    }

    @Override
    public void checkPassword(String name, String password, Consumer<VerificationResult> done) {
        verifier.checkPassword(name, password, done);
    }

    @Override
    public VerificationResult checkToken(String token) {
        return verifier.checkToken(token);
    }

    @Override
    public List<UserInfo> users() {
        return machine.view().users().values().stream().map(AccessView::toUserInfo).toList();
    }

    @Override
    public Optional<UserInfo> user(String name) {
        return Optional.ofNullable(machine.view().users().get(name)).map(AccessView::toUserInfo);
    }

    @Override
    public void putUser(String name, Role role, String password, Consumer<Result<Long>> done) {
        proposeWithPassword(
                name, password, done, hash -> new AccessCommand.PutUser(name, role, hash));
    }

    @Override
    public void putUser(
            String name,
            Role role,
            List<String> namespaces,
            String password,
            Consumer<Result<Long>> done) {
        if (validateNamespaces(namespaces, done)) {
            List<String> sorted = sorted(namespaces);
            proposeWithPassword(
                    name,
                    password,
                    done,
                    hash -> new AccessCommand.PutRestrictedUser(name, role, sorted, hash));
        }
    }

    @Override
    public void putUser(
            String name,
            Role role,
            List<String> namespaces,
            String home,
            @Nullable String password,
            Consumer<Result<Long>> done) {
        if (validateNamespaces(namespaces, done) && validateNamespaces(List.of(home), done)) {
            List<String> sorted = sorted(namespaces);
            Function<String, AccessCommand> command =
                    hash -> new AccessCommand.PutUserWithHome(name, role, sorted, home, hash);
            if (password != null) {
                proposeWithPassword(name, password, done, command);
            } else if (validateRabbitName(name, done)) {
                propose(command.apply(""), done);
            }
        }
    }

    @Override
    public void changeHome(String name, String home, Consumer<Result<Long>> done) {
        if (validateRabbitName(name, done) && validateNamespaces(List.of(home), done)) {
            propose(new AccessCommand.PutHome(name, home), done);
        }
    }

    @Override
    public List<String> namespaces() {
        return Stream.concat(
                        Stream.of(NamespaceName.DEFAULT),
                        machine.view().namespaces().keySet().stream())
                .sorted()
                .distinct()
                .toList();
    }

    @Override
    public boolean hasNamespace(String name) {
        return name.equals(NamespaceName.DEFAULT) || machine.view().namespaces().containsKey(name);
    }

    @Override
    public long quota(String namespace, Quota kind) {
        Map<Quota, Long> quotas = machine.view().namespaces().get(namespace);
        Long limit = quotas == null ? null : quotas.get(kind);
        return limit == null ? Quota.UNLIMITED : limit;
    }

    @Override
    public void putNamespace(String name, Map<Quota, Long> quotas, Consumer<Result<Long>> done) {
        if (quotas.values().stream().anyMatch(limit -> limit < 0)) {
            done.accept(new Result.Rejected<>(Result.Kind.INVALID, "a quota must not be negative"));
        } else if (validateNamespaces(List.of(name), done)) {
            propose(new AccessCommand.CreateOrUpdateNamespace(name, quotas), done);
        }
    }

    @Override
    public void removeNamespace(String name, Consumer<Result<Long>> done) {
        if (validateNamespaces(List.of(name), done)) {
            propose(new AccessCommand.RemoveNamespace(name), done);
        }
    }

    @Override
    public void changePassword(String name, String password, Consumer<Result<Long>> done) {
        proposeWithPassword(
                name, password, done, hash -> new AccessCommand.PutPassword(name, hash));
    }

    private void proposeWithPassword(
            String name,
            String password,
            Consumer<Result<Long>> done,
            Function<String, AccessCommand> command) {
        int length = password.length();
        int minLength = allowsWeakPasswords ? 1 : AccessLimits.MIN_PASSWORD_LENGTH;
        if (length < minLength || length > AccessLimits.MAX_PASSWORD_LENGTH) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "password must have %d to %d characters, not %d"
                                    .formatted(
                                            minLength, AccessLimits.MAX_PASSWORD_LENGTH, length)));
        } else if (user(name).isPresent() || validateName(name, done)) {
            submitHashing(done, () -> propose(command.apply(hashFor(name, password)), done));
        }
    }

    /// Hashes a new password and regenerates the user's SCRAM secrets, if it has any.
    private String hashFor(String name, String password) {
        UserRecord user = machine.view().users().get(name);
        String hash = PasswordHasher.hash(password);
        if (allowsWeakPasswords && WeakPasswords.isWeak(name, password)) {
            hash += PasswordHasher.WEAK_MARK;
        }
        return user == null
                ? hash
                : StoredScramSecrets.append(
                        hash, StoredScramSecrets.regenerate(user.passwordHash(), password));
    }

    @Override
    public List<ScramSecret> scramSecrets(String name) {
        UserRecord user = machine.view().users().get(name);
        return user == null ? List.of() : StoredScramSecrets.parse(user.passwordHash());
    }

    @Override
    public void putScram(
            String name,
            String mechanism,
            @Nullable ScramSecret secret,
            Consumer<Result<Long>> done) {
        UserRecord user = machine.view().users().get(name);
        if (user == null) {
            done.accept(AccessMachine.NOT_FOUND);
            return;
        }
        String old = user.passwordHash();
        List<ScramSecret> secrets =
                Stream.concat(
                                StoredScramSecrets.parse(old).stream()
                                        .filter(
                                                existing ->
                                                        !existing.mechanism().equals(mechanism)),
                                Stream.ofNullable(secret))
                        .toList();
        propose(
                new AccessCommand.UpgradeHash(name, old, StoredScramSecrets.append(old, secrets)),
                done);
    }

    @Override
    public void changeRole(String name, Role role, Consumer<Result<Long>> done) {
        if (validateRabbitName(name, done)) {
            propose(new AccessCommand.PutUser(name, role, ""), done);
        }
    }

    @Override
    public void changeRole(
            String name, Role role, List<String> namespaces, Consumer<Result<Long>> done) {
        if (validateRabbitName(name, done) && validateNamespaces(namespaces, done)) {
            propose(new AccessCommand.PutRestrictedUser(name, role, sorted(namespaces), ""), done);
        }
    }

    @Override
    public void changeNamespaces(
            String name, List<String> namespaces, Consumer<Result<Long>> done) {
        if (validateRabbitName(name, done) && validateNamespaces(namespaces, done)) {
            propose(new AccessCommand.PutNamespaces(name, sorted(namespaces)), done);
        }
    }

    private static List<String> sorted(List<String> namespaces) {
        return namespaces.stream().sorted().distinct().toList();
    }

    static boolean validateNamespaces(List<String> namespaces, Consumer<Result<Long>> done) {
        if (namespaces.size() > AccessLimits.MAX_NAMESPACES_PER_USER) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "a user can be restricted to at most %d namespaces, not %d"
                                    .formatted(
                                            AccessLimits.MAX_NAMESPACES_PER_USER,
                                            namespaces.size())));
            return false;
        }
        boolean valid = namespaces.stream().allMatch(NamespaceName::isValid);
        if (!valid) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID, "namespace must have " + NamespaceName.RULE));
        }
        return valid;
    }

    @Override
    public void putTaggedUser(
            String name, List<String> tags, UserSecret secret, Consumer<Result<Long>> done) {
        List<String> distinct = tags.stream().distinct().toList();
        if (!validateRabbitName(name, done)) {
            return;
        }
        if (distinct.size() > AccessLimits.MAX_TAGS_PER_USER
                || !distinct.stream().allMatch(AccessLimits::isValidRabbitName)) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "a user can have at most %d tags, each of %s"
                                    .formatted(
                                            AccessLimits.MAX_TAGS_PER_USER,
                                            AccessLimits.RABBIT_NAME_RULE)));
            return;
        }
        switch (secret) {
            case UserSecret.None none -> putTagged(name, distinct, PasswordHasher.NONE, done);
            case UserSecret.Hashed(String algorithmName, String hash) -> {
                HashAlgorithm algorithm = HashAlgorithm.of(algorithmName);
                if (algorithm == null || !algorithm.matchesFormat(hash)) {
                    done.accept(
                            new Result.Rejected<>(
                                    Result.Kind.INVALID,
                                    invalidHashMessage(algorithmName, algorithm)));
                } else {
                    putTagged(name, distinct, PasswordHasher.toStored(algorithm, hash), done);
                }
            }
            case UserSecret.Password(String text) -> {
                if (text.isEmpty() || text.length() > AccessLimits.MAX_PASSWORD_LENGTH) {
                    done.accept(
                            new Result.Rejected<>(
                                    Result.Kind.INVALID,
                                    "password must have 1 to %d characters, not %d"
                                            .formatted(
                                                    AccessLimits.MAX_PASSWORD_LENGTH,
                                                    text.length())));
                } else {
                    submitHashing(
                            done, () -> putTagged(name, distinct, PasswordHasher.hash(text), done));
                }
            }
        }
    }

    private static String invalidHashMessage(
            String algorithmName, @Nullable HashAlgorithm algorithm) {
        String known =
                Arrays.stream(HashAlgorithm.values())
                        .map(HashAlgorithm::externalName)
                        .collect(Collectors.joining(", "));
        return algorithm == null
                ? "unknown hashing algorithm '" + algorithmName + "', allowed: " + known
                : "password hash does not have the format of " + algorithmName;
    }

    private void putTagged(
            String name, List<String> tags, String hash, Consumer<Result<Long>> done) {
        if (UserTags.isMonitoring(tags) && features.isEnabled(Feature.MONITOR_ROLE)) {
            propose(new AccessCommand.PutMonitoringUser(name, tags, hash), done);
            return;
        }
        propose(
                UserTags.isConfinedToVhosts(tags)
                        ? new AccessCommand.PutVhostUser(name, tags, hash)
                        : new AccessCommand.PutMessagingUser(name, tags, hash),
                done);
    }

    private void submitHashing(Consumer<Result<Long>> done, Runnable hashAndPropose) {
        if (!hashExecutor.submit(hashAndPropose)) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.UNAVAILABLE,
                            "too many passwords are waiting to be hashed; try again later"));
        }
    }

    @Override
    public Optional<UserSecret.Hashed> passwordHash(String name) {
        return Optional.ofNullable(machine.view().users().get(name))
                .flatMap(user -> PasswordHasher.toExported(user.passwordHash()));
    }

    @Override
    public void removeUser(String name, Consumer<Result<Long>> done) {
        if (hasRoleMappings.getAsBoolean()
                && machine.view().users().keySet().equals(Set.of(name))) {
            done.accept(
                    new Result.Rejected<>(
                            AccessConflict.LAST_ADMIN,
                            name
                                    + " is the last local admin and cannot be removed while role mappings exist, because nobody would need to log in"));
        } else if (validateRabbitName(name, done)) {
            propose(new AccessCommand.RemoveUser(name), done);
        }
    }

    @Override
    public void putToken(String user, String label, String token, Consumer<Result<Long>> done) {
        if (validateRabbitName(user, done) && validateName(label, done)) {
            propose(new AccessCommand.PutToken(user, label, TokenHasher.digest(token)), done);
        }
    }

    @Override
    public void removeToken(String user, String label, Consumer<Result<Long>> done) {
        if (validateRabbitName(user, done) && validateName(label, done)) {
            propose(new AccessCommand.RemoveToken(user, label), done);
        }
    }

    @Override
    public String newToken() {
        return Secrets.text(TOKEN_BYTES);
    }

    @Override
    public String newPassword() {
        return Secrets.text(PASSWORD_BYTES);
    }

    static boolean validateName(String name, Consumer<Result<Long>> done) {
        boolean valid = AccessLimits.isValidName(name);
        if (!valid) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID, "name must have " + AccessLimits.NAME_RULE));
        }
        return valid;
    }

    static boolean validateRabbitName(String name, Consumer<Result<Long>> done) {
        boolean valid = AccessLimits.isValidRabbitName(name);
        if (!valid) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "name must have " + AccessLimits.RABBIT_NAME_RULE));
        }
        return valid;
    }

    void propose(AccessCommand command, Consumer<Result<Long>> done) {
        long growth = AccessSizes.growthOf(command, machine.view());
        if (meta.memory().store(StoreKind.ACCESS).excessWith(growth) instanceof String excess) {
            done.accept(new Result.Rejected<>(Result.Kind.LIMIT, excess));
            return;
        }
        if (condition instanceof WriteCondition.Always
                || !(command instanceof AccessCommand.Put put)) {
            write(command, done);
        } else {
            write(new AccessCommand.Conditional(condition, put), done);
        }
    }

    private void write(AccessCommand command, Consumer<Result<Long>> done) {
        commands.write(
                EncodedCommand.of(AccessCommand.CODEC, command, command.freesSpace()),
                result -> done.accept(Result.flatten(result)));
    }
}
