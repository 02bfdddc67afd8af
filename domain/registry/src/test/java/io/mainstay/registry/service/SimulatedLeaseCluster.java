package io.mainstay.registry.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.rpc.InProcessNodes;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.platform.Clock;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseHolder;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.lease.InstanceProbe;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.lease.ProtectionConfig;
import io.mainstay.registry.relay.HeartbeatBatch;
import io.mainstay.registry.state.RegistryMachine;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// Simulates the leases of a cluster in virtual time, with the real heartbeat exchange. Each node
/// has every registration, receives its own clients' heartbeats, and decides on evictions for the
/// raft groups that it leads. One shared log is applied on all nodes at once. Times are in
/// milliseconds.
final class SimulatedLeaseCluster {
    static final int GROUPS = 6;
    private static final long STEP_MS = 100;

    final SimClock clock = new SimClock(1_700_000_000_000L);
    final InProcessNodes link;
    final TreeMap<InstanceKey, Client> clients = new TreeMap<>();

    /// The eviction time of each instance.
    final TreeMap<InstanceKey, Long> evictedAt = new TreeMap<>();

    final Set<Integer> voters = new HashSet<>(Set.of(1, 2, 3, 4, 5));

    private final Map<Integer, Integer> leaders = new HashMap<>();
    private final TreeMap<Integer, Node> nodes = new TreeMap<>();
    private final Set<Integer> dead = new HashSet<>();
    private final Set<Integer> stalled = new HashSet<>();
    private final ArrayDeque<RegistryCommand> log = new ArrayDeque<>();
    private final UnaryOperator<HeartbeatBatch> tamperer;
    private long offset;

    /// A client process with one instance.
    static final class Client {
        final InstanceKey key;
        final int intervalMs;
        String session = "";
        int node;
        long nextHeartbeat;
        long lastHeartbeat;
        boolean isDead;

        /// The address of the client's machine.
        String address = "127.0.0.1";

        Client(InstanceKey key, int intervalMs) {
            this.key = key;
            this.intervalMs = intervalMs;
        }
    }

    /// One node's clock, with its own origin and a drift of about 50 ppm.
    private record DriftingClock(SimClock time, int node) implements Clock {
        @Override
        public long wallMs() {
            return time.wallMs();
        }

        @Override
        public long nanoTime() {
            long passed = time.nanoTime();
            return passed + passed / 20_000 * (node - 2) - node * 1_000_000_000_000L;
        }
    }

    private final class Node {
        final int id;
        final Clock nodeClock;
        final LeaseTable table;
        final RegistryMachine machine;
        final PeerRpc rpc;
        final LeaseManager leases;
        final LeaseRpcService leaseRpc;

        Node(int id, ProtectionConfig config) {
            this.id = id;
            nodeClock = new DriftingClock(clock, id);
            table = new LeaseTable(nodeClock::nanoTime);
            machine = new RegistryMachine(table);
            rpc = new PeerRpc(new BatchTamperingTransport(link.link(id), tamperer));
            leases =
                    new LeaseManager(
                            nodeClock,
                            table,
                            SimulatedLeaseCluster::groupOf,
                            config,
                            InstanceProbe.NONE,
                            _ -> Optional.empty(),
                            (evict, done) -> {
                                log.add(evict);
                                done.accept(new Result.Applied<>(0L));
                            });
            leases.start(rpc, () -> Map.copyOf(leaders), () -> voters);
            leaseRpc =
                    new LeaseRpcService(
                            nodeClock,
                            table,
                            leases,
                            rpc,
                            name -> leaders.getOrDefault(groupOf(name), -1));
        }
    }

    /// Assigns the leaders of the raft groups round-robin.
    SimulatedLeaseCluster(int size, ProtectionConfig config) {
        this(size, config, word -> word);
    }

    /// @param tamperer maps each batch to the one that is sent; the identity, unless a bug is
    ///     planted
    SimulatedLeaseCluster(
            int size, ProtectionConfig config, UnaryOperator<HeartbeatBatch> tamperer) {
        this.tamperer = tamperer;
        link = new InProcessNodes(clock, size);
        for (int id = 1; id <= size; id++) {
            nodes.put(id, new Node(id, config));
        }
        for (int group = 0; group < GROUPS; group++) {
            lead(group, 1 + group % Math.min(size, voters.size()));
        }
    }

    static int groupOf(ServiceName name) {
        return Math.floorMod(name.service().hashCode(), GROUPS);
    }

    /// Returns the name of a service whose raft group is `group`.
    static String serviceIn(int group, int number) {
        for (int i = 0; ; i++) {
            String name = "S" + number + "-" + i;
            if (groupOf(new ServiceName("default", name)) == group) {
                return name;
            }
        }
    }

    private Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    LeaseManager leases(int id) {
        return node(id).leases;
    }

    /// Returns a client's address as that node sees it.
    String addressAt(int id, Client client) {
        return slotAt(id, client).address();
    }

    LeaseSlot slotAt(int id, Client client) {
        return Objects.requireNonNull(node(id).table.find(client.key));
    }

    LeaseRpcService leaseRpc(int id) {
        return node(id).leaseRpc;
    }

    long now() {
        return clock.nanoTime() / 1_000_000;
    }

    void lead(int group, int id) {
        Integer before = leaders.put(group, id);
        if (before != null && before != id) {
            node(before).leases.onLeadershipLost(group);
        }
        node(id).leases.onLeadershipGained(group);
    }

    Client add(String service, String id, LeaseTerms lease, int at) {
        Client client = register(service, id, lease, at);
        heartbeat(client);
        return client;
    }

    /// Like [#add], without the first heartbeat.
    Client register(String service, String id, LeaseTerms lease, int at) {
        InstanceKey key = RegistryTestData.key(service, id);
        Client client = new Client(key, lease.intervalMs());
        client.node = at;
        client.nextHeartbeat = now() + Math.floorMod(key.hashCode(), lease.intervalMs());
        clients.put(key, client);
        apply(
                new RegistryCommand.Register(
                        RegistryTestData.registration(key, ServiceInstanceStatus.UP, lease)));
        node(at).leases.onHeartbeat(slotAt(at, client), new ClientOrigin(client.address));
        return client;
    }

    private void apply(RegistryCommand command) {
        offset++;
        for (Node node : nodes.values()) {
            node.machine.apply(offset, clock.wallMs(), command);
            node.machine.publish(offset);
        }
    }

    /// Kills a node. Its raft groups get new leaders, and its clients fail over to other nodes.
    void kill(int id, int successor) {
        dead.add(id);
        isolate(id, successor);
    }

    /// Isolates a node until the link is healed. Its raft groups get a new leader.
    void isolate(int id, int successor) {
        for (int other : nodes.keySet()) {
            link.partition(id, other);
            link.partition(other, id);
        }
        for (int group = 0; group < GROUPS; group++) {
            if (leaders.get(group) == id) {
                lead(group, successor);
            }
        }
    }

    void setStalled(int id, boolean now) {
        link.setPaused(id, now);
        if (now) {
            stalled.add(id);
        } else {
            stalled.remove(id);
        }
    }

    void endSession(Client client, int at) {
        endSession(client, at, client.session);
    }

    void endSession(Client client, int at, String session) {
        LeaseSlot slot = node(at).table.find(client.key);
        node(at).leases
                .onSessionEnded(
                        client.key,
                        slot == null ? 0 : slot.registration(),
                        new LeaseHolder(0, session));
    }

    private void heartbeat(Client client) {
        if (receiveHeartbeat(client.node, client, client.session)) {
            client.lastHeartbeat = now();
        }
    }

    /// Makes a node read a session's heartbeat, which may have been buffered in its socket. Returns
    /// false if there is no lease.
    boolean receiveHeartbeat(int at, Client client, String session) {
        Node node = node(at);
        LeaseSlot slot = node.table.find(client.key);
        if (slot == null || !slot.renew(node.nodeClock.nanoTime())) {
            return false;
        }
        node.leases.onHeartbeat(
                slot, new ClientOrigin(client.address).withHolder(new LeaseHolder(0, session)));
        return true;
    }

    void run(long ms) {
        for (long end = now() + ms; now() < end; ) {
            clock.advance(Duration.ofMillis(STEP_MS));
            link.deliver();
            for (Client client : clients.values()) {
                boolean hears = !dead.contains(client.node) && !stalled.contains(client.node);
                if (!client.isDead && client.nextHeartbeat <= now() && hears) {
                    heartbeat(client);
                    client.nextHeartbeat = now() + client.intervalMs;
                }
            }
            for (Node node : nodes.values()) {
                if (!dead.contains(node.id) && !stalled.contains(node.id)) {
                    node.leases.tick(true);
                }
            }
            link.deliver();
            for (RegistryCommand command = log.poll(); command != null; command = log.poll()) {
                if (command instanceof RegistryCommand.Evict evict) {
                    evictedAt.putIfAbsent(evict.key(), now());
                }
                apply(command);
            }
        }
    }

    /// Returns the live instances that were evicted.
    List<InstanceKey> wronglyEvicted() {
        List<InstanceKey> wronged = new ArrayList<>();
        for (InstanceKey key : evictedAt.keySet()) {
            if (!Objects.requireNonNull(clients.get(key)).isDead) {
                wronged.add(key);
            }
        }
        return wronged;
    }
}
