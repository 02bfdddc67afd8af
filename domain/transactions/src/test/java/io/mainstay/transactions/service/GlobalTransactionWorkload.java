package io.mainstay.transactions.service;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.blocks.ExpiringMap;
import io.mainstay.kernel.blocks.FileBlockStore;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.QueueAddress;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.Abort;
import io.mainstay.transactions.command.GlobalTransactionCommand.AddBranch;
import io.mainstay.transactions.command.GlobalTransactionCommand.Finish;
import io.mainstay.transactions.command.GlobalTransactionCommand.Operate;
import io.mainstay.transactions.command.GlobalTransactionCommand.Prepare;
import io.mainstay.transactions.command.GlobalTransactionCommand.Register;
import io.mainstay.transactions.command.GlobalTransactionCommand.ReportSaga;
import io.mainstay.transactions.command.GlobalTransactionCommand.Submit;
import io.mainstay.transactions.command.GlobalTransactionCommand.UpdateBranch;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.state.TransactionMachine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Runs the production state machine, branch calls and timers on simulated nodes. Clients send
/// random commands for a small set of transactions.
final class GlobalTransactionWorkload implements SimWorkload {

    private static final long TICK_NANOS = 10_000_000;

    /// The number of gids in use per group at one time, small so that clients collide.
    private static final int CONCURRENT_GIDS = 12;

    /// The number of commands after which a new set of gids is used.
    private static final int COMMANDS_PER_GENERATION = 60;

    private static final TransactionPolicy POLICY =
            new TransactionPolicy(700, 60, 40, 200, 3_600_000, 0, 0, new TreeMap<>());

    private final SimulatedBranches branches;
    private final UnaryOperator<BranchCaller> callerWrapper;
    private final boolean resumesCalls;
    private final Map<SimHost, Map<Integer, TransactionGroup>> byHost = new IdentityHashMap<>();
    private final Map<SimHost, ReplicatedService<TransactionMachine, TransactionReply>> services =
            new IdentityHashMap<>();
    private final Map<Integer, Integer> commands = new TreeMap<>();

    /// The number of each gid, which a second run would change.
    private final Map<String, Long> numbers = new TreeMap<>();

    /// Includes the transactions that are archived by now.
    private final Map<String, GlobalTransaction> ended = new TreeMap<>();

    private boolean parks;

    GlobalTransactionWorkload() {
        this(new SimulatedBranches(true), callerWrapper -> callerWrapper, true);
    }

    /// @param callerWrapper plants a bug between the nodes and the services
    /// @param resumesCalls false plants a bug: a new leader does not resume pending calls
    GlobalTransactionWorkload(
            SimulatedBranches branches,
            UnaryOperator<BranchCaller> callerWrapper,
            boolean resumesCalls) {
        this.branches = branches;
        this.callerWrapper = callerWrapper;
        this.resumesCalls = resumesCalls;
    }

    /// Returns a workload that sometimes parks transactions as a restore does, with an operator who
    /// commits them.
    static GlobalTransactionWorkload withParking() {
        GlobalTransactionWorkload workload = new GlobalTransactionWorkload();
        workload.parks = true;
        return workload;
    }

    private static void commitParked(TransactionGroup group) {
        var commit = new OperatorRequest(OperatorAction.COMMIT, "", "me", "checked");
        group.view().open().stream()
                .filter(each -> each.isInDoubt() && group.isLeader())
                .map(GlobalTransaction::gid)
                .sorted()
                .forEach(gid -> group.submitEnding(new Operate(gid, commit), _ -> {}));
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        var service =
                services.computeIfAbsent(
                        host,
                        _ ->
                                TransactionGroup.newService(
                                        _ -> true,
                                        this::onApplied,
                                        Runnable::run,
                                        info -> archiveStore(host, info),
                                        new ExpiringMap.Sizing(12, 12, 2)));
        return ReplicatedService.machinesFor(GroupInfo.of(group), List.of(service));
    }

    /// Only data groups transfer files with their snapshots.
    private static BlockStore archiveStore(SimHost host, GroupInfo group) {
        return group.isData()
                ? new FileBlockStore(host.platform(), TransactionGroup.archiveDirectory(group.id()))
                : BlockStore.NONE;
    }

    private void onApplied(GlobalTransaction transaction) {
        long first = numbers.computeIfAbsent(transaction.gid(), _ -> transaction.number());
        require(first == transaction.number(), "%s ran twice", transaction.gid());
        if (transaction.hasEnded()) {
            ended.put(transaction.gid(), transaction);
        }
        branches.onApplied(transaction);
    }

    /// Simulates workflow applications, which report their result when they are resumed.
    private BranchCaller withWorkflows(SimHost host, int group, BranchCaller services) {
        return new BranchCaller() {
            @Override
            public Optional<String> validateTarget(String target) {
                return services.validateTarget(target);
            }

            @Override
            public void call(BranchCall call, Consumer<CallResult> done) {
                if (call.mode() != TransactionMode.WORKFLOW) {
                    services.call(call, done);
                    return;
                }
                host.schedule(
                        TICK_NANOS,
                        () -> {
                            TransactionGroup hosted = byHost.get(host).get(group);
                            if (hosted != null) {
                                hosted.submitEnding(finish(call.gid()), _ -> {});
                            }
                            done.accept(CallResult.SUCCESS);
                        });
            }
        };
    }

    private static GlobalTransactionCommand finish(String gid) {
        return new Finish(gid, SimulatedBranches.succeeds(gid, "00"), "");
    }

    @Override
    public void onNodeStarted(SimHost host) {
        var service = services.get(host);
        service.start(
                host.startRuntime(new PeerRpc(RpcTransport.STANDALONE), UnaryOperator.identity()));
        byHost.put(
                host,
                service.perReplica(
                        replica -> {
                            BranchCallerRegistry callers = new BranchCallerRegistry();
                            callers.register(
                                    "sim",
                                    callerWrapper.apply(
                                            withWorkflows(
                                                    host, replica.id(), branches.callerFor(host))));
                            callers.register(
                                    QueueAddress.SCHEME,
                                    callerWrapper.apply(branches.callerFor(host)));
                            TransactionGroup group =
                                    new TransactionGroup(replica, callers, host.random()::nextLong);
                            if (resumesCalls) {
                                group.resumeCalls();
                            }
                            group.startTimers(host.platform().clock());
                            if (parks) {
                                replica.every(Duration.ofMillis(500), () -> commitParked(group));
                            }
                            return group;
                        }));
    }

    /// Block handles differ, so replicas are compared by their digests.
    @Override
    public boolean hasIdenticalSnapshots() {
        return false;
    }

    /// A digest reads every block of the archive.
    @Override
    public boolean isComparedAt(long offset) {
        return offset % 32 == 0;
    }

    @Override
    public boolean repeatsCommands() {
        return true;
    }

    @Override
    public Command command(int group, long number, RandomGenerator random) {
        int generation = commands.merge(group, 1, Integer::sum) / COMMANDS_PER_GENERATION;
        if (random.nextInt(8) == 0) {
            // A late retry.
            generation = random.nextInt(generation + 1);
        }
        String gid = "g%d-%d-%d".formatted(group, generation, random.nextInt(CONCURRENT_GIDS));
        GlobalTransactionCommand change =
                random.nextInt(25) == 0
                        ? new GlobalTransactionCommand.Archive(2, 0)
                        : parks && random.nextInt(40) == 0
                                ? new GlobalTransactionCommand.ParkUndecided()
                                : change(gid, random);
        return new Command(
                MachineId.TRANSACTIONS,
                GlobalTransactionCommand.CODEC.levelOf(change),
                GlobalTransactionCommand.CODEC.encode(change));
    }

    private static GlobalTransactionCommand change(String gid, RandomGenerator random) {
        TransactionMode mode =
                TransactionMode.values()[
                        Math.floorMod(gid.hashCode(), TransactionMode.values().length)];
        int kind = random.nextInt(20);
        if (kind == 0) {
            OperatorAction[] actions = {OperatorAction.RETRY, OperatorAction.COMPENSATE};
            return new Operate(
                    gid,
                    new OperatorRequest(
                            actions[random.nextInt(actions.length)], "", "me", "because"));
        }
        if (kind < 3) {
            return new Abort(gid, "changed my mind");
        }
        if (mode == TransactionMode.STATE_MACHINE && kind >= 16) {
            TransactionStatus[] reports = {
                TransactionStatus.SUBMITTED,
                TransactionStatus.ABORTING,
                TransactionStatus.SUCCEEDED,
                TransactionStatus.FAILED
            };
            return new ReportSaga(gid, reports[kind - 16], "reported");
        }
        if ((mode == TransactionMode.STATE_MACHINE && kind < 10)
                || (mode == TransactionMode.XA && kind < 8)) {
            TransactionBranch any = branch(random.nextInt(4), List.of());
            return kind == 3 ? new UpdateBranch(gid, any.id(), "[]") : new AddBranch(gid, any);
        }
        if (mode.hasRegisteredBranches() && mode != TransactionMode.STATE_MACHINE && kind < 12) {
            TransactionBranch any = branch(random.nextInt(4), List.of());
            return new Register(gid, mode == TransactionMode.WORKFLOW ? executedStep(any) : any);
        }
        if (mode != TransactionMode.SAGA && kind < 16) {
            return new Prepare(draft(gid, mode));
        }
        return mode == TransactionMode.WORKFLOW ? finish(gid) : new Submit(draft(gid, mode));
    }

    /// Returns the same draft for the same gid, as a retrying client would send.
    private static TransactionDraft draft(String gid, TransactionMode mode) {
        int hash = gid.hashCode() >>> 4;
        boolean concurrent = hash % 3 == 0;
        int count = mode.hasRegisteredBranches() ? 0 : 1 + hash % 4;
        List<TransactionBranch> all = new ArrayList<>();
        IntStream.range(0, count)
                .forEach(
                        i -> all.add(branch(i, concurrent || i == 0 ? List.of() : List.of(i - 1))));
        if (mode == TransactionMode.STATE_MACHINE) {
            BranchLeg engine = BranchLeg.to("sim://engine");
            all.add(
                    new TransactionBranch(
                            TransactionBranch.ENGINE_ID, "", List.of(), engine, engine));
        }
        boolean hasCheck = mode == TransactionMode.MESSAGE || mode == TransactionMode.WORKFLOW;
        return new TransactionDraft(gid, mode, POLICY, hasCheck ? "sim://ask" : "", "", "", all);
    }

    /// Turns a branch into an executed workflow step.
    private static TransactionBranch executedStep(TransactionBranch branch) {
        return branch.withLegs(
                BranchLeg.to("").ended(BranchLeg.State.SUCCEEDED, 0, ""), BranchLeg.to(""));
    }

    private static TransactionBranch branch(int number, List<Integer> predecessors) {
        return new TransactionBranch(
                "0" + (number + 1),
                "{}",
                predecessors,
                BranchLeg.to(number == 1 ? "queue:///do" : "sim://do"),
                BranchLeg.to(number == 1 ? "queue:///undo" : "sim://undo"));
    }

    @Override
    public boolean isSettled() {
        int seen = 0;
        for (Map.Entry<SimHost, Map<Integer, TransactionGroup>> host : byHost.entrySet()) {
            if (!host.getKey().isAlive()) {
                continue;
            }
            for (TransactionGroup group : host.getValue().values()) {
                for (GlobalTransaction each : group.view().all()) {
                    if (!each.hasEnded()) {
                        return false;
                    }
                    seen++;
                }
            }
        }
        require(seen > 0, "there was no transaction");
        ended.values().forEach(branches::requireAtomic);
        return true;
    }

    @Override
    public String describePendingWork() {
        StringBuilder left = new StringBuilder();
        byHost.forEach(
                (host, groups) -> {
                    if (host.isAlive()) {
                        groups.values().stream()
                                .flatMap(transactionGroup -> transactionGroup.view().all().stream())
                                .filter(each -> !each.hasEnded())
                                .limit(3)
                                .forEach(each -> left.append("%n  %s".formatted(each)));
                    }
                });
        return left.toString();
    }
}
