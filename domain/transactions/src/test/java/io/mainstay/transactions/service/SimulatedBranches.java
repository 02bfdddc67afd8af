package io.mainstay.transactions.service;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.kernel.group.SimHost;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.TransactionStatus;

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
    private final Map<String, TransactionStatus> decisions = new HashMap<>();

    private final Map<String, TreeMap<String, Rows>> rows = new HashMap<>();
    private final boolean barrier;
    long calls;

    /// @param barrier whether services recognise what comes twice or too late
    SimulatedBranches(boolean barrier) {
        this.barrier = barrier;
    }

    /// A node's way to them.
    BranchCaller callerFor(SimHost host) {
        return new BranchCaller() {
            @Override
            public Optional<String> validateTarget(String target) {
                return Optional.empty();
            }

            @Override
            public void call(BranchCall call, Consumer<CallResult> done) {
                calls++;
                requireDecided(call);
                int fault = host.random().nextInt(20);
                long delayNanos = host.random().nextLong(fault == 0 ? 300 * MS : 5 * MS);
                boolean[] responded = {false};
                if (fault != 1) {
                    host.scheduleExternal(
                            delayNanos,
                            () -> {
                                CallResult result =
                                        fault == 2
                                                ? new CallResult(Kind.ONGOING, "")
                                                : execute(call);
                                if (fault != 3) {
                                    respond(
                                            host,
                                            host.random().nextInt(5) * MS,
                                            responded,
                                            result,
                                            done);
                                }
                            });
                }
                CallResult timeout = CallResult.unknown("no answer in time");
                respond(host, call.requestMs() * MS, responded, timeout, done);
            }
        };
    }

    private static void respond(
            SimHost host,
            long nanos,
            boolean[] responded,
            CallResult result,
            Consumer<CallResult> done) {
        host.schedule(
                nanos,
                () -> {
                    if (!responded[0]) {
                        responded[0] = true;
                        done.accept(result);
                    }
                });
    }

    /// Whether a branch can do what it is asked, and a message is to be sent: always the same.
    static boolean succeeds(String gid, String branch) {
        return Math.floorMod((gid + branch).hashCode() * 31, 7) != 0;
    }

    private CallResult execute(BranchCall call) {
        if (call.op() == BranchOperation.CHECK) {
            return succeeds(call.gid(), call.branch())
                    ? CallResult.SUCCESS
                    : new CallResult(Kind.FAILURE, "rolled back");
        }
        if (call.branch().equals(TransactionBranch.ENGINE_ID)) {
            return CallResult.SUCCESS;
        }
        Rows branchRows =
                rows.computeIfAbsent(call.gid(), _ -> new TreeMap<>())
                        .computeIfAbsent(call.branch(), _ -> new Rows());
        if (call.op() == call.mode().forward()) {
            if (call.mode() == TransactionMode.SAGA && !succeeds(call.gid(), call.branch())) {
                return new CallResult(Kind.FAILURE, "sold out");
            }
            if (!barrier || !branchRows.forward && !branchRows.backward) {
                branchRows.effect++;
            }
            branchRows.forward = true;
        } else {
            if (!barrier || branchRows.forward && !branchRows.backward) {
                branchRows.effect--;
            }
            branchRows.backward = true;
        }
        return CallResult.SUCCESS;
    }

    private void requireDecided(BranchCall call) {
        TransactionStatus decided = decisions.get(call.gid());
        boolean isAllowed =
                call.op() == BranchOperation.CHECK
                        || call.branch().equals(TransactionBranch.ENGINE_ID)
                        || decided == TransactionStatus.SUBMITTED && call.op() == call.mode().forward()
                        || decided == TransactionStatus.ABORTING && call.op() == call.mode().backward()
                        // A deposed leader may still be at what was decided before.
                        || call.mode() == TransactionMode.SAGA && decided != null;
        require(isAllowed, "%s of %s was called, decided is %s", call.op(), call.gid(), decided);
    }

    /// Each member tells what it applies. Members are behind each other, so an old status means nothing.
    void onApplied(GlobalTransaction now) {
        TransactionStatus status = now.status();
        TransactionStatus before = decisions.get(now.gid());
        if (status == TransactionStatus.PREPARED || before == status || mayChangeDirection(now)) {
            return;
        }
        if (before == null || before == TransactionStatus.SUBMITTED && now.mode() == TransactionMode.SAGA) {
            boolean messageDropped = status == TransactionStatus.FAILED && now.mode() == TransactionMode.MESSAGE;
            decisions.put(
                    now.gid(),
                    messageDropped || status == TransactionStatus.FAILED
                            ? TransactionStatus.ABORTING
                            : status == TransactionStatus.SUCCEEDED ? TransactionStatus.SUBMITTED : status);
            return;
        }
        boolean same =
                before == TransactionStatus.SUBMITTED
                        ? status == TransactionStatus.SUBMITTED || status == TransactionStatus.SUCCEEDED
                        : status == TransactionStatus.ABORTING
                                || status == TransactionStatus.FAILED
                                || now.mode() == TransactionMode.SAGA && status == TransactionStatus.SUBMITTED;
        require(same, "%s was %s and is %s", now.gid(), before, status);
    }

    private static boolean mayChangeDirection(GlobalTransaction saga) {
        if (!saga.hasEngine() || saga.hasEnded()) {
            return false;
        }
        TransactionBranch engine = saga.branches().getFirst();
        return !(saga.status() == TransactionStatus.SUBMITTED ? engine.forward() : engine.backward()).isDone();
    }

    /// Its branches have done all of it, or nothing.
    void requireAtomic(GlobalTransaction ended) {
        if (ended.mode() == TransactionMode.WORKFLOW) {
            // Its steps are no calls of ours.
            return;
        }
        int expected = ended.status() == TransactionStatus.SUCCEEDED ? 1 : 0;
        TreeMap<String, Rows> branchRows = rows.getOrDefault(ended.gid(), new TreeMap<>());
        ended.branches()
                .forEach(
                        branch -> {
                            Rows row = branchRows.getOrDefault(branch.id(), new Rows());
                            require(
                                    row.effect == expected || branch.id().equals(TransactionBranch.ENGINE_ID),
                                    "branch %s of %s, which %s, has %d effects",
                                    branch.id(),
                                    ended.gid(),
                                    ended.status(),
                                    row.effect);
                        });
    }
}
