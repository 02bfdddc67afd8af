package io.mainstay.transactions.state;

import io.mainstay.common.Check;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.timer.Timer;
import io.mainstay.kernel.timer.Timers;
import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.Draft;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransaction.Act;
import io.mainstay.transactions.api.Leg;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.Terms;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.api.TransactionOutcome.Conflict;
import io.mainstay.transactions.api.TransactionOutcome.Done;
import io.mainstay.transactions.api.TransactionOutcome.NotFound;
import io.mainstay.transactions.api.Transactions.Operation;
import io.mainstay.transactions.command.TransactionCommand;
import io.mainstay.transactions.command.TransactionCommand.Abort;
import io.mainstay.transactions.command.TransactionCommand.AddBranch;
import io.mainstay.transactions.command.TransactionCommand.Answered;
import io.mainstay.transactions.command.TransactionCommand.Finish;
import io.mainstay.transactions.command.TransactionCommand.Fire;
import io.mainstay.transactions.command.TransactionCommand.Forget;
import io.mainstay.transactions.command.TransactionCommand.Operate;
import io.mainstay.transactions.command.TransactionCommand.Prepare;
import io.mainstay.transactions.command.TransactionCommand.Register;
import io.mainstay.transactions.command.TransactionCommand.ReportSaga;
import io.mainstay.transactions.command.TransactionCommand.Submit;
import io.mainstay.transactions.command.TransactionCommand.SubmitWithOptions;
import io.mainstay.transactions.command.TransactionCommand.UpdateBranch;
import io.mainstay.transactions.command.TransactionCommandCodec;
import io.mainstay.transactions.view.TransactionView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// The global transactions of one raft group: who decides, what is due, which calls are asked for.
///
/// What it asks for are effects: the leader makes the calls and brings their answers as commands. A call that was asked for and not answered stays
/// [Leg.State#CALLED], so the next leader finds it in [#open].
public final class TransactionMachine
        implements StateMachine<TransactionCommand, TransactionOutcome> {

    /// Due transactions that one command takes.
    private static final int MOST_FIRED = 1_000;

    private static final Comparator<GlobalTransaction> BY_NUMBER =
            Comparator.comparingLong(GlobalTransaction::number);

    private final Consumer<BranchCall> calls;
    private final TransactionView view;

    /// By [GlobalTransaction#dueMs].
    private Timers due = new Timers(BlockStore.NONE);

    private Ended ended = new Ended();
    private final Repeated<Terms> terms = new Repeated<>();
    private final Repeated<String> notes = new Repeated<>();
    private final Repeated<String> users = new Repeated<>();
    private long lastNumber;
    private volatile int kept;
    private volatile long firstEndMs = Long.MAX_VALUE;

    /// @param calls takes what is asked for, on the leader, on the apply thread
    public TransactionMachine(TransactionView view, Consumer<BranchCall> calls) {
        this.view = view;
        this.calls = calls;
    }

    @Override
    public MachineId id() {
        return MachineId.TRANSACTIONS;
    }

    @Override
    public TransactionCommand decode(int version, ByteBuffer command) {
        return TransactionCommandCodec.decode(version, command);
    }

    @Override
    public Applied<TransactionOutcome> apply(long offset, long timeMs, TransactionCommand command) {
        return switch (command) {
            case Prepare(Draft draft) -> prepare(draft, timeMs);
            case Submit(Draft draft) -> submit(draft, timeMs);
            case SubmitWithOptions(Draft draft, SubmitOptions options) ->
                    submit(draft, options, timeMs);
            case Abort(String gid, String reason) -> abort(gid, reason, timeMs);
            case Register(String gid, Branch branch) -> register(gid, branch, timeMs);
            case AddBranch(String gid, Branch branch) -> addBranch(gid, branch, timeMs);
            case UpdateBranch update -> updateBranch(update, timeMs);
            case ReportSaga report -> reportSaga(report, timeMs);
            case Finish finish -> finish(finish, timeMs);
            case Answered answered -> answered(answered, timeMs);
            case Fire() -> fire(timeMs);
            case Operate(String gid, Operation operation) -> operate(gid, operation, timeMs);
            case Forget(int keep, long beforeMs) -> forget(keep, beforeMs);
        };
    }

    private @Nullable GlobalTransaction find(String gid) {
        return view.applied(gid);
    }

    private static Applied<TransactionOutcome> conflict(GlobalTransaction found, String wanted) {
        return Applied.of(
                new Conflict(
                        found,
                        "the transaction %s is %s and cannot be %s"
                                .formatted(found.gid(), Words.of(found.status()), wanted)));
    }

    private Applied<TransactionOutcome> prepare(Draft draft, long nowMs) {
        GlobalTransaction found = find(draft.gid());
        if (found == null) {
            return done(new Turn(born(draft, ++lastNumber, nowMs), nowMs));
        }
        // Whoever goes on with a workflow hears how far it is.
        boolean isOpen = found.status() == Status.PREPARED || found.mode() == Mode.WORKFLOW;
        return isOpen && found.mode() == draft.mode()
                ? Applied.of(new Done(found))
                : conflict(found, "prepared again");
    }

    private GlobalTransaction born(Draft draft, long number, long nowMs) {
        return new GlobalTransaction(
                draft.gid(),
                number,
                draft.mode(),
                Status.PREPARED,
                terms.shared(draft.terms()),
                Leg.to(draft.check()),
                notes.shared(draft.note()),
                users.shared(draft.user()),
                draft.branches(),
                "",
                List.of(),
                nowMs,
                nowMs,
                Long.MAX_VALUE);
    }

    private Applied<TransactionOutcome> submit(Draft draft, long nowMs) {
        GlobalTransaction found = find(draft.gid());
        if (found == null) {
            if (draft.mode().isRegistered()) {
                return Applied.of(new NotFound());
            }
            found = born(draft, ++lastNumber, nowMs);
        } else if (found.mode() != draft.mode()) {
            return conflict(found, "submitted as " + Words.of(draft.mode()));
        } else if (found.status() == Status.SUBMITTED || found.status() == Status.SUCCEEDED) {
            return Applied.of(new Done(found));
        } else if (found.status() != Status.PREPARED || found.mode() == Mode.WORKFLOW) {
            return conflict(found, "submitted");
        }
        Turn turn = new Turn(found, nowMs);
        turn.submitted();
        return done(turn);
    }

    private Applied<TransactionOutcome> submit(Draft draft, SubmitOptions options, long nowMs) {
        GlobalTransaction found = find(draft.gid());
        if (found == null
                || found.mode() != draft.mode()
                || found.mode() == Mode.WORKFLOW
                || found.status() != Status.PREPARED) {
            return submit(draft, nowMs);
        }
        Terms merged = options.merge(found.terms(), draft.terms(), nowMs - found.createdMs());
        Turn turn = new Turn(found.withTerms(merged), nowMs);
        turn.submitted();
        return done(turn);
    }

    private Applied<TransactionOutcome> abort(String gid, String reason, long nowMs) {
        GlobalTransaction found = find(gid);
        if (found == null) {
            return Applied.of(new NotFound());
        }
        if (found.status() == Status.ABORTING || found.status() == Status.FAILED) {
            return Applied.of(new Done(found));
        }
        if (found.status() != Status.PREPARED || found.mode() == Mode.WORKFLOW) {
            return conflict(found, "aborted");
        }
        Turn turn = new Turn(found, nowMs);
        turn.aborted(reason.isEmpty() ? "its owner aborted it" : reason);
        return done(turn);
    }

    private Applied<TransactionOutcome> register(String gid, Branch branch, long nowMs) {
        GlobalTransaction found = find(gid);
        if (found == null) {
            return Applied.of(new NotFound());
        }
        if (found.status() != Status.PREPARED || !found.mode().isRegistered()) {
            return conflict(found, "given another branch");
        }
        if (found.branch(branch.id()).isPresent()) {
            return Applied.of(new Done(found));
        }
        int place = found.branches().size();
        if (place >= TransactionLimits.BRANCHES) {
            return conflict(found, "given more than %d branches".formatted(place));
        }
        if (found.mode() == Mode.WORKFLOW) {
            List<Branch> branches = new ArrayList<>(found.branches());
            Leg taken = branch.forward();
            branches.add(
                    branch.with(
                            taken.ended(taken.state(), nowMs, taken.problem()), branch.backward()));
            return done(new Turn(found.with(branches), nowMs));
        }
        return append(found, branch, nowMs);
    }

    /// Appends a branch that is rolled back before the ones that came earlier.
    private Applied<TransactionOutcome> append(GlobalTransaction found, Branch branch, long nowMs) {
        int place = found.branches().size();
        List<Branch> branches = new ArrayList<>(found.branches());
        branches.add(
                new Branch(
                        branch.id(),
                        branch.payload(),
                        place == 0 ? List.of() : List.of(place - 1),
                        branch.forward(),
                        branch.backward()));
        return done(new Turn(found.with(branches), nowMs));
    }

    private Applied<TransactionOutcome> addBranch(String gid, Branch branch, long nowMs) {
        GlobalTransaction found = find(gid);
        if (found == null) {
            return Applied.of(new NotFound());
        }
        // A saga that is being recovered still executes steps.
        boolean isOpen =
                found.mode() == Mode.STATE_MACHINE
                        ? found.hasEngine() && !hasEngineFinished(found)
                        : found.mode() == Mode.XA && found.status() == Status.PREPARED;
        if (!isOpen) {
            return conflict(found, "given another branch");
        }
        if (found.branch(branch.id()).isPresent()) {
            return conflict(found, "given a second branch " + branch.id());
        }
        if (found.branches().size() >= TransactionLimits.MAX_ADDED_BRANCHES) {
            return conflict(
                    found, "given more than " + TransactionLimits.MAX_ADDED_BRANCHES + " branches");
        }
        return append(found, branch, nowMs);
    }

    private Applied<TransactionOutcome> updateBranch(UpdateBranch update, long nowMs) {
        GlobalTransaction found = find(update.gid());
        if (found == null) {
            return Applied.of(new NotFound());
        }
        Branch old = found.branch(update.id()).orElse(null);
        if (old == null || found.hasEnded() || old.forward().isDone() || old.backward().isDone()) {
            return Applied.of(
                    new Conflict(
                            found,
                            "the transaction %s has no open branch %s"
                                    .formatted(found.gid(), update.id())));
        }
        List<Branch> branches = new ArrayList<>(found.branches());
        branches.set(
                branches.indexOf(old),
                new Branch(old.id(), update.payload(), old.after(), old.forward(), old.backward()));
        return done(new Turn(found.with(branches), nowMs));
    }

    private Applied<TransactionOutcome> reportSaga(ReportSaga report, long nowMs) {
        GlobalTransaction found = find(report.gid());
        if (found == null) {
            return Applied.of(new NotFound());
        }
        if (!found.hasEngine() || report.status() == Status.PREPARED) {
            return conflict(found, "reported as a saga that is " + Words.of(report.status()));
        }
        boolean isForward = isForward(report.status());
        if (hasEngineFinished(found)) {
            return isForward == isForward(found.status())
                    ? Applied.of(new Done(found))
                    : conflict(found, "reported as " + Words.of(report.status()));
        }
        Turn turn = new Turn(found, nowMs);
        turn.onSagaReport(isForward, report.status().isEnd(), report.reason());
        return done(turn);
    }

    private static boolean isForward(Status status) {
        return status == Status.SUBMITTED || status == Status.SUCCEEDED;
    }

    /// Whether a saga's direction is final.
    private static boolean hasEngineFinished(GlobalTransaction saga) {
        return switch (saga.status()) {
            case PREPARED -> false;
            case SUBMITTED -> saga.branches().getFirst().forward().isDone();
            case ABORTING -> saga.branches().getFirst().backward().isDone();
            case SUCCEEDED, FAILED -> true;
        };
    }

    private Applied<TransactionOutcome> finish(Finish finish, long nowMs) {
        GlobalTransaction found = find(finish.gid());
        if (found == null) {
            return Applied.of(new NotFound());
        }
        Status end = finish.succeeded() ? Status.SUCCEEDED : Status.FAILED;
        if (found.mode() != Mode.WORKFLOW) {
            return conflict(found, "ended as a workflow");
        }
        if (found.hasEnded()) {
            return found.status() == end
                    ? Applied.of(new Done(found))
                    : conflict(found, Words.of(end));
        }
        Turn turn = new Turn(found, nowMs);
        turn.ended(end, finish.result());
        return done(turn);
    }

    private Applied<TransactionOutcome> answered(Answered answered, long nowMs) {
        GlobalTransaction found = view.appliedOpen(answered.number());
        if (found == null) {
            return Applied.of(new NotFound());
        }
        Turn turn = new Turn(found, nowMs);
        return turn.answered(answered.leg(), answered.attempt(), answered.result())
                ? done(turn)
                : Applied.of(new Done(found));
    }

    private Applied<TransactionOutcome> fire(long nowMs) {
        List<Runnable> effects = new ArrayList<>();
        for (Timer timer : due.due(nowMs, MOST_FIRED)) {
            GlobalTransaction found =
                    Check.present(view.appliedOpen(timer.key()), "a timer without a transaction");
            effects.addAll(done(new Turn(found, nowMs)).effects());
        }
        return new Applied<>(new NotFound(), effects);
    }

    private Applied<TransactionOutcome> operate(String gid, Operation operation, long nowMs) {
        GlobalTransaction found = find(gid);
        if (found == null) {
            return Applied.of(new NotFound());
        }
        Turn turn = new Turn(found, nowMs);
        String refusal = Operations.refusal(turn, found, operation);
        if (!refusal.isEmpty()) {
            return Applied.of(new Conflict(found, refusal));
        }
        String what = Words.of(operation.what());
        turn.noted(
                new Act(
                        nowMs,
                        operation.user(),
                        operation.branch().isEmpty() ? what : what + " " + operation.branch(),
                        operation.reason()));
        return done(turn);
    }

    private Applied<TransactionOutcome> forget(int keep, long beforeMs) {
        while (ended.size() > keep || ended.firstMs() < beforeMs) {
            view.forget(ended.removeFirst());
        }
        return Applied.of(new NotFound());
    }

    /// Lets everything follow, and keeps what came of it.
    private Applied<TransactionOutcome> done(Turn turn) {
        GlobalTransaction changed = turn.settle().result();
        GlobalTransaction old = view.put(changed);
        if (old != null && old.dueMs() != Long.MAX_VALUE) {
            due.remove(old.dueMs(), old.number());
        }
        plan(changed);
        if (turn.calls().isEmpty()) {
            return Applied.of(new Done(changed));
        }
        List<Runnable> effects = new ArrayList<>(turn.calls().size());
        turn.calls().forEach(call -> effects.add(() -> calls.accept(call)));
        return new Applied<>(new Done(changed), effects);
    }

    private void plan(GlobalTransaction changed) {
        if (changed.hasEnded()) {
            ended.add(changed);
        } else if (changed.dueMs() != Long.MAX_VALUE) {
            due.add(new Timer(changed.dueMs(), changed.number(), 0));
        }
    }

    /// When something is due; [Long#MAX_VALUE] if nothing is. Apply thread only.
    public long nextDueMs() {
        return due.nextDueMs();
    }

    /// Shows each call that was asked for and has no answer, and whether one is still wanted. Apply thread only.
    public void open(OpenCalls visitor) {
        for (GlobalTransaction each : view.appliedOpen().sorted(BY_NUMBER).toList()) {
            Turn turn = new Turn(each, 0);
            turn.open().forEach(call -> visitor.open(call, turn.isWanted(call)));
        }
    }

    /// See [#open].
    public interface OpenCalls {
        void open(BranchCall call, boolean wanted);
    }

    @Override
    public void publish(long appliedOffset) {
        kept = ended.size();
        firstEndMs = ended.firstMs();
        view.publish();
    }

    /// How many have ended and are not forgotten. Any thread.
    public int kept() {
        return kept;
    }

    /// When the first of them ended; [Long#MAX_VALUE] if there is none. Any thread.
    public long firstEndMs() {
        return firstEndMs;
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        TransactionSnapshot.write(lastNumber, view.applied().sorted(BY_NUMBER).toList(), sink);
    }

    @Override
    public void restore(int version, ByteBuffer section) {
        ended = new Ended();
        due = new Timers(BlockStore.NONE);
        List<GlobalTransaction> kept = new ArrayList<>();
        lastNumber = TransactionSnapshot.read(version, section, kept);
        view.clear();
        kept.forEach(view::put);
        kept.sort(Ended.ORDER);
        kept.forEach(this::plan);
    }

    @Override
    public int snapshotVersion() {
        return TransactionSnapshot.VERSION;
    }

    @Override
    public int writtenVersion() {
        return view.applied().anyMatch(each -> each.mode() == Mode.STATE_MACHINE)
                ? TransactionSnapshot.VERSION
                : TransactionSnapshot.WITHOUT_STATE_MACHINES;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        snapshot(crc::update);
        return crc.getValue();
    }
}
