package io.mainstay.access.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.ExternalIdentity;
import io.mainstay.access.api.IdentityProvider;
import io.mainstay.access.api.IdentityProviders;
import io.mainstay.access.api.LoginSessions;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.RoleMapping;
import io.mainstay.access.api.SubjectKind;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.access.command.LoginCommand;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.state.LoginMachine;
import io.mainstay.access.view.StoredLogin;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.ReadBarrier;
import io.mainstay.platform.Clock;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Runs the login services on each node, with a directory that loses users and is sometimes unreachable.
/// Clients log in, open sessions and sign out, between random commands. Checks these invariants:
/// - A wrong password is never accepted.
/// - After the faults, no node gives access to a removed user, or to a session whose sign-out was acknowledged.
/// - Every other acknowledged login and session then works on every node.
final class LoginWorkload implements SimWorkload {
    private static final long MS = 1_000_000;
    private static final String PASSWORD = "right";
    private static final RoleMapping STAFF =
            new RoleMapping("ldap:staff", Role.OPERATOR, List.of(), "", List.of());

    private final boolean rechecks;
    private final Map<Integer, LoginMachine> machines = new TreeMap<>();
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final Set<String> removedUsers = new HashSet<>();
    private final List<Principal> connections = new ArrayList<>();
    private final List<LoginSessions.Opened> sessions = new ArrayList<>();
    private final Set<String> signingOut = new HashSet<>();
    private final Set<String> signedOut = new HashSet<>();
    private int step;
    private int tokens;

    /// Set when the faults end, so that some sessions follow them.
    private int targetSessions = Integer.MAX_VALUE;

    /// @param rechecks false plants a bug
    LoginWorkload(boolean rechecks) {
        this.rechecks = rechecks;
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        LoginMachine machine = new LoginMachine();
        if (group == 0) {
            machines.put(host.node(), machine);
        }
        return List.of(machine);
    }

    @Override
    public void onNodeStarted(SimHost host) {
        nodes.put(host.node(), new Node(host, machines.get(host.node())));
    }

    @Override
    public Command command(int group, long number, RandomGenerator random) {
        String name = "oidc:" + random.nextInt(5);
        StoredLogin login =
                new StoredLogin(
                        "id" + random.nextInt(20),
                        name,
                        "",
                        List.of(name),
                        "",
                        0,
                        Long.MAX_VALUE,
                        number,
                        0);
        LoginCommand command =
                switch (random.nextInt(6)) {
                    case 0 -> new LoginCommand.PutMapping(WriteCondition.ALWAYS, STAFF);
                    case 1 ->
                            new LoginCommand.PutMapping(
                                    new WriteCondition.IfAbsent(),
                                    new RoleMapping(
                                            name, Role.VIEWER, List.of("a"), "", List.of()));
                    case 2 -> new LoginCommand.RemoveMapping(name);
                    case 3 -> new LoginCommand.PutLogin(login);
                    case 4 -> new LoginCommand.ReplaceLogin(login.id(), 0, login);
                    default -> new LoginCommand.RemoveLogin(login.id());
                };
        return new Command(MachineId.LOGINS, FormatLevel.V0_5, LoginCommand.CODEC.encode(command));
    }

    @Override
    public boolean repeatsCommands() {
        return true;
    }

    @Override
    public void onHealed() {
        targetSessions = sessions.size() + 10;
    }

    @Override
    public boolean isSettled() {
        return describePendingWork().isEmpty();
    }

    @Override
    public String describePendingWork() {
        if (sessions.size() < targetSessions) {
            return "pending logins";
        }
        return nodes.values().stream().flatMap(Node::problems).findFirst().orElse("");
    }

    /// One run of a node, with its clients and its link to the directory.
    private final class Node implements IdentityProvider.Directory {
        final Executor loop;
        final SessionService sessionService;
        final ExternalLoginService external;

        Node(SimHost host, LoginMachine machine) {
            loop = host.eventLoop(2_000_000);
            RaftGroup meta = host.group(0);
            Clock clock = host.platform().clock();
            LoginStore store =
                    new LoginStore(
                            machine,
                            new AccessMachine(),
                            meta,
                            FeatureGate.at(FormatLevel.NEWEST),
                            clock);
            ReadBarrier barrier =
                    new ReadBarrier(ReadBarrier.WithoutQuorum.SERVE_STALE, () -> meta, clock);
            sessionService =
                    new SessionService(
                            store, barrier, () -> "test", _ -> "%043d".formatted(++tokens));
            external = new ExternalLoginService(store, sessionService);
            external.useProviders(new IdentityProviders(this, null, 1_000, 3_600_000));
            host.every(100 * MS, barrier::tick);
            if (rechecks) {
                LoginRechecker rechecker = new LoginRechecker(store);
                // The replicas are compared only once the writes have ended.
                host.every(
                        100 * MS,
                        () -> {
                            if (!isSettled()) {
                                rechecker.tick();
                            }
                        });
            }
            host.every((150 + host.node()) * MS, this::act);
        }

        @Override
        public void checkPassword(String name, String password, Consumer<ProviderResult> done) {
            if (password.equals(PASSWORD)) {
                recheck(name, done);
            } else {
                loop.execute(() -> done.accept(new ProviderResult.Rejected("")));
            }
        }

        @Override
        public void recheck(String name, Consumer<ProviderResult> done) {
            String user = SubjectKind.LDAP.qualify(name);
            ProviderResult result =
                    sessions.size() < targetSessions && step % 7 == 0
                            ? new ProviderResult.Unreachable("down")
                            : removedUsers.contains(user)
                                    ? new ProviderResult.Rejected("")
                                    : new ProviderResult.Confirmed(
                                            user,
                                            List.of(STAFF.subject()),
                                            ExternalIdentity.NO_EXPIRY,
                                            name);
            loop.execute(() -> done.accept(result));
        }

        private void act() {
            if (sessions.size() >= targetSessions) {
                return;
            }
            String name = "user" + ++step / 6;
            external.check(
                    name,
                    "wrong",
                    result -> assertThat(result).isNotInstanceOf(VerificationResult.Granted.class));
            external.check(name, PASSWORD, result -> loop.execute(() -> onLogin(result)));
            if (step % 12 == 0) {
                removedUsers.add("ldap:user" + (step / 6 - 1));
            }
            if (step % 5 == 0 && !sessions.isEmpty()) {
                String token = sessions.getLast().token();
                signingOut.add(token);
                sessionService.close(
                        token,
                        result -> {
                            if (result.isApplied()) {
                                signedOut.add(token);
                            }
                        });
            }
        }

        private void onLogin(VerificationResult result) {
            if (result instanceof VerificationResult.Granted(Principal user)) {
                connections.add(user);
                sessionService.open(
                        user,
                        opened -> {
                            if (opened instanceof Result.Applied(LoginSessions.Opened session)) {
                                sessions.add(session);
                            }
                        });
            }
        }

        Stream<String> problems() {
            Stream<String> ofConnections =
                    connections.stream()
                            .flatMap(
                                    user ->
                                            compare(
                                                    user,
                                                    !removedUsers.contains(user.name()),
                                                    external.refresh(user) != null));
            Stream<String> ofSessions =
                    sessions.stream()
                            .filter(
                                    each ->
                                            signedOut.contains(each.token())
                                                    || !signingOut.contains(each.token()))
                            .flatMap(
                                    each ->
                                            compare(
                                                    each,
                                                    !removedUsers.contains(each.user().name())
                                                            && !signedOut.contains(each.token()),
                                                    sessionService.checkFast(each.token())
                                                            instanceof VerificationResult.Granted));
            return Stream.concat(ofConnections, ofSessions);
        }

        private static Stream<String> compare(Object login, boolean isExpected, boolean hasAccess) {
            return isExpected == hasAccess
                    ? Stream.empty()
                    : Stream.of(login + (hasAccess ? " still has access" : " has lost its access"));
        }
    }
}
