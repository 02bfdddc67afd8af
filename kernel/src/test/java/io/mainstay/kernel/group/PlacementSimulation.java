package io.mainstay.kernel.group;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.cluster.MemberCommand;
import io.mainstay.kernel.cluster.MembersMachine;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.controller.ClusterProbe;
import io.mainstay.kernel.controller.PlacementConfig;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.GroupConstraints;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.kernel.placement.HostReport;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRoles;
import io.mainstay.kernel.placement.ReplicaReport;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Grows a simulated cluster from one node, while nodes leave, are lost, stay down, crash and are
/// partitioned. Each node runs the production [PlacementService]; this class plays the operator.
final class PlacementSimulation implements SimWorkload {
    private static final long MS = SimScheduler.MS;
    private static final long CONVERGENCE_TIMEOUT_MS = 120_000;
    private static final int MAX_GROUPS_PER_NODE = 30;
    private static final int MIN_MEMBERS = 4;

    /// Distorts the intent as one node sees it, to plant a bug.
    interface IntentBug {
        IntentBug NONE = (_, group) -> group;

        DataGroup distort(int node, DataGroup group);
    }

    /// @param trace the same for the same seed
    record Summary(
            long trace,
            long simulatedMs,
            int groups,
            int moves,
            int redirects,
            int left,
            int lost,
            int lostTargets,
            long acknowledged) {}

    private record Meta(MembersMachine members, DataGroupsMachine groups) {}

    private final KernelSimulation simulation;
    private final RandomGenerator random;
    private final IntentBug bug;
    private final PayloadWorkload payloads = new PayloadWorkload();
    private final PlacementChecker checker;
    private final Map<Integer, Meta> metas = new TreeMap<>();
    private final Map<Integer, PlacementService> services = new TreeMap<>();
    private final Map<Integer, SimClients> clients = new TreeMap<>();
    private final Set<Integer> lost = new TreeSet<>();

    // The latest state of `meta` that any node has published.
    private long metaOffset = -1;
    private ClusterMembers members = ClusterMembers.NONE;
    private DataGroups intent = DataGroups.initial(KernelSimulation.DATA_GROUPS);

    private GroupConstraints constraints = GroupConstraints.NONE;
    private int invited = 1;
    private int started;
    private int departures;
    private int lostTargets;
    private boolean losesTarget;
    private boolean hasRoles;
    private int minFactor = 1;
    private @Nullable PlacementGuest guest;

    /// The node that is leaving or lost, and still a member; 0 for none.
    private int departing;

    private PlacementSimulation(long seed, int nodes, int chaosMs, IntentBug bug) {
        FaultMix mix = FaultMix.withGoodClocks(chaosMs, 150);
        mix.bootstrapNodes = 1;
        mix.nodesWithData = VoterPlan.REPLICAS;
        mix.blackoutMs = 15_000;
        mix.killMs = 12_000 / nodes;
        mix.powerMs = 12_000 / nodes;
        mix.snapshotBytes = 60_000;
        this.simulation =
                new KernelSimulation(
                        seed, nodes, MAX_GROUPS_PER_NODE * nodes, mix, this, PlantedBug.NONE);
        this.random = new SplittableRandom(~seed);
        this.bug = bug;
        this.checker = new PlacementChecker(simulation, lost);
    }

    /// @throws SimulationFailure if an invariant is violated
    static Summary run(long seed, int nodes, int chaosMs, IntentBug bug) {
        return run(seed, new PlacementSimulation(seed, nodes, chaosMs, bug));
    }

    static void run(long seed, int nodes, int chaosMs, PlacementGuest guest) {
        PlacementSimulation simulation =
                new PlacementSimulation(seed, nodes, chaosMs, IntentBug.NONE);
        simulation.guest = guest;
        run(seed, simulation);
    }

    /// Like [#run], but the only node that departs is the target of a single-replica move.
    static Summary runLosingATarget(long seed) {
        PlacementSimulation simulation = new PlacementSimulation(seed, 6, 20_000, IntentBug.NONE);
        simulation.losesTarget = true;
        return run(seed, simulation);
    }

    /// Like [#run], with reserved nodes, whose pools become too small as nodes depart.
    static Summary runWithRoles(long seed) {
        PlacementSimulation simulation = new PlacementSimulation(seed, 9, 10_000, IntentBug.NONE);
        simulation.hasRoles = true;
        Summary summary = run(seed, simulation);
        SimChecker.require(!simulation.intent.pools().isEmpty(), "no group is in a pool");
        return summary;
    }

    /// Like [#run], but every group must end with five replicas.
    static Summary runWithFiveReplicas(long seed) {
        PlacementSimulation simulation = new PlacementSimulation(seed, 9, 10_000, IntentBug.NONE);
        simulation.minFactor = 5;
        return run(seed, simulation);
    }

    private static Summary run(long seed, PlacementSimulation simulation) {
        try (QuietLog quiet = new QuietLog()) {
            return simulation.run();
        } catch (SimulationFailure e) {
            throw new SimulationFailure("seed %d: %s".formatted(seed, e.getMessage()), e);
        }
    }

    private Summary run() {
        int chaosMs = simulation.mix.chaosMs;
        IntStream.rangeClosed(1, simulation.nodes).forEach(id -> simulation.setAbsent(id, true));
        simulation.setAbsent(++started, false);
        simulation.scheduleFaults();
        simulation.scheduleFault(
                chaosMs / 2 / simulation.nodes,
                () -> invited = Math.min(simulation.nodes, invited + 1));
        simulation.scheduleFault(1_500, this::depart);
        simulation.scheduleFault(5_000, this::stayDown);
        simulation.scheduleFault(2_000, this::assign);
        while (nowMs() < chaosMs) {
            advance();
        }
        invited = simulation.nodes;
        simulation.heal();
        for (String pending = pendingWork(); !pending.isEmpty(); pending = pendingWork()) {
            SimChecker.require(
                    nowMs() < chaosMs + CONVERGENCE_TIMEOUT_MS, "no convergence: %s", pending);
            publishPins();
            advance();
        }
        running().forEach(SimNode::checkPayloads);
        return new Summary(
                simulation.scheduler.trace(),
                nowMs(),
                intent.byId().size(),
                checker.moves,
                checker.redirects,
                members.former().size() - lost.size(),
                lost.size(),
                lostTargets,
                simulation.checker.counts.acknowledged);
    }

    /// A real pin is a command in `meta`. The simulation sets it outside the log, so a node would
    /// see it only with the next entry, and an idle cluster has none.
    private void publishPins() {
        for (SimNode node : running()) {
            metas.get(node.id).groups.publish(node.group(0).status().appliedOffset());
        }
    }

    private boolean hasBackgroundLoad() {
        return guest == null || guest.hasBackgroundLoad();
    }

    private long nowMs() {
        return simulation.scheduler.now() / MS;
    }

    private List<SimNode> running() {
        return IntStream.rangeClosed(1, started)
                .mapToObj(simulation::node)
                .filter(node -> node.up)
                .toList();
    }

    /// Runs 100 ms.
    private void advance() {
        for (int i = 0; i < 10; i++) {
            long until = simulation.scheduler.now() + 10 * MS;
            while (simulation.scheduler.step(until)) {
                // Each event checks the invariants of the logs.
            }
            readMeta();
            checker.check(intent, running());
            loseTargetOfMove();
        }
        for (int group : intent.ids()) {
            if (hasBackgroundLoad() && !clients.containsKey(group)) {
                clients.put(
                        group,
                        new SimClients(simulation, new SplittableRandom(random.nextLong()), group));
                clients.get(group).start();
            }
        }
        while (started < members.lastNode()) {
            simulation.setAbsent(++started, false);
        }
        if (members.former().containsKey(departing)) {
            simulation.setAbsent(departing, true);
            departing = 0;
        }
        running().stream().filter(node -> node.group(0).isActiveLeader()).forEach(this::operate);
    }

    private void readMeta() {
        for (SimNode node : running()) {
            if (node.publishedOffsets[0] > metaOffset) {
                metaOffset = node.publishedOffsets[0];
                members = metas.get(node.id).members.members();
                intent = metas.get(node.id).groups.view();
            }
        }
    }

    /// Changes the membership and the voters of `meta`, through its leader.
    private void operate(SimNode leader) {
        List<Integer> voters = leader.group(0).status().voters();
        int next = members.lastNode() + 1;
        if (next == 1) {
            propose(leader, new MemberCommand.Started(member(1)));
        } else if (next <= invited) {
            propose(
                    leader,
                    new MemberCommand.Invite("token " + next, Long.MAX_VALUE),
                    new MemberCommand.Join("token " + next, member(next)));
        }
        if (departing != 0) {
            continueDeparture(leader, voters);
        }
        Set<Integer> reachable = new HashSet<>(leader.groups.followers(0));
        reachable.removeAll(lost);
        reachable.add(leader.id);
        Set<Integer> dead = services.get(leader.id).deadNodes();
        VoterPlan.Change change =
                VoterPlan.nextChange(
                        VoterPlan.forGroup(0, members.byNode().values(), dead, minFactor),
                        reachable,
                        voters,
                        dead);
        if (change != null && next > 1) {
            var unused =
                    leader.groups.changeVoter(
                            0,
                            leader.group(0).leaderTerm(),
                            change.node(),
                            member(change.node()).directory(),
                            change.add());
        }
        if (hasBackgroundLoad()) {
            var unused =
                    services.get(leader.id)
                            .ensureGroups(random.nextBoolean() ? 1 : 5, NodePool.GENERAL);
        }
        leader.afterStep();
    }

    /// A lost node is removed only after its replicas were rebuilt without the operator.
    private void continueDeparture(SimNode leader, List<Integer> metaVoters) {
        boolean isLost = lost.contains(departing);
        if (!isLost && !members.byNode().get(departing).isLeaving()) {
            propose(leader, new MemberCommand.Started(member(departing).withLeaving(1, false)));
        } else if (isLost
                ? groupsOn(departing).noneMatch(group -> group.factor() == 3)
                : groupsOn(departing).findAny().isEmpty() && !metaVoters.contains(departing)) {
            propose(leader, new MemberCommand.Leave(departing));
        }
    }

    private Stream<DataGroup> groupsOn(int node) {
        return intent.byId().values().stream()
                .filter(
                        group ->
                                group.replicas().contains(node) || group.outgoing().contains(node));
    }

    private ClusterMember member(int id) {
        List<String> roles = List.of(id % 3 == 1 ? "topics" : id % 3 == 2 ? "services" : "queues");
        return new ClusterMember(
                        id,
                        "n" + id,
                        new Uuid(77, id).toString(),
                        "",
                        new TreeMap<>(),
                        "zone " + id % 4,
                        "",
                        FormatLevel.NEWEST)
                .withRoles(hasRoles ? NodeRoles.of(roles, "") : NodeRoles.ALL);
    }

    private static void propose(SimNode leader, MemberCommand... commands) {
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, _ -> {});
        for (MemberCommand command : commands) {
            proposal.add(
                    MachineId.MEMBERS, MemberCommand.LEVEL, MemberCommand.CODEC.encode(command));
        }
        leader.group(0).propose(proposal);
    }

    private int randomMember() {
        List<Integer> ids = members.byNode().keySet().stream().filter(id -> id <= started).toList();
        return ids.isEmpty() ? 1 : ids.get(random.nextInt(ids.size()));
    }

    /// Requests a group for a replica assignment, and pins it. The previous group becomes free again.
    private void assign() {
        List<Integer> nodes = Stream.generate(this::randomMember).limit(3).distinct().toList();
        if (simulation.node(nodes.getFirst()).up) {
            var _ =
                    services.get(nodes.getFirst())
                            .ensureGroupOn(3, nodes)
                            .thenAccept(
                                    group ->
                                            constraints =
                                                    new GroupConstraints(
                                                            Map.of(group, nodes), Map.of()));
        }
    }

    /// Lets nodes leave and be lost in turn.
    private void depart() {
        if (losesTarget || departing != 0 || members.byNode().size() <= MIN_MEMBERS) {
            return;
        }
        departing = randomMember();
        // A lost node of a pool of three is not rebuilt before its removal.
        if (departures++ % 2 == 0 && !hasRoles && leavesQuorums(departing, 0)) {
            lost.add(departing);
            simulation.setAbsent(departing, true);
        }
    }

    /// Loses the target of a single-replica move while both nodes vote. The source still leads, so it
    /// has every acknowledged write, and must continue alone.
    private void loseTargetOfMove() {
        if (!losesTarget
                || departing != 0
                || lostTargets > 0
                || simulation.isHealed()
                || members.byNode().size() <= MIN_MEMBERS) {
            return;
        }
        for (DataGroup group : intent.byId().values()) {
            if (group.factor() == 1 && group.outgoing().size() == 1) {
                SimNode source = simulation.node(group.outgoing().getFirst());
                int target = group.replicas().getFirst();
                if (source.hosts(group.id())
                        && source.group(group.id()).isActiveLeader()
                        && source.group(group.id()).status().voters().size() == 2
                        && simulation.node(target).hosts(group.id())
                        && simulation.node(target).group(group.id()).term()
                                <= source.group(group.id()).term()
                        && leavesQuorums(target, group.id())) {
                    lostTargets++;
                    departing = target;
                    lost.add(target);
                    simulation.setAbsent(target, true);
                    return;
                }
            }
        }
    }

    /// Whether every group survives the loss of the node, except those with their only replica there.
    private boolean leavesQuorums(int node, int exceptGroup) {
        return groupsOn(node)
                        .filter(group -> group.id() != exceptGroup)
                        .allMatch(
                                group ->
                                        group.factor() == 1
                                                ? !group.moving()
                                                : !group.isActive() || checker.isRedundant(group))
                && running().stream()
                        .map(each -> each.group(0))
                        .anyMatch(
                                meta ->
                                        meta.isActiveLeader()
                                                && meta.status().voters().size() > 3
                                                && members.byNode()
                                                        .keySet()
                                                        .containsAll(meta.status().voters()));
    }

    /// Stops a node for long enough that moves are cancelled, and often that its replicas are rebuilt.
    private void stayDown() {
        int node = randomMember();
        if (members.byNode().size() >= MIN_MEMBERS) {
            simulation.setAbsent(node, true);
            simulation.scheduler.schedule(
                    random.nextInt(2_000, 7_000) * MS,
                    () ->
                            simulation.setAbsent(
                                    node,
                                    lost.contains(node) || members.former().containsKey(node)));
        }
    }

    /// Describes what keeps the cluster from being complete and balanced; empty if nothing does.
    private String pendingWork() {
        List<SimNode> running = running();
        for (DataGroup group : intent.byId().values()) {
            List<SimNode> hosts = running.stream().filter(node -> node.hosts(group.id())).toList();
            boolean isDone =
                    group.state() == DataGroup.State.LOST
                            ? hosts.isEmpty()
                            : !group.moving()
                                    && group.replicas().size()
                                            == Math.min(
                                                    Math.max(minFactor, group.factor()),
                                                    VoterPlan.voterCount(running.size()))
                                    && hosts.stream()
                                            .map(node -> node.id)
                                            .toList()
                                            .containsAll(group.replicas())
                                    && hosts.stream()
                                            .allMatch(
                                                    node ->
                                                            group.keepsReplicaOn(node.id)
                                                                    && node.group(group.id())
                                                                            .status()
                                                                            .voters()
                                                                            .equals(
                                                                                    group
                                                                                            .replicas()));
            if (!isDone) {
                return group
                        + hosts.stream()
                                .map(
                                        node ->
                                                "\n  node "
                                                        + node.id
                                                        + " "
                                                        + node.group(group.id()).status())
                                .collect(Collectors.joining())
                        + "\n  lost "
                        + lost
                        + ", departing "
                        + departing;
            }
        }
        if (started < simulation.nodes
                || departing != 0
                || running.size() != members.byNode().size()) {
            return "members " + members.byNode().keySet() + ", departing " + departing;
        }
        if ((hasBackgroundLoad() && !intent.requestedFactors().containsAll(List.of(minFactor, 5)))
                || !running.stream().allMatch(node -> services.get(node.id).isBalanced())) {
            return "not balanced";
        }
        List<Integer> behind =
                intent.ids().stream()
                        .filter(clients::containsKey)
                        .filter(
                                id ->
                                        !clients.get(id).hasConverged(intent.hostsOf(id)::contains)
                                                || !clients.get(id).areAllCompleted())
                        .toList();
        if (behind.isEmpty() && guest != null) {
            return guest.pendingWork();
        }
        return behind.isEmpty() ? "" : "clients of the groups " + behind;
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        List<StateMachine<?, ?>> own = ownMachines(host, group);
        return guest == null
                ? own
                : Stream.concat(own.stream(), guest.machines(host, group).stream()).toList();
    }

    @Override
    public boolean isComparedAt(long offset) {
        return guest == null || offset % 32 == 0;
    }

    private List<StateMachine<?, ?>> ownMachines(SimHost host, int group) {
        if (group != 0) {
            return payloads.machines(host, group);
        }
        Meta meta =
                new Meta(
                        new MembersMachine(),
                        new DataGroupsMachine(() -> KernelSimulation.DATA_GROUPS));
        metas.put(host.node(), meta);
        meta.groups.setConstraints(() -> constraints);
        return List.of(meta.members, meta.groups);
    }

    /// Unlike a real node, this one does not wait for `meta`, so the service also sees its replay.
    @Override
    public void onNodeStarted(SimHost host) {
        Meta meta = metas.get(host.node());
        host.groups().setReplicaHints(group -> meta.groups.view().hostsOf(group));
        PlacementService service =
                new PlacementService(
                        host.groups(),
                        () -> distorted(host.node(), meta.groups.view()),
                        new Probe(host.node(), meta.members),
                        new PlacementConfig(
                                true,
                                minFactor,
                                true,
                                4,
                                Duration.ofSeconds(3),
                                Duration.ofMillis(1_500),
                                Duration.ofMillis(200)),
                        host.platform().clock());
        services.put(host.node(), service);
        host.every(20 * MS, service::tick);
        host.every(1_000 * MS, simulation.node(host.node())::checkPayloads);
        if (guest != null) {
            guest.onNodeStarted(host, meta.groups::view, meta.members::members);
        }
    }

    private DataGroups distorted(int node, DataGroups view) {
        if (bug == IntentBug.NONE) {
            return view;
        }
        SortedMap<Integer, DataGroup> groups = new TreeMap<>(view.byId());
        groups.replaceAll((_, group) -> bug.distort(node, group));
        return new DataGroups(
                groups,
                view.initialCount(),
                view.lastId(),
                view.minFactor(),
                view.requestedFactors(),
                view.acceptsReplicas(),
                view.rebalancing(),
                view.reserved(),
                view.large(),
                view.constraints(),
                view.pools(),
                view.requestedShards());
    }

    @Override
    public Command command(int group, long number, RandomGenerator source) {
        return payloads.command(group, number, source);
    }

    @Override
    public boolean repeatsCommands() {
        return true;
    }

    private final class Probe implements ClusterProbe {
        private final int self;
        private final MembersMachine machine;

        Probe(int self, MembersMachine machine) {
            this.self = self;
            this.machine = machine;
        }

        @Override
        public ClusterMembers members() {
            return machine.members();
        }

        @Override
        public FeatureGate features() {
            return FeatureGate.at(FormatLevel.V0_5);
        }

        @Override
        public boolean isUp(int node) {
            return simulation.node(node).up && !simulation.network.isPartitioned(node, self);
        }

        @Override
        public boolean isFenced(int node, int group) {
            return false;
        }

        @Override
        public @Nullable ReplicaReport replica(int node, int group) {
            return isUp(node) && simulation.node(node).hosts(group)
                    ? ReplicaReport.of(simulation.node(node).group(group), 0)
                    : null;
        }

        @Override
        public int lastTermWithoutLeader(int node, int group) {
            return replica(node, group) == null
                    ? -1
                    : HostReport.lastTermWithoutLeader(simulation.node(node).group(group));
        }

        @Override
        public long freeBytes(int node) {
            return Long.MAX_VALUE;
        }

        @Override
        public @Nullable GroupState group(int id) {
            return null;
        }
    }
}
