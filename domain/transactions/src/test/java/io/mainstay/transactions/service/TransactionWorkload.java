package io.mainstay.transactions.service;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.Draft;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.Leg;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.Terms;
import io.mainstay.transactions.api.Transactions.Operation;
import io.mainstay.transactions.api.Transactions.What;
import io.mainstay.transactions.command.TransactionCommand;
import io.mainstay.transactions.command.TransactionCommand.Abort;
import io.mainstay.transactions.command.TransactionCommand.AddBranch;
import io.mainstay.transactions.command.TransactionCommand.Finish;
import io.mainstay.transactions.command.TransactionCommand.Operate;
import io.mainstay.transactions.command.TransactionCommand.Prepare;
import io.mainstay.transactions.command.TransactionCommand.Register;
import io.mainstay.transactions.command.TransactionCommand.ReportSaga;
import io.mainstay.transactions.command.TransactionCommand.Submit;
import io.mainstay.transactions.command.TransactionCommand.UpdateBranch;
import io.mainstay.transactions.command.TransactionCommandCodec;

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

/// Transactions on the nodes of a simulation: machine, calls and timers of production, with clients who decide this and that about few transactions.
final class TransactionWorkload implements SimWorkload {

    private static final long TICK_NANOS = 10_000_000;

    /// Gids of a group at one time; clients meet at them.
    private static final int AT_ONCE = 12;

    /// Commands after which there are others.
    private static final int COMMANDS = 60;

    private static final Terms TERMS =
            new Terms(700, 60, 40, 200, 3_600_000, 0, 0, new TreeMap<>());

    private final SimulatedBranches branches;
    private final UnaryOperator<BranchCaller> way;
    private final UnaryOperator<RaftGroup> door;
    private final Map<SimHost, Map<Integer, TransactionGroup>> byHost = new IdentityHashMap<>();
    private final Map<Integer, Integer> commands = new TreeMap<>();

    TransactionWorkload() {
        this(new SimulatedBranches(true), way -> way, door -> door);
    }

    /// @param way where a bug may be planted between nodes and services
    /// @param door the same between transactions and their raft group
    TransactionWorkload(
            SimulatedBranches branches,
            UnaryOperator<BranchCaller> way,
            UnaryOperator<RaftGroup> door) {
        this.branches = branches;
        this.way = way;
        this.door = door;
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        Callers callers = new Callers();
        callers.put("sim", way.apply(withPrograms(host, group, branches.from(host))));
        TransactionGroup made = new TransactionGroup(callers);
        made.view().onChange(branches::applied);
        byHost.computeIfAbsent(host, _ -> new TreeMap<>()).put(group, made);
        return List.of(made.machine());
    }

    /// The program of a workflow says what came of it when it is asked to go on.
    private BranchCaller withPrograms(SimHost host, int group, BranchCaller services) {
        return new BranchCaller() {
            @Override
            public Optional<String> objection(String target) {
                return services.objection(target);
            }

            @Override
            public void call(BranchCall call, Consumer<CallResult> done) {
                if (call.mode() != Mode.WORKFLOW) {
                    services.call(call, done);
                    return;
                }
                host.schedule(
                        TICK_NANOS,
                        () -> {
                            Check.present(byHost.get(host), "a host without transactions")
                                    .get(group)
                                    .submit(end(call.gid()), true, _ -> {});
                            done.accept(CallResult.SUCCESS);
                        });
            }
        };
    }

    private static TransactionCommand end(String gid) {
        return new Finish(gid, SimulatedBranches.isAble(gid, "00"), "");
    }

    @Override
    public void onNodeStarted(SimHost host) {
        byHost.getOrDefault(host, Map.of())
                .forEach(
                        (group, its) -> {
                            its.start(door.apply(host.group(group)), host.platform().clock());
                            its.opened();
                            host.every(TICK_NANOS, its::tick);
                        });
    }

    @Override
    public boolean repeatsCommands() {
        return true;
    }

    @Override
    public Command command(int group, long number, RandomGenerator random) {
        int age = commands.merge(group, 1, Integer::sum) / COMMANDS;
        String gid = "g%d-%d-%d".formatted(group, age, random.nextInt(AT_ONCE));
        TransactionCommand change = change(gid, random);
        return new Command(
                MachineId.TRANSACTIONS,
                TransactionCommandCodec.level(change),
                TransactionCommandCodec.encode(change));
    }

    private static TransactionCommand change(String gid, RandomGenerator random) {
        Mode mode = Mode.values()[Math.floorMod(gid.hashCode(), Mode.values().length)];
        int kind = random.nextInt(20);
        if (kind == 0) {
            What[] whats = {What.RETRY, What.COMPENSATE};
            return new Operate(
                    gid, new Operation(whats[random.nextInt(whats.length)], "", "me", "because"));
        }
        if (kind < 3) {
            return new Abort(gid, "changed my mind");
        }
        if (mode == Mode.STATE_MACHINE && kind >= 16) {
            Status[] reports = {Status.SUBMITTED, Status.ABORTING, Status.SUCCEEDED, Status.FAILED};
            return new ReportSaga(gid, reports[kind - 16], "reported");
        }
        if ((mode == Mode.STATE_MACHINE && kind < 10) || (mode == Mode.XA && kind < 8)) {
            Branch any = branch(random.nextInt(4), List.of());
            return kind == 3 ? new UpdateBranch(gid, any.id(), "[]") : new AddBranch(gid, any);
        }
        if (mode.isRegistered() && mode != Mode.STATE_MACHINE && kind < 12) {
            Branch any = branch(random.nextInt(4), List.of());
            return new Register(gid, mode == Mode.WORKFLOW ? taken(any) : any);
        }
        if (mode != Mode.SAGA && kind < 16) {
            return new Prepare(draft(gid, mode));
        }
        return mode == Mode.WORKFLOW ? end(gid) : new Submit(draft(gid, mode));
    }

    /// The same for each gid: whoever sends one again sends the same.
    private static Draft draft(String gid, Mode mode) {
        int hash = gid.hashCode() >>> 4;
        boolean concurrent = hash % 3 == 0;
        int count = mode.isRegistered() ? 0 : 1 + hash % 4;
        List<Branch> all = new ArrayList<>();
        IntStream.range(0, count)
                .forEach(
                        i -> all.add(branch(i, concurrent || i == 0 ? List.of() : List.of(i - 1))));
        if (mode == Mode.STATE_MACHINE) {
            Leg engine = Leg.to("sim://engine");
            all.add(new Branch(Branch.ENGINE_ID, "", List.of(), engine, engine));
        }
        boolean asks = mode == Mode.MESSAGE || mode == Mode.WORKFLOW;
        return new Draft(gid, mode, TERMS, asks ? "sim://ask" : "", "", "", all);
    }

    /// A step of a workflow.
    private static Branch taken(Branch branch) {
        return branch.with(Leg.to("").ended(Leg.State.SUCCEEDED, 0, ""), Leg.to(""));
    }

    private static Branch branch(int number, List<Integer> after) {
        return new Branch(
                "0" + (number + 1), "{}", after, Leg.to("sim://do"), Leg.to("sim://undo"));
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
        byHost.forEach(
                (host, groups) -> {
                    if (host.isAlive()) {
                        groups.values()
                                .forEach(its -> its.view().all().forEach(branches::requireWhole));
                    }
                });
        return true;
    }

    @Override
    public String describePendingWork() {
        StringBuilder left = new StringBuilder();
        byHost.forEach(
                (host, groups) -> {
                    if (host.isAlive()) {
                        groups.values().stream()
                                .flatMap(its -> its.view().all().stream())
                                .filter(each -> !each.hasEnded())
                                .limit(3)
                                .forEach(each -> left.append("%n  %s".formatted(each)));
                    }
                });
        return left.toString();
    }
}
