package io.mainstay.keyspace.service;

import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.PlacementGuest;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.placement.PlacedKeyGroups;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Moves keys all the time while the cluster grows and fails. The namespace of [CheckedClients] moves as
/// a whole, and that of [CheckedSlots] is split and merged. Data groups stand in for the keys groups.
final class ShardedKeyspaceWorkload implements PlacementGuest {
    private static final long MS = 1_000_000;
    private static final String WHOLE = "default";
    private static final String SPLIT = "shop";
    private static final int MAX_SHARDS = 10;
    private static final int MIN_VERSIONS = 8;

    private final boolean readsStaleViews;
    private final SimulatedRpcNetwork network = new SimulatedRpcNetwork();
    private final Map<Integer, KeyspaceMachines> machines = new TreeMap<>();
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final CheckedClients clients = new CheckedClients(this::fail);
    private final CheckedSlots slots = new CheckedSlots(this::fail);
    private final Set<String> verified = new HashSet<>();
    private long rotation;
    private boolean isWindingDown;
    private boolean hasFailed;

    /// @param readsStaleViews plants a bug
    ShardedKeyspaceWorkload(boolean readsStaleViews) {
        this.readsStaleViews = readsStaleViews;
    }

    /// Fails outside the callback, whose exceptions the kernel would only log.
    private void fail(String violation) {
        hasFailed = true;
        nodes.get(1).host.scheduleExternal(0, () -> SimHost.require(false, "%s", violation));
    }

    private static boolean holdsKeys(int group) {
        return group <= 3 || (group % 3 == 0 && group < 60);
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        if (group == 0) {
            machines.put(
                    host.node(),
                    KeyspaceMachines.of(0, ShardedKeyspaceWorkload::holdsKeys, 1 << 20));
        }
        return machines.get(host.node()).createFor(GroupInfo.of(group));
    }

    @Override
    public void onNodeStarted(
            SimHost host, Supplier<DataGroups> intent, Supplier<ClusterMembers> members) {
        failRequestsOfDeadNodes();
        nodes.put(host.node(), new Node(host, intent, members));
    }

    private void failRequestsOfDeadNodes() {
        nodes.values().stream()
                .filter(node -> !node.host.isAlive())
                .forEach(
                        node -> {
                            node.whole.onNodeDied();
                            node.split.onNodeDied();
                        });
    }

    private List<Node> running() {
        return nodes.values().stream().filter(node -> node.host.isAlive()).toList();
    }

    @Override
    public String pendingWork() {
        failRequestsOfDeadNodes();
        Node node = running().getLast();
        KeyspaceServer server = node.server;
        isWindingDown |=
                Stream.of(WHOLE, SPLIT)
                                .allMatch(
                                        name ->
                                                server.directory.placementOf(name).version()
                                                        >= MIN_VERSIONS)
                        && slots.appends() > 100
                        && clients.counts().getOrDefault("appends", 0) > 20;
        if (!isWindingDown
                || !server.layout(WHOLE).isSettled()
                || !server.layout(SPLIT).isSettled()) {
            return "moves of " + server.directory.rows();
        }
        if (hasFailed
                || running().stream()
                        .anyMatch(
                                each -> each.whole.onDeath != null || each.split.onDeath != null)) {
            return "pending requests";
        }
        if (running().stream()
                .anyMatch(
                        each ->
                                each.server.hosted.sum(
                                                        view ->
                                                                view.clients()
                                                                        .tickets()
                                                                        .byId()
                                                                        .size())
                                                + each.server.home.view().keyspace().usedBytes()
                                        > 0)) {
            return "stale tickets, or keys in the home group";
        }
        if (verified.size() == 2) {
            return "";
        }
        node.whole.verify(
                List.of(List.of("LRANGE", "b", "0", "-1")),
                lists -> clients.verify((List<?>) lists.getFirst()));
        node.split.verify(CheckedSlots.finalReads(), slots::verify);
        return "the final reads";
    }

    String summary() {
        return "%s, %d slotted appends, directory versions %s"
                .formatted(
                        clients.counts(),
                        slots.appends(),
                        running().getFirst().server.directory.rows().values().stream()
                                .map(NamespacePlacement::version)
                                .toList());
    }

    /// The simulation has one thread, and schedules the drivers itself.
    private RaftGroup withoutInlineCommit(RaftGroup group) {
        return (RaftGroup)
                Proxy.newProxyInstance(
                        RaftGroup.class.getClassLoader(),
                        new Class<?>[] {RaftGroup.class},
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "enableInlineCommit" -> null;
                                    case "isReadableNow" -> readsStaleViews && group.id() != 0;
                                    default -> method.invoke(group, arguments);
                                });
    }

    private record MemberTransport(RpcTransport link, Supplier<ClusterMembers> members)
            implements RpcTransport {
        @Override
        public int self() {
            return link.self();
        }

        @Override
        public Set<Integer> others() {
            Set<Integer> others = new TreeSet<>(members.get().byNode().keySet());
            others.remove(self());
            return others;
        }

        /// Shortens the long timeouts, because this network loses far more requests than TCP.
        @Override
        public CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout) {
            return link.call(
                    node, request, Duration.ofMillis(Math.min(timeout.toMillis() / 4, 500)));
        }

        @Override
        public void serve(RpcTransport.Handler handler) {
            link.serve(handler);
        }
    }

    /// One run of a node.
    private final class Node extends SimulatedKeyspaceHost {
        final Supplier<DataGroups> intent;
        final Supplier<ClusterMembers> members;
        final KeyspaceServer server;
        final Executor loop = newLoop("clients");
        final Client whole;
        final Client split;

        Node(SimHost host, Supplier<DataGroups> intent, Supplier<ClusterMembers> members) {
            super(host, new MemberTransport(network.link(host), members));
            this.intent = intent;
            this.members = members;
            server = new KeyspaceServer(this, machines.get(host.node()));
            server.start(host.startRuntime(rpc, ShardedKeyspaceWorkload.this::withoutInlineCommit));
            whole = new Client(this, WHOLE);
            split = new Client(this, SPLIT);
            new Client(this, WHOLE).subscribe();
            host.every((30 + 5L * host.node()) * MS, this::step);
        }

        void step() {
            server.hosted
                    .byId
                    .values()
                    .forEach(
                            node ->
                                    SimHost.require(
                                            node.divergences().isEmpty(),
                                            "diverged: %s",
                                            node.divergences()));
            if (isWindingDown) {
                return;
            }
            rotation = host.nanos() / (2_500 * MS);
            if (whole.onDeath == null) {
                clients.step(whole, host.random());
            }
            if (split.onDeath == null) {
                slots.step(split, host.random());
            }
            if (server.home.isLeader() && spreadsNamespaces() && host.random().nextInt(40) == 0) {
                var _ =
                        server.setShards(
                                SPLIT,
                                1 + host.random().nextInt(Math.min(MAX_SHARDS, all().size())));
            }
        }

        @Override
        public boolean spreadsNamespaces() {
            return members.get().byNode().size() > 3;
        }

        @Override
        public List<Integer> all() {
            return intent.get().withFactor(3).stream()
                    .map(DataGroup::id)
                    .filter(ShardedKeyspaceWorkload::holdsKeys)
                    .toList();
        }

        @Override
        public List<Integer> poolOf(String namespace) {
            List<Integer> all = all();
            return namespace.equals(SPLIT) ? all : List.of(all.get((int) (rotation % all.size())));
        }

        @Override
        public List<Integer> nodesOf(int group) {
            return intent.get().find(group) instanceof DataGroup placed
                    ? PlacedKeyGroups.stayingHosts(placed)
                    : List.of();
        }
    }

    private final class Client implements CheckedClients.Connection, KeyspaceSession.Listener {
        final Node node;
        final String namespace;
        final KeyspaceSession session;
        final Consumer<String> messages = clients.newSubscription();

        /// Fails the pending commands; null if there are none.
        Runnable onDeath;

        Client(Node node, String namespace) {
            this.node = node;
            this.namespace = namespace;
            session = node.server.openSession(namespace, node.loop, this);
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
                                            session.execute(
                                                    PlainCommands.arguments(
                                                            command.toArray(String[]::new)),
                                                    onReply)));
        }

        void verify(List<List<String>> reads, Consumer<List<Object>> check) {
            send(
                    reads,
                    lists -> {
                        if (lists.stream().allMatch(List.class::isInstance)) {
                            check.accept(lists);
                            verified.add(namespace);
                        }
                    });
        }

        void onNodeDied() {
            while (onDeath instanceof Runnable failure) {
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
            new Client(node, namespace).subscribe();
        }

        @Override
        public void onCapacity() {}
    }
}
