package io.mainstay.keyspace.service;

import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.state.KeyspaceState;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Runs the production service on each node, with [CheckedClients] and a subscriber. A cache in
/// another namespace is filled beyond its quota meanwhile. After the faults, a client that blocks on
/// each node must get an element.
final class KeyspaceWorkload implements SimWorkload {
    private static final long MS = 1_000_000;
    private static final int CLIENTS_PER_NODE = 3;

    enum Bug {
        NONE,
        NO_READ_BARRIER,
        WRITES_TWICE,
        IGNORES_WATCH,
        IGNORES_NX,
        NO_WAKE_UPS
    }

    private final Bug bug;
    private final SimulatedRpcNetwork network = new SimulatedRpcNetwork();
    private final Map<Integer, KeyspaceMachines> services = new TreeMap<>();
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final CheckedClients clients = new CheckedClients(this::fail);
    private final CheckedTaskQueue tasks = new CheckedTaskQueue();
    private final CheckedConsumerGroup consumerGroup = new CheckedConsumerGroup();
    private boolean isHealed;
    private boolean hasFailed;
    private int targetAppends;

    KeyspaceWorkload(Bug bug) {
        this.bug = bug;
    }

    /// Fails outside the callback, whose exceptions the kernel would only log.
    private void fail(String violation) {
        hasFailed = true;
        nodes.get(1).host.scheduleExternal(0, () -> SimHost.require(false, "%s", violation));
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        KeyspaceMachines service = KeyspaceMachines.of(0, _ -> true, 1 << 20);
        if (group == 0) {
            services.put(host.node(), service);
        }
        return service.createFor(GroupInfo.of(group));
    }

    @Override
    public void onNodeStarted(SimHost host) {
        Node earlier = nodes.put(host.node(), new Node(host));
        if (earlier != null) {
            tasks.onDied(earlier.service);
            consumerGroup.onDied(earlier.service);
            earlier.connections.forEach(SessionConnection::onNodeDied);
        }
    }

    @Override
    public Command command(int group, long number, RandomGenerator random) {
        EvictionPolicy[] policies = EvictionPolicy.values();
        byte[][] set =
                PlainCommands.arguments(
                        "SET",
                        "k" + random.nextInt(100),
                        "v" + number,
                        "PX",
                        "" + random.nextInt(1, 5_000));
        KeyspaceCommand command =
                random.nextInt(10) == 0
                        ? new KeyspaceCommand.SetPolicy(
                                "cache", 0, policies[random.nextInt(policies.length)])
                        : new KeyspaceCommand.Execute(
                                "cache",
                                0,
                                false,
                                false,
                                2_000,
                                false,
                                List.of(),
                                List.of(KeyspaceCommand.Invocation.of(set)));
        if (random.nextInt(10) == 0) {
            command =
                    new KeyspaceCommand.Execute(
                            "cache",
                            0,
                            false,
                            false,
                            2_000,
                            false,
                            List.of(),
                            List.of(
                                    KeyspaceCommand.Invocation.of(
                                            PlainCommands.arguments(
                                                    "GET", "k" + random.nextInt(100)))));
        }
        if (command instanceof KeyspaceCommand.Execute execute && random.nextInt(4) == 0) {
            command = new KeyspaceCommand.ExecuteWithin(random.nextInt(10_000), execute);
        }
        return new Command(
                MachineId.KEYSPACE,
                KeyspaceCommand.CODEC.levelOf(command),
                KeyspaceCommand.CODEC.encode(command));
    }

    @Override
    public boolean repeatsCommands() {
        return true;
    }

    @Override
    public boolean isComparedAt(long offset) {
        return offset % 8 == 0;
    }

    @Override
    public void onHealed() {
        isHealed = true;
        targetAppends = appends() + 10;
    }

    private int appends() {
        return clients.counts().getOrDefault("appends", 0);
    }

    @Override
    public boolean isSettled() {
        return describePendingWork().isEmpty();
    }

    @Override
    public String describePendingWork() {
        if (!isQuiet() || hasFailed) {
            return "pending requests";
        }
        return nodes.values().stream().allMatch(node -> node.isVerified)
                ? describeClients()
                : "blocked clients";
    }

    private String describeClients() {
        for (Node node : nodes.values()) {
            KeyspaceState view = node.service.view();
            String violation = tasks.check(view) + consumerGroup.check(view);
            if (!violation.isEmpty()) {
                return violation;
            }
            if (!view.clients().tickets().byId().isEmpty()
                    || node.server
                                    .localDescription("default")
                                    .subscriberCount(
                                            SubscriptionKind.CHANNEL, Bytes.latin1("appends"))
                            != nodes.size()) {
                return "stale tickets or subscribers";
            }
        }
        return "";
    }

    private boolean isWindingDown() {
        return isHealed && appends() >= targetAppends;
    }

    private boolean isQuiet() {
        return isWindingDown()
                && nodes.values().stream()
                        .flatMap(node -> node.connections.stream())
                        .allMatch(each -> each.onDeath == null);
    }

    private RaftGroup withBug(RaftGroup group) {
        return (RaftGroup)
                Proxy.newProxyInstance(
                        RaftGroup.class.getClassLoader(),
                        new Class<?>[] {RaftGroup.class},
                        (_, method, arguments) -> {
                            if (method.getName().equals("enableInlineCommit")) {
                                // The simulation has one thread, and schedules the drivers itself.
                                return null;
                            }
                            if (bug == Bug.NO_READ_BARRIER
                                    && method.getName().equals("isReadableNow")) {
                                return true;
                            }
                            if (bug == Bug.WRITES_TWICE && method.getName().equals("submit")) {
                                // As a retry after an unknown outcome would.
                                Proposal original = (Proposal) arguments[0];
                                group.submit(
                                        original.forwarded(
                                                0, 0, -1, _ -> group.submit(original, false)),
                                        false);
                                return null;
                            }
                            return method.invoke(group, arguments);
                        });
    }

    /// One run of a node.
    private final class Node extends SimulatedKeyspaceHost {
        final KeyspaceServer server;
        final Executor loop;
        final KeyspaceNode service;
        final List<SessionConnection> connections = new ArrayList<>();
        boolean isVerifying;
        boolean isVerified;

        Node(SimHost host) {
            super(host, network.link(host));
            loop = host.eventLoop(1_000_000);
            server = new KeyspaceServer(this, services.get(host.node()));
            service = server.home;
            server.start(host.startRuntime(rpc, KeyspaceWorkload.this::withBug));
            if (bug == Bug.NO_WAKE_UPS) {
                service.replica().machine.observe(_ -> {});
            }
            for (int i = 0; i < CLIENTS_PER_NODE; i++) {
                connections.add(new SessionConnection(this));
            }
            new SessionConnection(this).subscribe();
            host.every((11 + host.node()) * MS, this::step);
        }

        void step() {
            if (!isWindingDown() && host.random().nextInt(8) == 0) {
                tasks.step(host, service, new SessionConnection(this).session);
            }
            if (!isWindingDown() && host.random().nextInt(12) == 0) {
                consumerGroup.step(host, service, new SessionConnection(this).session);
            }
            for (SessionConnection connection : connections) {
                if (connection.onDeath == null && !isWindingDown()) {
                    clients.step(connection, host.random());
                }
            }
            SimHost.require(
                    service.divergences().isEmpty(), "false alarm: %s", service.divergences());
            if (!isVerifying && isQuiet()) {
                isVerifying = true;
                verify();
            }
        }

        void verify() {
            String key = "wake" + host.node();
            new SessionConnection(this)
                    .send(
                            List.of(List.of("BLPOP", key, "0"), List.of("LRANGE", "b", "0", "-1")),
                            replies -> {
                                if (replies.getFirst() instanceof List<?>
                                        && replies.getLast() instanceof List<?> appended) {
                                    clients.verify(appended);
                                    isVerified = true;
                                }
                                isVerifying = isVerified;
                            });
            SessionConnection pusher = new SessionConnection(this);
            host.every(
                    500 * MS,
                    () -> {
                        if (service.blocked.size() > 0 && pusher.onDeath == null) {
                            pusher.send("RPUSH " + key + " x", _ -> {});
                        }
                    });
        }

        /// Differs between the nodes, and is below the limit in the log on all but the last.
        @Override
        public long sharedLimitBytes() {
            return (6L * host.node()) << 20;
        }
    }

    private final class SessionConnection
            implements CheckedClients.Connection, KeyspaceSession.Listener {
        final Node node;
        final KeyspaceSession session;
        final Consumer<String> messages = clients.newSubscription();

        /// Fails the pending commands; null if there are none.
        Runnable onDeath;

        SessionConnection(Node node) {
            this.node = node;
            session = node.server.openSession("default", node.loop, this);
        }

        @Override
        public void send(List<List<String>> commands, Consumer<List<Object>> done) {
            onDeath = () -> done.accept(Collections.nCopies(commands.size(), "-UNKNOWN"));
            List<Object> replies = new ArrayList<>();
            Consumer<Reply> onReply =
                    reply -> {
                        replies.add(PlainCommands.valueOf(reply));
                        if (replies.size() == commands.size()) {
                            onDeath = null;
                            done.accept(replies);
                        }
                    };
            node.loop.execute(
                    () ->
                            commands.forEach(
                                    command ->
                                            session.execute(argumentsWithBug(command), onReply)));
        }

        private byte[][] argumentsWithBug(List<String> command) {
            if (bug == Bug.IGNORES_WATCH && command.getFirst().equals("WATCH")) {
                return PlainCommands.arguments("PING");
            }
            if (bug == Bug.IGNORES_NX && command.contains("NX")) {
                return PlainCommands.arguments("GET", "absent");
            }
            return PlainCommands.arguments(command.toArray(String[]::new));
        }

        void onNodeDied() {
            while (onDeath != null) {
                Runnable failure = onDeath;
                onDeath = null;
                failure.run();
            }
        }

        void subscribe() {
            session.whenCurrent(
                    () -> {
                        session.subscribe(SubscriptionKind.CHANNEL, Bytes.latin1("appends"));
                        session.replicateSubscriptions(_ -> {});
                    },
                    _ -> subscribe());
        }

        @Override
        public void onMessage(
                SubscriptionKind kind, byte[] pattern, byte[] channel, byte[] message) {
            messages.accept(Bytes.latin1(message));
        }

        @Override
        public void onMessagesLost(String reason) {
            session.close();
            new SessionConnection(node).subscribe();
        }

        @Override
        public void onCapacity() {}
    }
}
