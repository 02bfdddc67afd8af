package io.mainstay.transactions.service;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.kernel.group.SimHost;
import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Answer;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.Op;
import io.mainstay.transactions.api.Status;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Services that take part, with a barrier each, behind a network that loses questions and answers and keeps some for long. They live through every fault, know what
/// was decided, and notice a call that nobody decided.
final class SimulatedBranches {

    private static final long MS = 1_000_000;

    /// What the database of a service has of one branch.
    private static final class Rows {
        boolean forward;
        boolean backward;

        /// The effect of the forward way: 0 or 1, unless something is wrong.
        int effect;
    }

    /// Of all members: a decision is one for everybody.
    private final Map<String, Status> decisions = new HashMap<>();

    private final Map<String, TreeMap<String, Rows>> rows = new HashMap<>();
    private final boolean barrier;
    long calls;

    /// @param barrier whether services recognise what comes twice or too late
    SimulatedBranches(boolean barrier) {
        this.barrier = barrier;
    }

    /// A node's way to them.
    BranchCaller from(SimHost host) {
        return new BranchCaller() {
            @Override
            public Optional<String> objection(String target) {
                return Optional.empty();
            }

            @Override
            public void call(BranchCall call, Consumer<CallResult> done) {
                calls++;
                requireDecided(call);
                int fate = host.random().nextInt(20);
                long there = host.random().nextLong(fate == 0 ? 300 * MS : 5 * MS);
                boolean[] answered = {false};
                if (fate != 1) {
                    host.scheduleExternal(
                            there,
                            () -> {
                                CallResult result =
                                        fate == 2
                                                ? new CallResult(Answer.ONGOING, "")
                                                : asked(call);
                                if (fate != 3) {
                                    answer(
                                            host,
                                            host.random().nextInt(5) * MS,
                                            answered,
                                            result,
                                            done);
                                }
                            });
                }
                CallResult late = CallResult.unknown("no answer in time");
                answer(host, call.requestMs() * MS, answered, late, done);
            }
        };
    }

    private static void answer(
            SimHost host,
            long nanos,
            boolean[] answered,
            CallResult result,
            Consumer<CallResult> done) {
        host.schedule(
                nanos,
                () -> {
                    if (!answered[0]) {
                        answered[0] = true;
                        done.accept(result);
                    }
                });
    }

    /// Whether a branch can do what it is asked, and a message is to be sent: always the same.
    static boolean isAble(String gid, String branch) {
        return Math.floorMod((gid + branch).hashCode() * 31, 7) != 0;
    }

    private CallResult asked(BranchCall call) {
        if (call.op() == Op.CHECK) {
            return isAble(call.gid(), call.branch())
                    ? CallResult.SUCCESS
                    : new CallResult(Answer.FAILURE, "rolled back");
        }
        if (call.branch().equals(Branch.ENGINE_ID)) {
            return CallResult.SUCCESS;
        }
        Rows its =
                rows.computeIfAbsent(call.gid(), _ -> new TreeMap<>())
                        .computeIfAbsent(call.branch(), _ -> new Rows());
        if (call.op() == call.mode().forward()) {
            if (call.mode() == Mode.SAGA && !isAble(call.gid(), call.branch())) {
                return new CallResult(Answer.FAILURE, "sold out");
            }
            if (!barrier || !its.forward && !its.backward) {
                its.effect++;
            }
            its.forward = true;
        } else {
            if (!barrier || its.forward && !its.backward) {
                its.effect--;
            }
            its.backward = true;
        }
        return CallResult.SUCCESS;
    }

    private void requireDecided(BranchCall call) {
        Status decided = decisions.get(call.gid());
        boolean asked =
                call.op() == Op.CHECK
                        || call.branch().equals(Branch.ENGINE_ID)
                        || decided == Status.SUBMITTED && call.op() == call.mode().forward()
                        || decided == Status.ABORTING && call.op() == call.mode().backward()
                        // A deposed leader may still be at what was decided before.
                        || call.mode() == Mode.SAGA && decided != null;
        require(asked, "%s of %s was called, decided is %s", call.op(), call.gid(), decided);
    }

    /// Each member tells what it applies. Members are behind each other, so an old status means nothing.
    void applied(GlobalTransaction now) {
        Status status = now.status();
        Status before = decisions.get(now.gid());
        if (status == Status.PREPARED || before == status || mayChangeDirection(now)) {
            return;
        }
        if (before == null || before == Status.SUBMITTED && now.mode() == Mode.SAGA) {
            boolean messageDropped = status == Status.FAILED && now.mode() == Mode.MESSAGE;
            decisions.put(
                    now.gid(),
                    messageDropped || status == Status.FAILED
                            ? Status.ABORTING
                            : status == Status.SUCCEEDED ? Status.SUBMITTED : status);
            return;
        }
        boolean same =
                before == Status.SUBMITTED
                        ? status == Status.SUBMITTED || status == Status.SUCCEEDED
                        : status == Status.ABORTING
                                || status == Status.FAILED
                                || now.mode() == Mode.SAGA && status == Status.SUBMITTED;
        require(same, "%s was %s and is %s", now.gid(), before, status);
    }

    private static boolean mayChangeDirection(GlobalTransaction saga) {
        if (!saga.hasEngine() || saga.hasEnded()) {
            return false;
        }
        Branch engine = saga.branches().getFirst();
        return !(saga.status() == Status.SUBMITTED ? engine.forward() : engine.backward()).isDone();
    }

    /// Its branches have done all of it, or nothing.
    void requireWhole(GlobalTransaction ended) {
        if (ended.mode() == Mode.WORKFLOW) {
            // Its steps are no calls of ours.
            return;
        }
        int wanted = ended.status() == Status.SUCCEEDED ? 1 : 0;
        TreeMap<String, Rows> its = rows.getOrDefault(ended.gid(), new TreeMap<>());
        ended.branches()
                .forEach(
                        branch -> {
                            Rows row = its.getOrDefault(branch.id(), new Rows());
                            require(
                                    row.effect == wanted || branch.id().equals(Branch.ENGINE_ID),
                                    "branch %s of %s, which %s, has %d effects",
                                    branch.id(),
                                    ended.gid(),
                                    ended.status(),
                                    row.effect);
                        });
    }
}
