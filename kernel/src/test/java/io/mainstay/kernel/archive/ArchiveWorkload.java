package io.mainstay.kernel.archive;

import io.mainstay.common.backup.CommitGate;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.PlacementGuest;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.engine.LogMarker.Mark;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;
import io.mainstay.kernel.runtime.ConsistentCut;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.runtime.TicketMachine;
import io.mainstay.platform.sim.SimObjectStore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Archives a cluster to a faulty store, while each node writes a sequence of tickets to random groups.
/// At the end the cluster freezes, and its final point must have every acknowledged ticket.
final class ArchiveWorkload implements PlacementGuest {
    static final int INITIAL_GROUPS = 3;

    private static final long MS = 1_000_000;
    private static final Duration WINDOW = Duration.ofSeconds(2);

    /// Enough for the first base to leave the window.
    private static final int POINTS_WITHOUT_FAULTS = 20;

    /// The ways in which a run differs from the usual one.
    enum Variant {
        NONE,
        /// Other clients write payloads, and request groups with one and with five replicas.
        BUSY,
        /// Reads each group's end at another time.
        STAGGERED_CUTS,
        /// The store is down for longer than the nodes hold their logs.
        LONG_OUTAGE
    }

    final SimObjectStore store;
    final ArchiveChecker checker;

    private final Variant variant;
    private final LogArchive archive;
    private final SimulatedRpcNetwork network =
            new SimulatedRpcNetwork(0.001, Duration.ofSeconds(1));
    private final Map<Integer, SimHost> hosts = new TreeMap<>();
    private double faultRate;
    private int pointsAtEnd;
    private boolean isEnding;
    private boolean isFrozen;
    private long outageEndNanos = -1;

    ArchiveWorkload(long seed, Variant variant) {
        this.variant = variant;
        this.store = new SimObjectStore(new SplittableRandom(seed));
        this.archive = new LogArchive(store, "c");
        this.checker = new ArchiveChecker(archive);
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        var applied = checker.applied.computeIfAbsent(group, _ -> new TreeMap<>());
        return List.of(
                new TicketMachine((ticket, offset) -> applied.put(offset, ticket)),
                new LogRecorder(
                        host,
                        group,
                        checker.batches.computeIfAbsent(group, _ -> new TreeMap<>()),
                        () -> host.equals(hosts.get(host.node()))));
    }

    @Override
    public boolean hasBackgroundLoad() {
        return variant == Variant.BUSY;
    }

    private List<SimHost> alive() {
        return hosts.values().stream().filter(SimHost::isAlive).toList();
    }

    private SimHost leaderOf(int group) {
        SimHost best = null;
        for (SimHost host : alive()) {
            if (host.leadingTerm(group) > (best == null ? -1 : best.leadingTerm(group))) {
                best = host;
            }
        }
        return best;
    }

    @Override
    public void onNodeStarted(
            SimHost host, Supplier<DataGroups> intent, Supplier<ClusterMembers> members) {
        hosts.put(host.node(), host);
        PeerRpc rpc = new PeerRpc(network.link(host));
        ServiceRuntime runtime = host.startRuntime(rpc, UnaryOperator.identity());
        Source source = new Source(intent);
        runtime.useDirectory(source::leader);
        ConsistentCut cut = new ConsistentCut(runtime, rpc, new CommitGate(), host.platform());
        Journal journal = host.groups().engine(0).group().journal();
        ArchiveConfig config =
                new ArchiveConfig(
                        Duration.ofMillis(300),
                        WINDOW,
                        Duration.ofSeconds(1),
                        20_000,
                        100_000,
                        Duration.ofSeconds(2),
                        () -> variant == Variant.LONG_OUTAGE && faultRate == 1 ? 0 : Long.MAX_VALUE,
                        Long.MAX_VALUE);
        LogArchiver archiver =
                new LogArchiver(
                        new LogArchiver.Context(
                                archive,
                                config,
                                source,
                                variant == Variant.STAGGERED_CUTS
                                        ? (groups, _) -> staggered(host, groups)
                                        : cut::takeMarks,
                                host.groups(),
                                rpc,
                                host.platform()),
                        journal);
        host.every(20 * MS, archiver::tick);
        host.every(500 * MS, () -> checkAndDisturb(host));
        Writer writer = new Writer(host, intent);
        host.every(25 * MS, writer::write);
    }

    private void checkAndDisturb(SimHost host) {
        store.setFaultRate(0);
        checker.follow();
        if (variant == Variant.LONG_OUTAGE && outageEndNanos < 0 && checker.reached != null) {
            outageEndNanos = host.nanos() + 5_000 * MS;
        }
        faultRate =
                host.nanos() < outageEndNanos
                        ? 1
                        : isEnding ? 0 : host.random().nextInt(20) == 0 ? 0.3 : 0.005;
        store.setFaultRate(faultRate);
    }

    private CompletableFuture<Map<Integer, Mark>> staggered(
            SimHost host, Collection<Integer> groups) {
        Map<Integer, Mark> marks = new TreeMap<>();
        CompletableFuture<Map<Integer, Mark>> cut = new CompletableFuture<>();
        for (int group : groups) {
            host.schedule(
                    host.random().nextInt(200) * MS,
                    () -> {
                        if (leaderOf(group) instanceof SimHost leader) {
                            long end = leader.groups().findLog(group).endOffset().offset();
                            marks.put(group, new Mark(leader.leadingTerm(group), end));
                        }
                        if (marks.size() == groups.size()) {
                            cut.complete(marks);
                        }
                    });
        }
        return cut;
    }

    /// Each of its tickets is caused by the last one that was acknowledged.
    private final class Writer {
        private final SimHost host;
        private final Supplier<DataGroups> intent;
        private long lastAcknowledged;

        Writer(SimHost host, Supplier<DataGroups> intent) {
            this.host = host;
            this.intent = intent;
        }

        void write() {
            List<Integer> groups = intent.get().ids();
            int group = groups.get(host.random().nextInt(groups.size()));
            if (!(leaderOf(group) instanceof SimHost leader)) {
                return;
            }
            long ticket = checker.tickets.size() + 1;
            checker.tickets.put(ticket, new ArchiveChecker.Ticket(group, lastAcknowledged));
            Proposal proposal =
                    new Proposal(
                            Durability.QUORUM_FSYNC,
                            outcome -> {
                                if (outcome instanceof ProposalOutcome.Applied) {
                                    lastAcknowledged = ticket;
                                }
                            });
            proposal.add(MachineId.PROBE, FormatLevel.FIRST, TicketMachine.NUMBER.encode(ticket));
            leader.group(group).propose(proposal);
            leader.afterExternalCall();
        }
    }

    private final class Source implements ArchiveSource {
        private final Supplier<DataGroups> intent;

        Source(Supplier<DataGroups> intent) {
            this.intent = intent;
        }

        @Override
        public Groups groups() {
            List<Integer> ids = new ArrayList<>(intent.get().ids());
            ids.addFirst(0);
            return new Groups(ids, INITIAL_GROUPS);
        }

        @Override
        public int leader(int group) {
            return leaderOf(group) instanceof SimHost host ? host.node() : -1;
        }

        @Override
        public Set<Integer> nodes() {
            return alive().stream().map(SimHost::node).collect(Collectors.toSet());
        }

        @Override
        public String describeStale(List<Integer> groups) {
            return "stale " + groups;
        }

        @Override
        public long writeBase(PointId name, BooleanSupplier isCancelled) throws IOException {
            store.put(archive.baseKey(name), new byte[1]);
            return 1;
        }

        @Override
        public void holdTieredObjects(long sinceMs) {}
    }

    @Override
    public String pendingWork() {
        if (!isEnding) {
            isEnding = true;
            pointsAtEnd = checker.checkedPoints;
        }
        if (!isFrozen) {
            if (checker.checkedPoints < pointsAtEnd + POINTS_WITHOUT_FAULTS
                    || (variant == Variant.LONG_OUTAGE && checker.chains.size() < 2)) {
                return "more restore points";
            }
            isFrozen = true;
            leaderOf(0).groups().freeze();
        }
        if (!checker.reached.cut().isFinal()) {
            return "the final point; the newest is " + checker.reached;
        }
        requireAllAcknowledged();
        requireWindowRestores();
        return "";
    }

    private void requireAllAcknowledged() {
        Map<Integer, Mark> ends = checker.reached.cut().ends();
        checker.applied.forEach(
                (group, tickets) ->
                        SimHost.require(
                                !ends.containsKey(group)
                                        || tickets.tailMap(ends.get(group).endOffset()).isEmpty(),
                                "group %d has applied a write after the final cut",
                                group));
    }

    private void requireWindowRestores() {
        try {
            RestoreWindow window = new RestoreWindow(archive);
            for (RestoreWindow.Range range : window.ranges()) {
                checker.restore(window.at(range.from()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
