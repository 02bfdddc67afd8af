package io.mainstay.transactions.service;

import io.mainstay.common.DiskQuota;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.setting.Setting;
import io.mainstay.kernel.blocks.FileBlockStore;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Stats;
import io.mainstay.transactions.api.QueueAddress;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.api.StoppableBranchCaller;
import io.mainstay.transactions.calls.HalfMessageTransactions;
import io.mainstay.transactions.calls.QueueBranchCaller;
import io.mainstay.transactions.command.GlobalTransactionCommand;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Plugs distributed transactions into the node. Its state machines are hosted in the data raft
/// groups.
public final class TransactionDomain implements Domain {

    private final DomainContext context;
    private final TransactionService transactions;

    private Runnable stopQueueBranches = () -> {};

    private TransactionDomain(DomainContext context) {
        this.context = context;
        this.transactions =
                new TransactionService(
                        context.platform(),
                        () -> context.placement().placement().queues(),
                        TransactionConfig.of(context.settings()),
                        context.services().get(MemoryTree.class));
        if (context.settings().isOn(TransactionConfig.PAUSE_OUTGOING_CALLS)) {
            transactions.pauseOutgoingCalls();
        }
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return TransactionConfig.SETTINGS;
            }

            @Override
            public Domain open(DomainContext context) {
                return new TransactionDomain(context);
            }
        };
    }

    @Override
    public String name() {
        return "transactions";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return ReplicatedService.machinesFor(group, transactions.services());
    }

    @Override
    public void start(RaftGroups groups) throws IOException {
        for (int removed : groups.removedGroupIds()) {
            FileBlockStore.deleteAll(
                    context.platform().disk(), TransactionGroup.archiveDirectory(removed));
        }
        ServiceRuntime runtime = context.services().get(ServiceRuntime.class);
        transactions.services().forEach(service -> service.start(runtime));
        transactions.setFeatures(context.placement());
        transactions.start(
                runtime,
                context.services().get(PeerRpc.class),
                context.services().get(NamespaceQuota.Lookup.class));
        context.services()
                .register(
                        GlobalTransactionCoordinator.class,
                        new NamespaceCoordinator(transactions, NamespaceName.DEFAULT, false));
        context.services()
                .register(
                        RowLocks.class,
                        new NamespaceRowLocks(transactions.locks(), NamespaceName.DEFAULT));
        context.services()
                .find(Messaging.class)
                .ifPresent(messaging -> startQueueBranches(messaging, runtime));
    }

    private void startQueueBranches(Messaging messaging, ServiceRuntime runtime) {
        QueueBranchCaller queues =
                new QueueBranchCaller(
                        context.platform(),
                        messaging,
                        context.services().find(DiskQuota.class).orElse(DiskQuota.NONE));
        StoppableBranchCaller stoppable = new StoppableBranchCaller(queues);
        stopQueueBranches =
                () -> {
                    stoppable.close();
                    queues.close();
                };
        runtime.every(ServiceRuntime.TICK, queues::expireChecks);
        transactions.registerCaller(QueueAddress.SCHEME, stoppable);
        transactions.registerCaller(QueueAddress.MESSAGE_SCHEME, stoppable);
        context.services()
                .register(
                        HalfMessageStore.class,
                        new HalfMessageTransactions(
                                new NamespaceCoordinator(transactions, NamespaceName.DEFAULT, true),
                                context.placement()));
    }

    @Override
    public void onListening() {
        transactions.onHeadsReady();
        transactions.locks().startReleasingStaleLocks();
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        long stuckSeconds = context.settings().number(StuckTransactionMonitor.STUCK_AFTER.key());
        new StuckTransactionMonitor(
                        transactions::openAtLeader,
                        context.platform().clock(),
                        Duration.ofSeconds(stuckSeconds))
                .register(context.services().get(HealthChecks.class), meters);
        transactions.jobs().registerCheck(context.services().get(HealthChecks.class));
        gauge(meters, "open", "Open global transactions.", Stats::open);
        gauge(
                meters,
                "held.up",
                "Open transactions with a branch call that had no result.",
                Stats::stalled);
        gauge(
                meters,
                "parked",
                "Open transactions that are parked for an operator.",
                Stats::parked);
        meters.gauge(
                Metric.of("mainstay.transactions.oldest", "Age of the oldest open transaction.")
                        .withUnit("seconds"),
                () -> transactions.stats().values().oldestMs() / 1e3);
        meters.gauge(
                Metric.of(
                        "mainstay.transactions.differences",
                        "Discrepancies between the transaction log and the latest report of each service; at most 50 per service."),
                () -> transactions.stats().discrepancies());
        meters.gauge(
                Metric.of("mainstay.transactions.rows", "Rows locked by global transactions."),
                () -> transactions.locks().total().rows());
        for (String end : List.of("succeeded", "failed")) {
            meters.counter(
                    Metric.of(
                                    "mainstay.transactions.ended",
                                    "Ended global transactions, by final status.")
                            .withLabel("end", end),
                    () ->
                            end.equals("failed")
                                    ? transactions.stats().values().failed()
                                    : transactions.stats().values().succeeded());
        }
        for (String result : List.of("answered", "none")) {
            meters.counter(
                    Metric.of("mainstay.transactions.calls", "Calls to branches, by result.")
                            .withLabel("result", result),
                    () ->
                            result.equals("none")
                                    ? transactions.stats().values().callsWithoutResult()
                                    : transactions.stats().values().callsWithResult());
        }
    }

    private void gauge(
            MetricRegistry meters, String name, String description, ToLongFunction<Stats> value) {
        meters.gauge(
                Metric.of("mainstay.transactions." + name, description),
                () -> value.applyAsLong(transactions.stats().values()));
    }

    @Override
    public Map<String, Object> overview() {
        Stats stats = transactions.stats().values();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("open", stats.open());
        fields.put("heldUp", stats.stalled());
        fields.put("parked", stats.parked());
        fields.put("oldestMs", stats.oldestMs());
        fields.put("succeeded", stats.succeeded());
        fields.put("failed", stats.failed());
        return fields;
    }

    @Override
    public void addRestoreCommands(GroupInfo group, Proposal entry) {
        if (group.isData()) {
            EncodedCommand.of(
                            GlobalTransactionCommand.CODEC,
                            new GlobalTransactionCommand.ParkUndecided(),
                            true)
                    .addTo(entry, MachineId.TRANSACTIONS);
        }
        JobService.addRestoreCommands(group, entry);
    }

    /// [#addRestoreCommands] has parked the undecided transactions, which keep their row locks, and the
    /// one-time jobs that are due. Decided transactions, check-backs and recurring jobs continue, so a branch
    /// may get its call again. Gids and Seata's ids are random, or follow the clock.
    @Override
    public void afterRestore() {}

    @Override
    public void close() {
        stopQueueBranches.run();
        transactions.close();
    }
}
