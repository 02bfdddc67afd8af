package io.mainstay.head.seata;

import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.ClientRelay;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionKind;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Sends branch commits and rollbacks to an application that has registered the branch's resource.
record SeataBranchCaller(
        GlobalTransactionCoordinator transactions,
        ResourceManagerLocator locator,
        SagaRecovery sagas,
        UnknownXaBranchTracker unknown)
        implements BranchCaller {

    /// The stored payload of an XA branch that its application rolled back, or that was read-only.
    /// XA branches have no payload otherwise.
    static final String ENDED_IN_PHASE_ONE = "ended in phase one";

    /// The default of Seata's `server.xaerNotaRetryTimeout`.
    private static final long UNKNOWN_XA_BRANCH_WAIT_MS = 60_000;

    /// The last attempt comes seven seconds after the first.
    private static final int UNREPORTED_ROLLBACK_ATTEMPTS = 8;

    @Override
    public Optional<String> validateTarget(String target) {
        try {
            if (!target.equals(TransactionKind.SEATA)) {
                SeataBranchTarget.of(target);
            }
            return Optional.empty();
        } catch (IllegalArgumentException invalid) {
            return Optional.of(String.valueOf(invalid.getMessage()));
        }
    }

    @Override
    public void call(BranchCall call, Consumer<CallResult> done) {
        SeataBranchTarget target = SeataBranchTarget.of(call.target());
        boolean isEngine = call.branch().equals(TransactionBranch.ENGINE_ID);
        if (isEngine && sagas.hasNothingToCompensate(call)) {
            done.accept(CallResult.SUCCESS);
            return;
        }
        String data = isEngine ? sagas.applicationData(call) : call.payload();
        locator.find(call, target, found -> callAny(found, call, target, data, done));
    }

    private void callAny(
            List<ResourceManager> found,
            BranchCall call,
            SeataBranchTarget target,
            String data,
            Consumer<CallResult> done) {
        if (target.type() == SeataBranchType.XA && call.payload().equals(ENDED_IN_PHASE_ONE)) {
            // Never committed, because it was reported as failed. One rollback covers a prepare
            // whose response was lost; usually the database knows no such branch.
            if (found.isEmpty()) {
                done.accept(CallResult.SUCCESS);
            } else {
                ClientRelay.Request rollback = request(BranchOperation.ROLLBACK, call, target, "");
                found.getFirst().sendBranchRequest(rollback, _ -> done.accept(CallResult.SUCCESS));
            }
            return;
        }
        if (found.isEmpty()) {
            done.accept(
                    CallResult.unknown(
                            target.isRemoteAction()
                                    ? "no connected application has registered resource "
                                            + target.resource()
                                    : "no connected instance of application %s has registered resource %s"
                                            .formatted(target.application(), target.resource())));
            return;
        }

        send(
                found,
                request(call.op(), call, target, data),
                response -> {
                    CallResult result =
                            response.isUnknownXaBranch()
                                            && hasWaitedForXaBranch(call, target, found)
                                    ? CallResult.SUCCESS
                                    : response.result(target.type(), call.op());
                    if (call.branch().equals(TransactionBranch.ENGINE_ID)) {
                        sagas.onResponse(call, response, () -> done.accept(result));
                    } else {
                        done.accept(result);
                    }
                });
    }

    private static ClientRelay.Request request(
            BranchOperation op, BranchCall call, SeataBranchTarget target, String data) {
        byte[] body =
                new SeataFields.Writer(
                                op == BranchOperation.COMMIT
                                        ? SeataMessageType.BRANCH_COMMIT
                                        : SeataMessageType.BRANCH_ROLLBACK)
                        .string(call.gid())
                        .number(Long.parseLong(call.branch()), Long.BYTES)
                        .number(target.type().number(), 1)
                        .string(target.resource())
                        .longString(data)
                        .toByteArray();
        return new ClientRelay.Request(
                new ClientRelay.Resource(call.namespace(), target.resource()),
                call.gid() + " " + call.branch() + " " + call.op(),
                call.attempt(),
                call.requestMs(),
                body);
    }

    /// Whether an XA branch that no connected instance knows counts as ended.
    ///
    /// An instance that is not connected to any node may still hold the prepared branch. The
    /// deadline is Seata's, extended after an outage so that this instance can reconnect.
    private boolean hasWaitedForXaBranch(
            BranchCall call, SeataBranchTarget target, List<ResourceManager> asked) {
        if (call.op() == BranchOperation.ROLLBACK && target.client().isEmpty()) {
            // A branch from below format level 5 has no record that it failed in phase one, which
            // is the usual cause. The earlier branches keep their rows locked during this wait.
            return call.attempt() >= UNREPORTED_ROLLBACK_ATTEMPTS;
        }
        // Ending a commit early would lose it, so every long gap restarts its wait.
        List<ResourceManager> connections =
                call.op() == BranchOperation.ROLLBACK ? asked : List.of();
        return unknown.recordUnknown(call.gid(), call.branch(), connections)
                && transactions
                        .findLocal(call.gid())
                        .filter(SeataBranchCaller::isPastXaDeadline)
                        .isPresent();
    }

    private static boolean isPastXaDeadline(GlobalTransaction transaction) {
        long timeoutMs = transaction.policy().timeoutMs();
        return transaction.changedMs() - transaction.createdMs()
                > timeoutMs + Math.max(UNKNOWN_XA_BRANCH_WAIT_MS, timeoutMs);
    }

    /// Sends the request to the first instance, and to the next one for as long as the XA branch is
    /// unknown. MySQL and MariaDB show a prepared branch only to the connection that still holds
    /// it.
    private static void send(
            List<ResourceManager> instances,
            ClientRelay.Request request,
            Consumer<SeataBranchResponse> done) {
        instances
                .getFirst()
                .sendBranchRequest(
                        request,
                        response -> {
                            if (response.isUnknownXaBranch() && instances.size() > 1) {
                                send(instances.subList(1, instances.size()), request, done);
                            } else {
                                done.accept(response);
                            }
                        });
    }
}
