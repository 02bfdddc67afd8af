package io.mainstay.access.service;

import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.ExternalIdentity;
import io.mainstay.access.api.ExternalLogins;
import io.mainstay.access.api.IdentityProviders;
import io.mainstay.access.api.LoginSessions;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.RoleMapping;
import io.mainstay.access.api.RoleMappings;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.access.command.LoginCommand;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.state.LoginMachine;
import io.mainstay.access.view.AccessView;
import io.mainstay.access.view.LoginView;
import io.mainstay.access.view.StoredLogin;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.NodeServices;
import io.mainstay.common.PersistentMap;
import io.mainstay.common.Result;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.ReadBarrier;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Reads and writes the state of [LoginMachine], and derives principals from it. Thread-safe.
public final class LoginStore {
    private static final long MAX_PENDING_BYTES = 16L << 20;
    private static final int NEW_ITEM_BYTES = 4_000;

    /// An LDAP user is removed after this time without a request or a connection, or after half of it.
    static final long DIRECTORY_USER_LIFETIME_MS = Duration.ofDays(1).toMillis();

    /// Outlasts an election.
    private static final long MAX_LEADERLESS_MS = 10_000;

    /// A user with several mapped groups gets the first of their roles.
    private static final List<Role> PRECEDENCE =
            List.of(
                    Role.ADMIN,
                    Role.OPERATOR,
                    Role.SERVICE,
                    Role.VIEWER,
                    Role.MONITOR,
                    Role.CLIENT);

    private final LoginMachine machine;
    private final AccessMachine users;
    private final RaftGroup meta;
    private final FeatureGate features;
    private final Clock clock;
    private final CommandWriter<Result<Long>> commands;
    private volatile IdentityProviders providers = IdentityProviders.NONE;
    private final Set<String> extending = ConcurrentHashMap.newKeySet();
    private volatile long leaderSeenMs;

    public LoginStore(
            LoginMachine machine,
            AccessMachine users,
            RaftGroup meta,
            FeatureGate features,
            Clock clock) {
        this.machine = machine;
        this.users = users;
        this.meta = meta;
        this.features = features;
        this.clock = clock;
        this.leaderSeenMs = clock.wallMs();
        this.commands = new CommandWriter<>(meta, MachineId.LOGINS, MAX_PENDING_BYTES);
    }

    /// Registers [RoleMappings], [LoginSessions] and [ExternalLogins], and starts their periodic tasks.
    ///
    /// @param clusterId see [LoginSessions#scope]
    public void serve(NodeServices services, ServiceRuntime runtime, Supplier<String> clusterId) {
        ReadBarrier barrier = runtime.readBarrier(ReadBarrier.WithoutQuorum.SERVE_STALE, meta);
        SessionService sessions = new SessionService(this, barrier, clusterId, Secrets::text);
        ExternalLoginService external = new ExternalLoginService(this, sessions);
        machine.onChange(external::notifyListeners);
        runtime.every(Duration.ofSeconds(1), external::tick);
        runtime.every(Duration.ofSeconds(1), this::checkLeader);
        runtime.every(ServiceRuntime.TICK, new LoginRechecker(this)::tick);
        services.register(RoleMappings.class, new RoleMappingService(this));
        services.register(LoginSessions.class, sessions);
        services.register(ExternalLogins.class, external);
    }

    private void checkLeader() {
        if (meta.hasLiveLeader()) {
            leaderSeenMs = nowMs();
        }
    }

    /// Returns whether this node would not learn of a revocation.
    boolean isIsolated() {
        return nowMs() - leaderSeenMs > MAX_LEADERLESS_MS && !meta.hasLiveLeader();
    }

    /// Ends all sessions and forgets the LDAP users. Durable on return.
    void removeAllLogins() throws IOException, InterruptedException {
        if (view().logins().isEmpty()) {
            return;
        }
        CompletableFuture<Long> removed = new CompletableFuture<>();
        write(new LoginCommand.RemoveAllLogins(), result -> result.complete(removed));
        try {
            removed.get();
        } catch (ExecutionException e) {
            throw new IOException("Cannot end the restored sessions: " + e.getMessage(), e);
        }
    }

    LoginView view() {
        return machine.view();
    }

    AccessView users() {
        return users.view();
    }

    long nowMs() {
        return clock.wallMs();
    }

    IdentityProviders providers() {
        return providers;
    }

    void setProviders(IdentityProviders configured) {
        providers = configured;
    }

    /// Returns those of the subjects that have a mapping, sorted.
    List<String> mapped(List<String> subjects) {
        PersistentMap<String, RoleMapping> mappings = view().mappings();
        return subjects.stream()
                .filter(subject -> mappings.get(subject) != null)
                .sorted()
                .distinct()
                .toList();
    }

    /// Returns the login that a provider's confirmation gives.
    StoredLogin confirmed(String id, ProviderResult.Confirmed user, long endsAtMs) {
        IdentityProviders current = providers;
        long recheckAtMs = nowMs() + current.recheckMs();
        long expiresAtMs =
                user.renewal().isEmpty() ? user.expiresAtMs() : recheckAtMs + current.maxOutageMs();
        return new StoredLogin(
                id,
                user.user(),
                "",
                mapped(user.subjects()),
                user.renewal(),
                recheckAtMs,
                Math.min(expiresAtMs, endsAtMs),
                endsAtMs,
                0);
    }

    /// Returns a value that changes with the user's role, password, namespaces or home.
    static String stampOf(UserRecord user) {
        return user.createdMs() + "." + user.changedMs();
    }

    /// Returns the user of a login, or `null` if there is no login or it has ended. Counts as a use of an LDAP user.
    @Nullable Principal principalOf(@Nullable StoredLogin login) {
        if (login == null || nowMs() >= login.expiresAtMs()) {
            return null;
        }
        if (login.isExternal()) {
            if (nowMs() >= login.recheckAtMs() && isIsolated()) {
                return null;
            }
            extendIfDue(login);
            return resolve(login.user(), login.subjects(), login, ExternalIdentity.NO_EXPIRY);
        }
        UserRecord user = users().users().get(login.user());
        return user != null && stampOf(user).equals(login.userStamp()) ? user.principal() : null;
    }

    private void extendIfDue(StoredLogin login) {
        if (!login.isSession()
                && login.endsAtMs() - nowMs() < DIRECTORY_USER_LIFETIME_MS / 2
                && extending.add(login.id())) {
            write(
                    new LoginCommand.ExtendLogin(login.id(), nowMs() + DIRECTORY_USER_LIFETIME_MS),
                    _ -> extending.remove(login.id()));
        }
    }

    /// Returns the user of a provider's token, or `null` if it has expired or has no mapped group.
    @Nullable Principal principalOf(String user, List<String> subjects, long expiresAtMs) {
        return nowMs() < expiresAtMs ? resolve(user, mapped(subjects), null, expiresAtMs) : null;
    }

    /// Only the mappings with the highest role count. The namespaces of another would widen that role.
    ///
    /// @param login `null` for a token
    private @Nullable Principal resolve(
            String user, List<String> subjects, @Nullable StoredLogin login, long expiresAtMs) {
        PersistentMap<String, RoleMapping> mappings = view().mappings();
        List<RoleMapping> found =
                subjects.stream()
                        .flatMap(subject -> Stream.ofNullable(mappings.get(subject)))
                        .filter(mapping -> hasNamespace(mapping.effectiveHome()))
                        .toList();
        // RabbitMQ's management API can give a local user any name.
        if (found.isEmpty() || users().users().containsKey(user)) {
            return null;
        }
        Role role =
                Collections.min(found, Comparator.comparingInt(m -> PRECEDENCE.indexOf(m.role())))
                        .role();
        List<RoleMapping> granted = found.stream().filter(each -> each.role() == role).toList();
        boolean isUnbound = granted.stream().anyMatch(each -> each.namespaces().isEmpty());
        return new Principal(
                user,
                role,
                isUnbound ? List.of() : union(granted, RoleMapping::namespaces),
                List.of(),
                login == null ? Principal.NOT_STORED : login.createdMs(),
                granted.getFirst().effectiveHome(),
                null,
                new ExternalIdentity(
                        login == null ? "" : login.id(),
                        login == null ? subjects : List.of(),
                        expiresAtMs,
                        union(granted, RoleMapping::effectiveVhosts)));
    }

    private static List<String> union(
            List<RoleMapping> mappings, Function<RoleMapping, List<String>> names) {
        return mappings.stream().map(names).flatMap(List::stream).sorted().distinct().toList();
    }

    boolean hasNamespace(String name) {
        return name.equals(NamespaceName.DEFAULT) || users().namespaces().containsKey(name);
    }

    /// Decides on a user that a provider has confirmed, as if it had presented a token.
    VerificationResult admit(ProviderResult.Confirmed user) {
        if (principalOf(user.user(), user.subjects(), user.expiresAtMs())
                instanceof Principal principal) {
            return new VerificationResult.Granted(principal);
        }
        if (nowMs() >= user.expiresAtMs()) {
            return new VerificationResult.Denied("The token has expired");
        }
        AuditLog.denied(user.user(), "login", "no role mapping for " + user.subjects());
        return new VerificationResult.Denied(
                "User '%s' has no role: no role mapping applies to it"
                        .formatted(AuditLog.sanitize(user.user())));
    }

    boolean isLeader() {
        return meta.status().role() == RaftGroup.Role.LEADER;
    }

    /// Returns whether a write can be expected to succeed.
    boolean isWritable() {
        return features.isEnabled(Feature.STORED_LOGINS) && meta.status().leader() >= 0;
    }

    void write(LoginCommand command, Consumer<Result<Long>> done) {
        // Only new items wait for room. Otherwise a full disk would keep revocations from taking
        // effect.
        boolean isNew =
                command instanceof LoginCommand.PutLogin
                        || command instanceof LoginCommand.PutMapping;
        if (isNew
                && meta.memory().store(StoreKind.ACCESS).excessWith(NEW_ITEM_BYTES)
                        instanceof String excess) {
            done.accept(new Result.Rejected<>(Result.Kind.LIMIT, excess));
            return;
        }
        commands.write(
                EncodedCommand.of(LoginCommand.CODEC, command, !isNew),
                result -> done.accept(Result.flatten(result)));
    }
}
