package io.mainstay.transactions.state;

import static io.mainstay.transactions.state.BranchCommandApplier.withoutBranches;

import io.mainstay.common.Check;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.blocks.ExpiringMap;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.timer.Timer;
import io.mainstay.kernel.timer.Timers;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.CallHistory;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransaction.AuditEntry;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.Abort;
import io.mainstay.transactions.command.GlobalTransactionCommand.AddBranch;
import io.mainstay.transactions.command.GlobalTransactionCommand.Archive;
import io.mainstay.transactions.command.GlobalTransactionCommand.BeginHandoff;
import io.mainstay.transactions.command.GlobalTransactionCommand.Finish;
import io.mainstay.transactions.command.GlobalTransactionCommand.FireTimers;
import io.mainstay.transactions.command.GlobalTransactionCommand.Operate;
import io.mainstay.transactions.command.GlobalTransactionCommand.Prepare;
import io.mainstay.transactions.command.GlobalTransactionCommand.Purge;
import io.mainstay.transactions.command.GlobalTransactionCommand.RecordResult;
import io.mainstay.transactions.command.GlobalTransactionCommand.Register;
import io.mainstay.transactions.command.GlobalTransactionCommand.ReportSaga;
import io.mainstay.transactions.command.GlobalTransactionCommand.Submit;
import io.mainstay.transactions.command.GlobalTransactionCommand.SubmitWithOptions;
import io.mainstay.transactions.command.GlobalTransactionCommand.UpdateBranch;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.command.TransactionReply.Conflict;
import io.mainstay.transactions.command.TransactionReply.Done;
import io.mainstay.transactions.command.TransactionReply.NotFound;
import io.mainstay.transactions.view.GlobalTransactionView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// The state machine for the global transactions of one raft group: records decisions, tracks
/// timers and requests branch calls.
///
/// Branch calls are effects: the leader makes them and proposes their results as commands. A call
/// without a recorded result stays in [BranchLeg.State#CALLED], so the next leader finds it through
/// [#forEachPendingCall].
public final class TransactionMachine
        implements StateMachine<GlobalTransactionCommand, TransactionReply> {

    /// The maximum number of due transactions that one command processes.
    private static final int MAX_TIMERS_PER_COMMAND = 1_000;

    private static final Comparator<GlobalTransaction> BY_NUMBER =
            Comparator.comparingLong(GlobalTransaction::number);

    private volatile Consumer<BranchCall> calls;
    private final GlobalTransactionView view;
    private final BlockStore blocks;
    private final OutcomeArchive archive;
    private final BranchHandoffs handoffs = new BranchHandoffs();
    private final BranchCommandApplier branches = new BranchCommandApplier(this);

    /// Keyed by [GlobalTransaction#dueMs].
    private Timers timers = new Timers(BlockStore.NONE);

    private EndedTransactionQueue ended = new EndedTransactionQueue();
    private final LastValueInterner<TransactionPolicy> policies = new LastValueInterner<>();
    private final LastValueInterner<String> notes = new LastValueInterner<>();
    private final LastValueInterner<String> users = new LastValueInterner<>();
    private CallHistoryBuffer history = new CallHistoryBuffer();
    private long lastNumber;
    private volatile int retained;
    private volatile long retainedBytes;
    private volatile long oldestEndMs = Long.MAX_VALUE;
    private volatile long oldestArchivedMs = Long.MAX_VALUE;

    /// Creates a state machine that keeps its archive on the heap.
    public TransactionMachine(GlobalTransactionView view, Consumer<BranchCall> calls) {
        this(view, calls, BlockStore.NONE, ExpiringMap.Sizing.DEFAULT);
    }

    /// @param calls receives the requested branch calls, on the leader's apply thread
    public TransactionMachine(
            GlobalTransactionView view,
            Consumer<BranchCall> calls,
            BlockStore blocks,
            ExpiringMap.Sizing sizing) {
        this.blocks = blocks;
        this.archive = new OutcomeArchive(blocks, sizing);
        this.view = view;
        this.calls = calls;
    }

    /// Replaces the receiver of branch calls. Calls that were requested earlier are among the
    /// [pending ones][#forEachPendingCall]. Any thread.
    public void sendCallsTo(Consumer<BranchCall> receiver) {
        calls = receiver;
    }

    public GlobalTransactionView view() {
        return view;
    }

    @Override
    public MachineId id() {
        return MachineId.TRANSACTIONS;
    }

    @Override
    public GlobalTransactionCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(GlobalTransactionCommand.CODEC, version, command);
    }

    @Override
    public Applied<TransactionReply> apply(
            long offset, long timeMs, GlobalTransactionCommand command) {
        return switch (command) {
            case Prepare(TransactionDraft draft) -> prepare(draft, timeMs);
            case Submit(TransactionDraft draft) -> submit(draft, timeMs);
            case SubmitWithOptions(TransactionDraft draft, SubmitOptions options) ->
                    submit(draft, options, timeMs);
            case Abort(String gid, String reason) -> abort(gid, reason, timeMs);
            case Register(String gid, TransactionBranch branch) ->
                    branches.register(gid, branch, timeMs);
            case AddBranch(String gid, TransactionBranch branch) ->
                    withoutBranches(branches.addBranch(gid, branch, timeMs));
            case UpdateBranch update -> withoutBranches(branches.updateBranch(update, timeMs));
            case ReportSaga report -> branches.reportSaga(report, timeMs);
            case Finish finish -> finish(finish, timeMs);
            case RecordResult recorded -> recordResult(recorded, timeMs);
            case BeginHandoff begin -> beginHandoff(begin, timeMs);
            case FireTimers() -> fireTimers(timeMs);
            case Operate(String gid, OperatorRequest request) -> operate(gid, request, timeMs);
            case GlobalTransactionCommand.ParkUndecided() -> parkUndecided(timeMs);
            case Purge(int maxRetained, long beforeMs) -> purge(maxRetained, beforeMs);
            case Archive(int maxRetained, long beforeMs) -> archive(maxRetained, beforeMs);
        };
    }

    /// Returns a transaction, or its archived outcome. Apply thread only.
    public @Nullable GlobalTransaction find(String gid) {
        GlobalTransaction found = view.applied(gid);
        return found != null ? found : archive.find(gid);
    }

    /// Apply thread only.
    public boolean hasArchivedOutcomes(String namespace) {
        return archive.hasOutcomesIn(namespace);
    }

    static Applied<TransactionReply> conflict(GlobalTransaction found, String requested) {
        return Applied.of(
                new Conflict(
                        found,
                        "Transaction %s is %s and cannot be %s"
                                .formatted(found.gid(), EnumLabels.of(found.status()), requested)));
    }

    private Applied<TransactionReply> prepare(TransactionDraft draft, long nowMs) {
        GlobalTransaction found = find(draft.gid());
        if (found == null) {
            return complete(new TransactionTransition(create(draft, ++lastNumber, nowMs), nowMs));
        }
        // An application that resumes a workflow receives its progress so far.
        boolean isOpen =
                found.status() == TransactionStatus.PREPARED
                        || found.mode() == TransactionMode.WORKFLOW;
        return isOpen && found.mode() == draft.mode()
                ? Applied.of(new Done(found))
                : conflict(found, "prepared again");
    }

    private GlobalTransaction create(TransactionDraft draft, long number, long nowMs) {
        return new GlobalTransaction(
                draft.gid(),
                number,
                draft.mode(),
                TransactionStatus.PREPARED,
                policies.intern(draft.policy()),
                BranchLeg.to(draft.checkTarget()),
                notes.intern(draft.note()),
                users.intern(draft.user()),
                draft.branches(),
                "",
                List.of(),
                nowMs,
                nowMs,
                Long.MAX_VALUE);
    }

    private Applied<TransactionReply> submit(TransactionDraft draft, long nowMs) {
        GlobalTransaction found = find(draft.gid());
        if (found == null) {
            if (draft.mode().hasRegisteredBranches()) {
                return Applied.of(new NotFound());
            }
            found = create(draft, ++lastNumber, nowMs);
        } else if (found.mode() != draft.mode()) {
            return conflict(found, "submitted as " + EnumLabels.of(draft.mode()));
        } else if (found.status() == TransactionStatus.SUBMITTED
                || found.status() == TransactionStatus.SUCCEEDED) {
            return Applied.of(new Done(found));
        } else if (found.status() != TransactionStatus.PREPARED
                || found.mode() == TransactionMode.WORKFLOW) {
            return conflict(found, "submitted");
        }
        TransactionTransition transition = new TransactionTransition(found, nowMs);
        transition.submit();
        return complete(transition);
    }

    private Applied<TransactionReply> submit(
            TransactionDraft draft, SubmitOptions options, long nowMs) {
        GlobalTransaction found = find(draft.gid());
        if (found == null
                || found.mode() != draft.mode()
                || found.mode() == TransactionMode.WORKFLOW
                || found.status() != TransactionStatus.PREPARED) {
            return submit(draft, nowMs);
        }
        TransactionPolicy merged =
                options.merge(found.policy(), draft.policy(), nowMs - found.createdMs());
        TransactionTransition transition =
                new TransactionTransition(found.withPolicy(merged), nowMs);
        transition.submit();
        return complete(transition);
    }

    private Applied<TransactionReply> abort(String gid, String reason, long nowMs) {
        GlobalTransaction found = find(gid);
        if (found == null) {
            return Applied.of(new NotFound());
        }
        if (found.status() == TransactionStatus.ABORTING
                || found.status() == TransactionStatus.FAILED) {
            return Applied.of(new Done(found));
        }
        if (found.status() != TransactionStatus.PREPARED
                || found.mode() == TransactionMode.WORKFLOW) {
            return conflict(found, "aborted");
        }
        TransactionTransition transition = new TransactionTransition(found, nowMs);
        transition.abort(reason.isEmpty() ? "its owner aborted it" : reason);
        return complete(transition);
    }

    private Applied<TransactionReply> finish(Finish finish, long nowMs) {
        GlobalTransaction found = find(finish.gid());
        if (found == null) {
            return Applied.of(new NotFound());
        }
        TransactionStatus finalStatus =
                finish.succeeded() ? TransactionStatus.SUCCEEDED : TransactionStatus.FAILED;
        if (found.mode() != TransactionMode.WORKFLOW) {
            return conflict(found, "ended as a workflow");
        }
        if (found.hasEnded()) {
            return found.status() == finalStatus
                    ? Applied.of(new Done(found))
                    : conflict(found, EnumLabels.of(finalStatus));
        }
        TransactionTransition transition = new TransactionTransition(found, nowMs);
        transition.endWith(finalStatus, finish.result());
        return complete(transition);
    }

    private Applied<TransactionReply> recordResult(RecordResult recorded, long nowMs) {
        GlobalTransaction found = view.appliedOpen(recorded.number());
        if (found == null) {
            return Applied.of(new NotFound());
        }
        TransactionTransition transition = new TransactionTransition(found, nowMs);
        if (!transition.onCallResult(recorded.leg(), recorded.attempt(), recorded.result())) {
            return Applied.of(new Done(found));
        }
        if (recorded.result().kind() != CallResult.Kind.SUCCESS) {
            history.onUnsuccessfulCall(recorded, nowMs);
        }
        return complete(transition);
    }

    private Applied<TransactionReply> beginHandoff(BeginHandoff begin, long nowMs) {
        List<Runnable> effects = new ArrayList<>(1);
        if (view.appliedOpen(begin.number()) instanceof GlobalTransaction found) {
            HandoffId id = new HandoffId(begin.publisher(), begin.sequence());
            for (BranchCall call : new TransactionTransition(found, nowMs).pendingCalls()) {
                if (call.leg() == begin.leg() && handoffs.add(call.number(), call.leg(), id)) {
                    effects.add(effectOf(call));
                }
            }
        }
        return new Applied<>(new NotFound(), effects);
    }

    private Runnable effectOf(BranchCall call) {
        BranchCall identified = handoffs.withId(call);
        return () -> calls.accept(identified);
    }

    private Applied<TransactionReply> fireTimers(long nowMs) {
        List<Runnable> effects = new ArrayList<>();
        for (Timer timer : timers.due(nowMs, MAX_TIMERS_PER_COMMAND)) {
            GlobalTransaction found =
                    Check.present(
                            view.appliedOpen(timer.key()),
                            "Timer fired for a transaction that is not open");
            effects.addAll(complete(new TransactionTransition(found, nowMs)).effects());
        }
        return new Applied<>(new NotFound(), effects);
    }

    private Applied<TransactionReply> operate(String gid, OperatorRequest request, long nowMs) {
        GlobalTransaction found = find(gid);
        if (found == null) {
            return Applied.of(new NotFound());
        }
        TransactionTransition transition = new TransactionTransition(found, nowMs);
        String rejection = OperatorRules.tryApply(transition, found, request);
        if (!rejection.isEmpty()) {
            return Applied.of(new Conflict(found, rejection));
        }
        String action = EnumLabels.of(request.action());
        transition.addAuditEntry(
                new AuditEntry(
                        nowMs,
                        request.user(),
                        request.branch().isEmpty() ? action : action + " " + request.branch(),
                        request.reason()));
        return complete(transition);
    }

    private Applied<TransactionReply> parkUndecided(long nowMs) {
        for (GlobalTransaction open :
                view.appliedOpen().filter(RestoreRules::needsParking).sorted(BY_NUMBER).toList()) {
            var _ = complete(RestoreRules.park(open, nowMs));
        }
        return Applied.of(new NotFound());
    }

    private Applied<TransactionReply> purge(int maxRetained, long beforeMs) {
        while (ended.size() > maxRetained || ended.oldestEndMs() < beforeMs) {
            view.purge(ended.removeFirst());
        }
        return Applied.of(new NotFound());
    }

    private Applied<TransactionReply> archive(int maxRetained, long beforeMs) {
        while (ended.size() > maxRetained) {
            GlobalTransaction oldest = ended.removeFirst();
            archive.add(oldest);
            view.purge(oldest);
        }
        archive.expire(beforeMs);
        return purge(maxRetained, beforeMs);
    }

    /// Settles the transition, stores its result, and returns the requested calls as effects.
    Applied<TransactionReply> complete(TransactionTransition transition) {
        GlobalTransaction changed = transition.settle().result();
        GlobalTransaction old = view.put(changed);
        if (old != null && old.dueMs() != Long.MAX_VALUE) {
            timers.remove(old.dueMs(), old.number());
        }
        if (old != null && !old.hasEnded() && changed.hasEnded()) {
            history.onEnded(old, changed.status());
            handoffs.remove(old.number());
        }
        track(changed);
        if (transition.calls().isEmpty()) {
            return Applied.of(new Done(changed));
        }
        List<Runnable> effects = new ArrayList<>(transition.calls().size());
        transition.calls().forEach(call -> effects.add(effectOf(call)));
        return new Applied<>(new Done(changed), effects);
    }

    private void track(GlobalTransaction changed) {
        if (changed.hasEnded()) {
            ended.add(changed);
        } else if (changed.dueMs() != Long.MAX_VALUE) {
            timers.add(new Timer(changed.dueMs(), changed.number(), 0));
        }
    }

    /// Returns the history of a transaction, if it exists. Apply thread only.
    public Optional<CallHistory> historyOf(String gid) {
        return Optional.ofNullable(find(gid)).map(history::of);
    }

    /// Returns the time of the next timer; [Long#MAX_VALUE] if there is none. Apply thread only.
    public long nextDueMs() {
        return timers.nextDueMs();
    }

    /// Visits each requested call that has no result yet, and reports whether it is still needed.
    /// Apply thread only.
    public void forEachPendingCall(PendingCallVisitor visitor) {
        for (GlobalTransaction each : view.appliedOpen().sorted(BY_NUMBER).toList()) {
            TransactionTransition transition = new TransactionTransition(each, 0);
            transition
                    .pendingCalls()
                    .forEach(
                            call ->
                                    visitor.visit(
                                            handoffs.withId(call), transition.isNeeded(call)));
        }
    }

    /// See [#forEachPendingCall].
    public interface PendingCallVisitor {
        void visit(BranchCall call, boolean isNeeded);
    }

    @Override
    public void publish(long appliedOffset) {
        retained = ended.size();
        retainedBytes = ended.heapBytes() + archive.heapBytes();
        oldestArchivedMs = archive.oldestEndMs();
        oldestEndMs = ended.oldestEndMs();
        view.publish();
    }

    /// Returns the number of transactions that have ended and are not purged yet. Any thread.
    public int retainedCount() {
        return retained;
    }

    /// Returns the estimated heap of those transactions and of the archive. Any thread.
    public long retainedBytes() {
        return retainedBytes;
    }

    /// Returns the end time of the oldest retained transaction; [Long#MAX_VALUE] if there is none.
    /// Any thread.
    public long oldestEndMs() {
        return oldestEndMs;
    }

    /// Like [#oldestEndMs], but a lower bound for the archived outcomes.
    public long oldestArchivedMs() {
        return oldestArchivedMs;
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        blocks.sync();
        write(sink, true);
    }

    private void write(SnapshotSink sink, boolean asHandles) {
        TransactionSnapshot.write(
                lastNumber,
                view.applied().sorted(BY_NUMBER).toList(),
                archive,
                handoffs,
                asHandles,
                sink);
    }

    @Override
    public @Nullable String filesDirectory() {
        return blocks.directory();
    }

    @Override
    public void onSnapshotDurable() {
        blocks.onSnapshotDurable();
    }

    @Override
    public void restore(int version, StoredInput section) {
        ended = new EndedTransactionQueue();
        timers = new Timers(BlockStore.NONE);
        List<GlobalTransaction> retained = new ArrayList<>();
        lastNumber = TransactionSnapshot.read(version, section, retained, archive, handoffs);
        blocks.onRestored(archive.handles());
        view.clear();
        history = new CallHistoryBuffer();
        retained.forEach(view::put);
        retained.sort(EndedTransactionQueue.ORDER);
        retained.forEach(this::track);
    }

    @Override
    public int snapshotVersion() {
        return TransactionSnapshot.VERSION;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        write(crc::update, false);
        return crc.getValue();
    }
}
