package io.mainstay.access.state;

import io.mainstay.access.api.AccessConflict;
import io.mainstay.access.api.AccessKey;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.NetworkRules;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserTags;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.command.AccessCommand.ClosePorts;
import io.mainstay.access.command.AccessCommand.Conditional;
import io.mainstay.access.command.AccessCommand.CreateOrUpdateNamespace;
import io.mainstay.access.command.AccessCommand.OpenPorts;
import io.mainstay.access.command.AccessCommand.PutAccessKey;
import io.mainstay.access.command.AccessCommand.PutHome;
import io.mainstay.access.command.AccessCommand.PutMessagingUser;
import io.mainstay.access.command.AccessCommand.PutNamespaces;
import io.mainstay.access.command.AccessCommand.PutNetworkRules;
import io.mainstay.access.command.AccessCommand.PutPassword;
import io.mainstay.access.command.AccessCommand.PutRestrictedUser;
import io.mainstay.access.command.AccessCommand.PutTaggedUser;
import io.mainstay.access.command.AccessCommand.PutToken;
import io.mainstay.access.command.AccessCommand.PutUser;
import io.mainstay.access.command.AccessCommand.PutUserWithHome;
import io.mainstay.access.command.AccessCommand.PutVhostUser;
import io.mainstay.access.command.AccessCommand.RemoveAccessKey;
import io.mainstay.access.command.AccessCommand.RemoveNamespace;
import io.mainstay.access.command.AccessCommand.RemoveNetworkRules;
import io.mainstay.access.command.AccessCommand.RemoveToken;
import io.mainstay.access.command.AccessCommand.RemoveUser;
import io.mainstay.access.command.AccessCommand.UpgradeHash;
import io.mainstay.access.view.AccessView;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.EncodedCommand;

import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// The state machine for users, namespaces and the ports that require credentials (*closed* ports).
/// Runs in `meta`, the raft group for cluster metadata.
///
/// Invariants: if any user exists, at least one is an admin; no admin is restricted to namespaces;
/// without users no port is closed; every home other than `default` is a stored namespace.
///
/// Confined to the apply thread of `meta`, except [#view], which any thread may call.
public final class AccessMachine implements StateMachine<AccessCommand, Result<Long>> {

    public static final Result<Long> NOT_FOUND =
            new Result.Rejected<>(Result.Kind.NOT_FOUND, "user, token or access key not found");

    private final TreeMap<String, UserRecord> users = new TreeMap<>();
    private final TreeMap<String, Map<Quota, Long>> storedNamespaces = new TreeMap<>();
    private final TreeMap<String, AccessKey> accessKeys = new TreeMap<>();
    private PortAuthPolicy ports = PortAuthPolicy.OPEN;
    private NetworkRules rules = NetworkRules.NONE;
    private long revision;
    private boolean changed;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile AccessView view = AccessView.EMPTY;
    private volatile long heapBytes;

    /// Registers a listener that runs on the apply thread after a change has become visible to
    /// readers.
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /// Returns the estimated heap. Any thread.
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public MachineId id() {
        return MachineId.ACCESS;
    }

    @Override
    public AccessCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(AccessCommand.CODEC, version, command);
    }

    @Override
    public Applied<Result<Long>> apply(long offset, long timeMs, AccessCommand command) {
        return Applied.of(execute(offset, timeMs, command));
    }

    private Result<Long> execute(long offset, long timeMs, AccessCommand command) {
        return switch (command) {
            case Conditional conditional -> applyIf(offset, timeMs, conditional);
            case PutUser put ->
                    putUser(offset, timeMs, put, namespacesAfter(put.name(), put.role()));
            case PutRestrictedUser put -> putRestrictedUser(offset, timeMs, put);
            case PutUserWithHome put -> putUserWithHome(offset, timeMs, put);
            case PutHome put -> putHome(offset, timeMs, put);
            case CreateOrUpdateNamespace put -> putNamespace(offset, put);
            case RemoveNamespace remove -> removeNamespace(offset, remove.name());
            case PutNamespaces put -> putNamespaces(offset, timeMs, put);
            case PutPassword put -> putPassword(offset, timeMs, put);
            case PutTaggedUser put -> {
                boolean isNew = !users.containsKey(put.name());
                Result<Long> result =
                        putTagged(
                                offset,
                                timeMs,
                                new PutMessagingUser(put.name(), put.tags(), put.passwordHash()));
                if (isNew && result.isApplied()) {
                    ports = ports.closeAll();
                }
                yield result;
            }
            case PutMessagingUser put -> putTagged(offset, timeMs, put);
            case PutVhostUser put ->
                    putTagged(
                            offset,
                            timeMs,
                            new PutMessagingUser(put.name(), put.tags(), put.passwordHash()),
                            Role.CLIENT);
            case AccessCommand.PutMonitoringUser put ->
                    putTagged(
                            offset,
                            timeMs,
                            new PutMessagingUser(put.name(), put.tags(), put.passwordHash()),
                            Role.MONITOR);
            case AccessCommand.DemoteTaggedViewers _ -> demoteTaggedViewers(offset, timeMs);
            case ClosePorts close ->
                    users.isEmpty()
                            ? new Result.Rejected<>(
                                    Result.Kind.INVALID,
                                    "cannot require credentials while there are no users; create a user first")
                            : putPorts(offset, ports.close(close.ports()));
            case PutNetworkRules put -> putRules(offset, put.rules());
            case RemoveNetworkRules remove -> removeRules(offset, remove);
            case OpenPorts open -> putPorts(offset, ports.open(open.ports()));
            case UpgradeHash upgrade -> upgradeHash(offset, upgrade);
            case RemoveUser remove -> removeUser(offset, remove);
            case PutToken put -> putToken(offset, put);
            case RemoveToken remove -> removeToken(offset, remove);
            case PutAccessKey put -> putAccessKey(offset, timeMs, put);
            case RemoveAccessKey remove ->
                    accessKeys.remove(remove.id()) == null ? NOT_FOUND : recordChange(offset);
        };
    }

    private Result<Long> applyIf(long offset, long timeMs, Conditional command) {
        Result<Long> rejection =
                new AccessConditions(users, storedNamespaces, accessKeys).check(command);
        return rejection != null ? rejection : execute(offset, timeMs, command.put());
    }

    private Result<Long> putRestrictedUser(long offset, long timeMs, PutRestrictedUser put) {
        return put.role() == Role.ADMIN && !put.namespaces().isEmpty()
                ? rejectRestrictedAdmin(put.name())
                : putUser(
                        offset,
                        timeMs,
                        new PutUser(put.name(), put.role(), put.passwordHash()),
                        put.namespaces());
    }

    private Result<Long> putUserWithHome(long offset, long timeMs, PutUserWithHome put) {
        if (!hasRoomFor(put.home())) {
            return rejectNamespaceLimit();
        }
        Result<Long> result =
                putRestrictedUser(
                        offset,
                        timeMs,
                        new PutRestrictedUser(
                                put.name(), put.role(), put.namespaces(), put.passwordHash()));
        return result.isApplied()
                ? putHome(offset, timeMs, new PutHome(put.name(), put.home()))
                : result;
    }

    private Result<Long> putHome(long offset, long timeMs, PutHome put) {
        UserRecord old = users.get(put.name());
        if (old == null) {
            return NOT_FOUND;
        }
        if (!hasRoomFor(put.home())) {
            return rejectNamespaceLimit();
        }
        if (!put.home().equals(NamespaceName.DEFAULT)) {
            storedNamespaces.putIfAbsent(put.home(), Map.of());
        }
        users.put(put.name(), old.withHome(put.home(), timeMs));
        return recordChange(offset);
    }

    private Result<Long> putNamespace(long offset, CreateOrUpdateNamespace put) {
        if (!hasRoomFor(put.name())) {
            return rejectNamespaceLimit();
        }
        Map<Quota, Long> quotas = new EnumMap<>(Quota.class);
        quotas.putAll(storedNamespaces.getOrDefault(put.name(), Map.of()));
        quotas.putAll(put.quotas());
        quotas.values().removeIf(limit -> limit == Quota.UNLIMITED);
        storedNamespaces.put(put.name(), Map.copyOf(quotas));
        return recordChange(offset);
    }

    private Result<Long> removeNamespace(long offset, String name) {
        if (name.equals(NamespaceName.DEFAULT)) {
            return new Result.Rejected<>(
                    Result.Kind.INVALID, "namespace 'default' cannot be deleted");
        }
        for (UserRecord user : users.values()) {
            if (user.home().equals(name)) {
                return new Result.Rejected<>(
                        AccessConflict.IN_USE,
                        "namespace '" + name + "' is the home of user '" + user.name() + "'");
            }
        }
        for (NetworkRule rule : rules.all()) {
            if (rule.namespace().equals(name)) {
                return new Result.Rejected<>(
                        AccessConflict.IN_USE,
                        "a network rule uses the namespace: " + rule.describe());
            }
        }
        return storedNamespaces.remove(name) == null ? NOT_FOUND : recordChange(offset);
    }

    private boolean hasRoomFor(String namespace) {
        return storedNamespaces.size() < AccessLimits.MAX_NAMESPACES
                || storedNamespaces.containsKey(namespace)
                || namespace.equals(NamespaceName.DEFAULT);
    }

    private static Result.Rejected<Long> rejectNamespaceLimit() {
        return new Result.Rejected<>(
                Result.Kind.LIMIT,
                "the limit of " + AccessLimits.MAX_NAMESPACES + " namespaces is reached");
    }

    private Result<Long> putRules(long offset, List<NetworkRule> added) {
        for (NetworkRule rule : added) {
            if (rule.role() == Role.ADMIN) {
                return new Result.Rejected<>(
                        Result.Kind.INVALID, "the role ADMIN always needs credentials");
            }
            if (!rule.namespace().equals(NamespaceName.DEFAULT)
                    && !storedNamespaces.containsKey(rule.namespace())) {
                return new Result.Rejected<>(
                        Result.Kind.INVALID, "namespace '" + rule.namespace() + "' does not exist");
            }
        }
        NetworkRules next;
        try {
            next = rules.with(added);
        } catch (IllegalArgumentException invalid) {
            return new Result.Rejected<>(Result.Kind.INVALID, String.valueOf(invalid.getMessage()));
        }
        if (next.all().size() > AccessLimits.MAX_NETWORK_RULES) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT,
                    "the limit of " + AccessLimits.MAX_NETWORK_RULES + " network rules is reached");
        }
        rules = next;
        return recordChange(offset);
    }

    /// A mistyped network is an error, because its rule would stay.
    private Result<Long> removeRules(long offset, RemoveNetworkRules remove) {
        for (String network : remove.networks()) {
            if (rules.without(remove.protocols(), List.of(network)).equals(rules)) {
                return new Result.Rejected<>(
                        Result.Kind.INVALID,
                        "there is no rule for the network " + network + " on these listeners");
            }
        }
        rules = rules.without(remove.protocols(), remove.networks());
        return recordChange(offset);
    }

    private Result<Long> putPorts(long offset, PortAuthPolicy newPorts) {
        ports = newPorts;
        return recordChange(offset);
    }

    /// Returns the user's namespaces after a role change. Becoming an admin removes the
    /// restriction, so recovery with `user init --reset` always works.
    private List<String> namespacesAfter(String name, Role role) {
        UserRecord old = users.get(name);
        return old == null || role == Role.ADMIN ? List.of() : old.namespaces();
    }

    private static Result.Rejected<Long> rejectRestrictedAdmin(String name) {
        return new Result.Rejected<>(
                Result.Kind.INVALID,
                name
                        + " cannot be restricted to namespaces: an ADMIN always has access to every namespace");
    }

    private Result<Long> putNamespaces(long offset, long timeMs, PutNamespaces put) {
        UserRecord old = users.get(put.name());
        if (old == null) {
            return NOT_FOUND;
        }
        if (old.role() == Role.ADMIN && !put.namespaces().isEmpty()) {
            return rejectRestrictedAdmin(put.name());
        }
        users.put(
                put.name(),
                new UserRecord(
                        old.name(),
                        old.role(),
                        put.namespaces(),
                        old.tags(),
                        old.passwordHash(),
                        old.tokens(),
                        old.createdMs(),
                        timeMs,
                        old.home()));
        return recordChange(offset);
    }

    /// Creates or updates a user. A role change drops the user's explicit tags.
    private Result<Long> putUser(long offset, long timeMs, PutUser put, List<String> namespaces) {
        UserRecord old = users.get(put.name());
        List<String> tags =
                old == null || old.role() != put.role() ? List.<String>of() : old.tags();
        Result<Long> result = putUser(offset, timeMs, put, namespaces, tags);
        if (old == null && put.role() != Role.CLIENT && result.isApplied()) {
            ports = ports.closeAll();
        }
        return result;
    }

    private Result<Long> putUser(
            long offset, long timeMs, PutUser put, List<String> namespaces, List<String> tags) {
        UserRecord old = users.get(put.name());
        if (old == null && put.passwordHash().isEmpty()) {
            return NOT_FOUND;
        }
        if (old == null && users.size() >= AccessLimits.MAX_USERS) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT, "the limit of " + users.size() + " users is reached");
        }
        if (put.role() != Role.ADMIN && !hasOtherAdmin(put.name())) {
            return new Result.Rejected<>(
                    AccessConflict.LAST_ADMIN,
                    "at least one user must be an admin; create an admin first");
        }
        String hash = put.passwordHash();
        users.put(
                put.name(),
                old == null
                        ? new UserRecord(
                                put.name(),
                                put.role(),
                                namespaces,
                                tags,
                                hash,
                                new TreeMap<>(),
                                timeMs,
                                timeMs,
                                NamespaceName.DEFAULT)
                        : new UserRecord(
                                put.name(),
                                put.role(),
                                namespaces,
                                tags,
                                hash.isEmpty() ? old.passwordHash() : hash,
                                old.tokens(),
                                old.createdMs(),
                                timeMs,
                                old.home()));
        return recordChange(offset);
    }

    private Result<Long> putTagged(long offset, long timeMs, PutMessagingUser put) {
        return putTagged(offset, timeMs, put, UserTags.role(put.tags()));
    }

    /// A user whose role already maps to these tags keeps its role and namespaces.
    private Result<Long> putTagged(long offset, long timeMs, PutMessagingUser put, Role newRole) {
        UserRecord old = users.get(put.name());
        Role role = newRole;
        List<String> namespaces = List.of();
        if (old != null
                && Set.copyOf(UserTags.of(old.role(), old.tags())).equals(Set.copyOf(put.tags()))) {
            role = old.role();
            namespaces = old.namespaces();
        }
        List<String> tags = UserTags.of(role).equals(put.tags()) ? List.of() : put.tags();
        return putUser(
                offset,
                timeMs,
                new PutUser(put.name(), role, put.passwordHash()),
                namespaces,
                tags);
    }

    private Result<Long> demoteTaggedViewers(long offset, long timeMs) {
        users.replaceAll(
                (_, user) ->
                        user.isTaggedViewer()
                                ? user.withRole(
                                        UserTags.isMonitoring(user.tags())
                                                ? Role.MONITOR
                                                : Role.CLIENT,
                                        timeMs)
                                : user);
        return recordChange(offset);
    }

    private Result<Long> upgradeHash(long offset, UpgradeHash upgrade) {
        UserRecord old = users.get(upgrade.name());
        if (old == null || !old.passwordHash().equals(upgrade.oldHash())) {
            return NOT_FOUND;
        }
        users.put(
                upgrade.name(),
                new UserRecord(
                        old.name(),
                        old.role(),
                        old.namespaces(),
                        old.tags(),
                        upgrade.newHash(),
                        old.tokens(),
                        old.createdMs(),
                        old.changedMs(),
                        old.home()));
        return recordChange(offset);
    }

    private Result<Long> putPassword(long offset, long timeMs, PutPassword put) {
        UserRecord old = users.get(put.name());
        if (old == null) {
            return NOT_FOUND;
        }
        users.put(
                put.name(),
                new UserRecord(
                        old.name(),
                        old.role(),
                        old.namespaces(),
                        old.tags(),
                        put.passwordHash(),
                        old.tokens(),
                        old.createdMs(),
                        timeMs,
                        old.home()));
        return recordChange(offset);
    }

    private Result<Long> removeUser(long offset, RemoveUser remove) {
        UserRecord old = users.get(remove.name());
        if (old == null) {
            return NOT_FOUND;
        }
        if (users.size() > 1 && !hasOtherAdmin(remove.name())) {
            return new Result.Rejected<>(
                    AccessConflict.LAST_ADMIN,
                    remove.name()
                            + " is the last admin and cannot be removed while other users exist");
        }
        users.remove(remove.name());
        accessKeys.values().removeIf(key -> key.user().equals(remove.name()));
        if (users.isEmpty()) {
            ports = ports.withoutUsers();
        }
        return recordChange(offset);
    }

    private Result<Long> putToken(long offset, PutToken put) {
        UserRecord user = users.get(put.user());
        if (user == null) {
            return NOT_FOUND;
        }
        SortedMap<String, String> tokens = new TreeMap<>(user.tokens());
        tokens.put(put.label(), put.digest());
        if (tokens.size() > AccessLimits.MAX_TOKENS_PER_USER) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT,
                    put.user() + " has reached the limit of " + user.tokens().size() + " tokens");
        }
        users.put(put.user(), user.withTokens(tokens));
        return recordChange(offset);
    }

    private Result<Long> removeToken(long offset, RemoveToken remove) {
        UserRecord user = users.get(remove.user());
        if (user == null || !user.tokens().containsKey(remove.label())) {
            return NOT_FOUND;
        }
        SortedMap<String, String> tokens = new TreeMap<>(user.tokens());
        tokens.remove(remove.label());
        users.put(remove.user(), user.withTokens(tokens));
        return recordChange(offset);
    }

    private Result<Long> putAccessKey(long offset, long timeMs, PutAccessKey put) {
        if (!users.containsKey(put.user())) {
            return NOT_FOUND;
        }
        AccessKey old = accessKeys.get(put.id());
        if (old != null && !old.user().equals(put.user())) {
            return new Result.Rejected<>(
                    AccessConflict.IN_USE,
                    "access key '" + put.id() + "' belongs to user '" + old.user() + "'");
        }
        if (old == null && accessKeys.size() >= AccessKey.MAX_KEYS) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT,
                    "the limit of " + AccessKey.MAX_KEYS + " access keys is reached");
        }
        accessKeys.put(put.id(), new AccessKey(put.id(), put.user(), put.secret(), timeMs));
        return recordChange(offset);
    }

    private boolean hasOtherAdmin(String name) {
        return users.values().stream()
                .anyMatch(user -> user.role() == Role.ADMIN && !user.name().equals(name));
    }

    private Result<Long> recordChange(long offset) {
        revision = offset;
        changed = true;
        return new Result.Applied<>(offset);
    }

    @Override
    public void publish(long appliedOffset) {
        if (changed) {
            view = AccessView.of(revision, users, ports, storedNamespaces, rules, accessKeys);
            heapBytes = AccessSizes.of(view);
            changed = false;
            listeners.forEach(Runnable::run);
        }
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        sink.write(
                ByteBuffer.wrap(
                        AccessSnapshotCodec.encode(
                                revision, users, ports, storedNamespaces, rules, accessKeys)));
    }

    @Override
    public void restore(int version, StoredInput section) {
        users.clear();
        accessKeys.clear();
        storedNamespaces.clear();
        AccessSnapshotCodec.Metadata metadata =
                AccessSnapshotCodec.decode(
                        version, section.rest(), users, storedNamespaces, accessKeys);
        revision = metadata.revision();
        ports = metadata.ports();
        rules = metadata.rules();
        changed = true;
    }

    @Override
    public int snapshotVersion() {
        return AccessSnapshotCodec.VERSION;
    }

    @Override
    public int writtenVersion() {
        return AccessSnapshotCodec.writtenVersion(storedNamespaces, rules, accessKeys);
    }

    /// Returns the FNV-1a hash of the snapshot.
    @Override
    public long digest() {
        long digest = 0xcbf29ce484222325L;
        for (byte b :
                AccessSnapshotCodec.encode(
                        revision, users, ports, storedNamespaces, rules, accessKeys)) {
            digest = (digest ^ (b & 0xff)) * 0x100000001b3L;
        }
        return digest;
    }

    /// Returns the users as of the last published command.
    public AccessView view() {
        return view;
    }
}
