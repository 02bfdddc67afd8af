package io.mainstay.transactions.service;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.kernel.group.SimHost;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Simulates participant services, each with a barrier, behind a network that drops and delays
/// requests and responses. The services survive every fault, know each decision, and detect a call
/// that no decision allows.
final class SimulatedBranches {

    private static final long MS = 1_000_000;

    /// The state of one branch in a service's database.
    private static final class Rows {
        boolean forward;
        boolean backward;

        /// The net effect of the forward operation: 0 or 1, unless there is a bug.
        int effect;
    }

    /// Shared by all replicas, because a decision is global.
    private final Map<String, TransactionStatus> decisions = new HashMap<>();

    private final Map<String, TreeMap<String, Rows>> rows = new HashMap<>();
    private final Map<String, HandoffId> idsByLeg = new HashMap<>();
    private final Map<HandoffId, String> legsById = new HashMap<>();
    private final boolean barrier;
    long calls;

    /// @param barrier whether the services detect duplicate and late calls
    SimulatedBranches(boolean barrier) {
        this.barrier = barrier;
    }

    /// Returns the branch caller for a node.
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
                if (call.isPublish()) {
                    requireStableId(call);
                }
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

    /// Decides deterministically whether a branch's action, or a message's check call, succeeds.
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

    /// A second id would duplicate the message, and a shared id would lose it.
    private void requireStableId(BranchCall call) {
        String leg = call.gid() + "/" + call.leg();
        HandoffId id = call.handoffId();
        require(
                id != null && id.equals(idsByLeg.computeIfAbsent(leg, _ -> id)),
                "%s was published without its first id",
                leg);
        require(leg.equals(legsById.computeIfAbsent(id, _ -> leg)), "%s reuses an id", leg);
    }

    private void requireDecided(BranchCall call) {
        TransactionStatus decided = decisions.get(call.gid());
        boolean isAllowed =
                call.op() == BranchOperation.CHECK
                        || call.branch().equals(TransactionBranch.ENGINE_ID)
                        || decided == TransactionStatus.SUBMITTED
                                && call.op() == call.mode().forward()
                        || decided == TransactionStatus.ABORTING
                                && call.op() == call.mode().backward()
                        // A deposed leader may still be executing an earlier decision.
                        || call.mode() == TransactionMode.SAGA && decided != null;
        require(isAllowed, "%s of %s was called, decided is %s", call.op(), call.gid(), decided);
    }

    /// Receives each change that a replica applies. Replicas lag behind each other, so an old
    /// status is ignored.
    void onApplied(GlobalTransaction now) {
        TransactionStatus status = now.status();
        TransactionStatus before = decisions.get(now.gid());
        if (status == TransactionStatus.PREPARED || before == status || mayChangeDirection(now)) {
            return;
        }
        if (before == null
                || before == TransactionStatus.SUBMITTED && now.mode() == TransactionMode.SAGA) {
            boolean messageDropped =
                    status == TransactionStatus.FAILED && now.mode() == TransactionMode.MESSAGE;
            decisions.put(
                    now.gid(),
                    messageDropped || status == TransactionStatus.FAILED
                            ? TransactionStatus.ABORTING
                            : status == TransactionStatus.SUCCEEDED
                                    ? TransactionStatus.SUBMITTED
                                    : status);
            return;
        }
        boolean same =
                before == TransactionStatus.SUBMITTED
                        ? status == TransactionStatus.SUBMITTED
                                || status == TransactionStatus.SUCCEEDED
                        : status == TransactionStatus.ABORTING
                                || status == TransactionStatus.FAILED
                                || now.mode() == TransactionMode.SAGA
                                        && status == TransactionStatus.SUBMITTED;
        require(same, "%s was %s and is %s", now.gid(), before, status);
    }

    private static boolean mayChangeDirection(GlobalTransaction saga) {
        if (!saga.hasEngine() || saga.hasEnded()) {
            return false;
        }
        TransactionBranch engine = saga.branches().getFirst();
        return !(saga.status() == TransactionStatus.SUBMITTED
                        ? engine.forward()
                        : engine.backward())
                .isDone();
    }

    /// Checks that either all branches took effect or none did.
    void requireAtomic(GlobalTransaction ended) {
        if (ended.mode() == TransactionMode.WORKFLOW) {
            // The coordinator does not call a workflow's steps.
            return;
        }
        int expected = ended.status() == TransactionStatus.SUCCEEDED ? 1 : 0;
        TreeMap<String, Rows> branchRows = rows.getOrDefault(ended.gid(), new TreeMap<>());
        ended.branches()
                .forEach(
                        branch -> {
                            Rows row = branchRows.getOrDefault(branch.id(), new Rows());
                            require(
                                    row.effect == expected
                                            || branch.id().equals(TransactionBranch.ENGINE_ID),
                                    "branch %s of %s, which %s, has %d effects",
                                    branch.id(),
                                    ended.gid(),
                                    ended.status(),
                                    row.effect);
                        });
    }
}
