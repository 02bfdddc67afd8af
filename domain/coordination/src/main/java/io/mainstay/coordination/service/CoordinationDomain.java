package io.mainstay.coordination.service;

import io.mainstay.common.Check;
import io.mainstay.common.FencingTokenValidator;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.KnownNamespaces;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationLimits;
import io.mainstay.coordination.api.CoordinationNamespaces;
import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.coordination.api.DistributedLocks;
import io.mainstay.coordination.api.EnsembleMembers;
import io.mainstay.coordination.api.EnsembleMembers.EnsembleMember;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.api.TreeQuorums;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.coordination.state.NamespaceState;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.ReplicaMetrics;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Plugs coordination (ZooKeeper-compatible znode trees, sessions and locks) into a node. Each
/// znode tree is stored entirely in one `SERVICES` raft group.
public final class CoordinationDomain implements Domain {

    private static final String MIN_SESSION = "coordination.min-session-ms";
    private static final String MAX_SESSION = "coordination.max-session-ms";
    private static final String MAX_REQUEST = "coordination.max-request-bytes";
    private static final String MAX_TREE = "coordination.max-tree-bytes";
    private static final String CONTAINER_SWEEP = "coordination.container-sweep-ms";

    private static final int RESTORE_TIMEOUT_MINUTES = 5;

    private final DomainContext context;
    private final StoreMemory memory;
    private final TreeMap<Integer, TreeRuntime> trees = new TreeMap<>();
    private Threads.@Nullable Handle ticker;

    private CoordinationDomain(DomainContext context) {
        this.context = context;
        this.memory = context.services().get(MemoryTree.class).store(StoreKind.ZNODES);
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return CoordinationDomain.settings();
            }

            @Override
            public List<SettingViolation> check(SettingValues values) {
                return values.number(MIN_SESSION) <= values.number(MAX_SESSION)
                        ? List.of()
                        : List.of(
                                new SettingViolation(
                                        MIN_SESSION,
                                        "%s must not be greater than %s"
                                                .formatted(MIN_SESSION, MAX_SESSION)));
            }

            @Override
            public Domain open(DomainContext context) {
                return new CoordinationDomain(context);
            }
        };
    }

    private static List<Setting> settings() {
        CoordinationLimits usual = CoordinationLimits.DEFAULT;
        return List.of(
                Setting.number(
                        MIN_SESSION,
                        Integer.toString(usual.minSessionMs()),
                        "ms",
                        100,
                        3_600_000,
                        "Min timeout of a coordination session; a client that requests less gets this value."),
                Setting.number(
                        MAX_SESSION,
                        Integer.toString(usual.maxSessionMs()),
                        "ms",
                        100,
                        3_600_000,
                        "Max timeout of a coordination session."),
                Setting.number(
                        MAX_REQUEST,
                        Integer.toString(usual.requestBytes()),
                        "bytes",
                        1 << 10,
                        32 << 20,
                        "Max size of a ZooKeeper request, and so of a znode, as ZooKeeper's jute.maxbuffer. Clients need their own jute.maxbuffer to read larger znodes."),
                Setting.number(
                        MAX_TREE,
                        "0",
                        "bytes",
                        0,
                        1L << 40,
                        "Max estimated heap of all znodes, with their names and ACLs. Above it, writes that grow a tree are rejected. 0 means no limit of its own. All stored state shares memory.state-bytes."),
                Setting.number(
                        CONTAINER_SWEEP,
                        Integer.toString(usual.containerSweepMs()),
                        "ms",
                        100,
                        86_400_000,
                        "Interval at which container znodes are deleted after their last child is gone."));
    }

    @Override
    public String name() {
        return "coordination";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        if (group.kind() != GroupKind.SERVICES
                || group.kind().number(group.id()) > CoordinationTrees.MAX_TREES) {
            return List.of();
        }
        TreeRuntime tree =
                new TreeRuntime(
                        group.kind().number(group.id()),
                        context.platform().memory().pool(PoolKind.ZNODE_WATCHES));
        trees.put(tree.number, tree);
        return List.of(tree.machine);
    }

    @Override
    public void start(RaftGroups groups) {
        CoordinationLimits defaults = CoordinationLimits.DEFAULT;
        SettingValues values = context.settings();
        CoordinationLimits limits =
                new CoordinationLimits(
                        values.intValue(MIN_SESSION),
                        values.intValue(MAX_SESSION),
                        values.intValue(MAX_REQUEST),
                        defaults.sessions(),
                        values.intValue(CONTAINER_SWEEP));
        PeerRpc rpc =
                context.services()
                        .find(PeerRpc.class)
                        .orElseGet(() -> new PeerRpc(RpcTransport.STANDALONE));
        NamespaceQuota.Lookup quotas = context.services().get(NamespaceQuota.Lookup.class);
        CoordinationMachine[] machines =
                trees.values().stream()
                        .map(tree -> tree.machine)
                        .toArray(CoordinationMachine[]::new);
        memory.configure(values.number(MAX_TREE));
        memory.measureWith(() -> sum(machines, CoordinationMachine::heapBytes));
        memory.measureNamespacesWith(sink -> report(machines, NamespaceState::treeBytes, sink));
        StoreMemory locks = context.platform().memory().store(StoreKind.LOCKS);
        locks.measureWith(() -> sum(machines, CoordinationMachine::lockBytes));
        locks.measureNamespacesWith(sink -> report(machines, NamespaceState::lockBytes, sink));
        for (TreeRuntime tree : trees.values()) {
            tree.start(
                    context.platform(),
                    groups.group(GroupKind.SERVICES.id(tree.number)),
                    rpc,
                    limits,
                    memory,
                    quotas);
        }
        ticker =
                context.platform()
                        .threads()
                        .every(
                                "mainstay-coordination",
                                CoordinationService.TICK,
                                () -> trees.values().forEach(TreeRuntime::tick));
        Coordination usual =
                Check.present(
                        tree(CoordinationTrees.DEFAULT_TREE), "The default tree does not exist");
        context.services().register(CoordinationTrees.class, this::tree);
        context.services().register(Coordination.class, usual);
        var remover =
                new TreeNamespaceRemover(
                        trees.values().stream()
                                .map(tree -> Check.present(tree.service, "not started"))
                                .toList(),
                        context.placement(),
                        context.services().get(KnownNamespaces.class));
        context.services().register(CoordinationNamespaces.class, remover);
        context.services()
                .get(ServiceRuntime.class)
                .every(TreeNamespaceRemover.TICK, remover::tick);
        context.services().register(EnsembleMembers.class, this::nodes);
        context.services().register(TreeQuorums.class, tree -> quorum(groups, tree));
        context.services()
                .register(
                        FencingTokenValidator.class,
                        (namespace, lock, token) ->
                                isHeldWithToken(usual.in(namespace).locks(), lock, token));
    }

    /// Uses a plain loop, because every write that grows a store calls this.
    private static void report(
            CoordinationMachine[] machines,
            ToLongFunction<NamespaceState> size,
            ObjLongConsumer<String> sink) {
        for (CoordinationMachine machine : machines) {
            Stream.concat(
                            Stream.of(machine.defaultNamespace()),
                            machine.otherNamespaces().stream().map(machine::namespace))
                    .forEach(state -> sink.accept(state.name(), size.applyAsLong(state)));
        }
    }

    private static long sum(
            CoordinationMachine[] machines, ToLongFunction<CoordinationMachine> size) {
        long bytes = 0;
        for (CoordinationMachine machine : machines) {
            bytes += size.applyAsLong(machine);
        }
        return bytes;
    }

    /// Raises zxids, and with them fencing tokens and session ids, above the lost ones. Expires all
    /// sessions, and moves generated ids ahead of the clock. Counters, znode versions and the numbers of
    /// sequential znodes go back with their znodes.
    @Override
    public void afterRestore() throws IOException, InterruptedException {
        for (TreeRuntime tree : trees.values()) {
            String failed =
                    "cannot advance the zxid of tree %d after the restore".formatted(tree.number);
            try {
                CoordinationService service = Check.present(tree.service, "not started");
                if (!service.fenceLostHistory().get(RESTORE_TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
                    throw new IOException(failed + ": its raft group does not accept writes");
                }
            } catch (ExecutionException | TimeoutException e) {
                throw new IOException(failed + ": " + e, e);
            }
        }
    }

    private static TreeQuorums.Quorum quorum(RaftGroups groups, int tree) {
        int id = GroupKind.SERVICES.id(tree);
        var status = groups.group(id).status();
        List<Integer> voters = status.voters();
        Set<Integer> fetching = groups.followers(id);
        int followers = (int) fetching.stream().filter(voters::contains).count();
        ReplicaMetrics metrics = groups.group(id).metrics();
        return new TreeQuorums.Quorum(
                voters.size(),
                followers,
                fetching.size() - followers,
                status.term(),
                status.endOffset(),
                status.highWatermark(),
                new TreeQuorums.Activity(
                        metrics.commitNanos.totals(),
                        metrics.proposalBytes.totals(),
                        metrics.electionNanos.totals(),
                        metrics.snapshotWriteNanos.totals(),
                        metrics.startupLoadNanos.totals()));
    }

    private SortedMap<Integer, EnsembleMember> nodes() {
        SortedMap<Integer, EnsembleMember> nodes = new TreeMap<>();
        context.services()
                .find(ClusterManager.class)
                .ifPresent(
                        cluster ->
                                cluster.members()
                                        .byNode()
                                        .forEach(
                                                (number, member) ->
                                                        nodes.put(
                                                                number,
                                                                new EnsembleMember(
                                                                        member.address(),
                                                                        member.listeners()))));
        // The missing parts of a restore have no address yet.
        nodes.values().removeIf(node -> node.address().isEmpty());
        return nodes;
    }

    private static boolean isHeldWithToken(DistributedLocks locks, String lock, long token) {
        LockView view = locks.lock(lock);
        return view != null && view.held().stream().anyMatch(one -> one.token() == token);
    }

    private @Nullable Coordination tree(int number) {
        TreeRuntime tree = trees.get(number);
        return tree == null ? null : tree.service;
    }

    private long sum(ToLongFunction<TreeRuntime> metric) {
        return trees.values().stream().mapToLong(metric).sum();
    }

    /// Counts the system znodes once, because unused trees have them too.
    private long znodeCount() {
        return ZnodeTree.SYSTEM_ZNODES
                + sum(tree -> tree.machine.znodeCount() - ZnodeTree.SYSTEM_ZNODES);
    }

    private List<String> usageNearLimit() {
        long percent = 100 * memory.usedBytes() / memory.limitBytes();
        return percent < 90 ? List.of() : List.of(percent + " % used");
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        context.services()
                .get(HealthChecks.class)
                .addNodeCheck(
                        "znodes-near-limit",
                        "Znodes are near their size limit, above which writes that add data are rejected",
                        "Delete unused znodes ('mainstay znode tree /' lists them), or raise coordination.max-tree-bytes and the heap.",
                        this::usageNearLimit);
        meters.gauge(
                Metric.of("mainstay.coordination.znodes", "Znodes in all trees"), this::znodeCount);
        meters.gauge(
                Metric.of("mainstay.coordination.tree.size", "Estimated heap of all znodes")
                        .withUnit("bytes"),
                memory::usedBytes);
        meters.gauge(
                Metric.of("mainstay.coordination.tree.limit", "Max estimated heap of all znodes")
                        .withUnit("bytes"),
                memory::limitBytes);
        meters.gauge(
                Metric.of("mainstay.coordination.sessions", "Open coordination sessions"),
                () -> sum(tree -> tree.machine.sessions().size()));
        meters.gauge(
                Metric.of(
                        "mainstay.coordination.watches",
                        "Watches, counted once per path and client"),
                () -> sum(TreeRuntime::watchCount));
    }

    @Override
    public Map<String, Object> overview() {
        Map<String, Object> stats = new LinkedHashMap<>();
        stats.put("znodes", znodeCount());
        stats.put("dataBytes", sum(tree -> tree.machine.dataBytes()));
        stats.put("sessions", sum(tree -> tree.machine.sessions().size()));
        stats.put("watches", sum(TreeRuntime::watchCount));
        return stats;
    }

    @Override
    public void close() {
        Threads.Handle running = ticker;
        if (running != null) {
            running.close();
        }
    }
}
