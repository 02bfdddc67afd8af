package io.mainstay.transactions.service;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Answer;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.command.TransactionCommand;
import io.mainstay.transactions.command.TransactionCommand.Answered;
import io.mainstay.transactions.state.TransactionMachine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The calls of one raft group, while this node leads it: makes what the log asks for and brings the answers there.
///
/// Invariant: while this node leads, each call that the log has asked for and that has no answer there is under way here, or its answer is on its way. So none is
/// forgotten, and none is made twice by one leader. Thread-safe.
public final class BranchCalls implements RaftGroup.LeadershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(BranchCalls.class);

    private record Key(long number, int leg, int attempt) {}

    private final BiConsumer<BranchCall, Consumer<CallResult>> caller;
    private final BiConsumer<TransactionCommand, Consumer<TransactionOutcome>> log;
    private final LongAdder answered = new LongAdder();
    private final LongAdder unanswered = new LongAdder();

    // All below is guarded by this object.
    private final Set<Key> underWay = new HashSet<>();
    private List<Answered> again = new ArrayList<>();
    private boolean leading;
    private @Nullable TransactionMachine machine;

    /// @param caller makes a call; returns at once
    /// @param log takes a command
    public BranchCalls(
            BiConsumer<BranchCall, Consumer<CallResult>> caller,
            BiConsumer<TransactionCommand, Consumer<TransactionOutcome>> log) {
        this.caller = caller;
        this.log = log;
    }

    /// The machine that asks for them. Before the raft group runs.
    public synchronized void of(TransactionMachine itsMachine) {
        machine = itsMachine;
    }

    /// Answers that had a result.
    long answered() {
        return answered.sum();
    }

    /// Calls without a result.
    long unanswered() {
        return unanswered.sum();
    }

    @Override
    public synchronized void onLeadershipGained(int term) {
        leading = true;
        Check.present(machine, "the machine of these calls").open(this::resume);
    }

    private void resume(BranchCall call, boolean wanted) {
        if (wanted) {
            make(call);
        } else if (underWay.add(key(call))) {
            // Whoever called it is gone with the answer, and nobody needs it but to know that it is
            // over.
            tell(
                    answer(
                            call,
                            CallResult.unknown(
                                    "the node that called it failed before the answer")));
        }
    }

    @Override
    public synchronized void onLeadershipLost(int term) {
        leading = false;
    }

    /// Takes what the log asks for. Apply thread.
    public synchronized void make(BranchCall call) {
        if (underWay.add(key(call))) {
            try {
                caller.accept(call, result -> answered(call, result));
            } catch (RuntimeException broken) {
                LOG.error("{} could not be called", call.target(), broken);
                answered(call, CallResult.unknown(String.valueOf(broken.getMessage())));
            }
        }
    }

    private static Key key(BranchCall call) {
        return new Key(call.number(), call.leg(), call.attempt());
    }

    private static Answered answer(BranchCall call, CallResult result) {
        return new Answered(call.number(), call.leg(), call.attempt(), result);
    }

    private void answered(BranchCall call, CallResult result) {
        if (result.answer() == Answer.UNKNOWN) {
            unanswered.increment();
            LOG.debug("{} {}: {}", call.gid(), call.target(), result.problem());
        } else {
            answered.increment();
        }
        tell(answer(call, result));
    }

    private void tell(Answered answer) {
        log.accept(answer, outcome -> told(answer, outcome));
    }

    /// An answer that is not in the log, or may not be, is told again: the second time it means nothing.
    private synchronized void told(Answered answer, TransactionOutcome outcome) {
        boolean known =
                switch (outcome) {
                    case TransactionOutcome.Done _,
                            TransactionOutcome.NotFound _,
                            TransactionOutcome.Conflict _ ->
                            true;
                    case TransactionOutcome.Refused _, TransactionOutcome.Unknown _ -> false;
                };
        if (known || !leading) {
            underWay.remove(new Key(answer.number(), answer.leg(), answer.attempt()));
        } else {
            again.add(answer);
        }
    }

    /// Every 100 ms or so.
    public void tick() {
        List<Answered> now;
        synchronized (this) {
            if (again.isEmpty()) {
                return;
            }
            now = again;
            again = new ArrayList<>();
        }
        now.forEach(this::tell);
    }
}
