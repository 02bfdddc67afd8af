package io.mainstay.head.openwire;

import io.mainstay.common.Result;
import io.mainstay.head.openwire.OpenWireTransactions.OpenTransaction;
import io.mainstay.head.openwire.wire.OpenWireRequest;
import io.mainstay.head.openwire.wire.OpenWireRequest.Xa;
import io.mainstay.head.openwire.wire.OpenWireRequest.XaOperation;
import io.mainstay.messaging.api.XaBranch.State;
import io.mainstay.messaging.api.XaId;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientXaResource;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The XA commands of a connection. Those of one branch run in order, and delay no others.
/// Confined to the event loop.
///
/// After a failover, a client replays every branch whose commit or rollback got no response, and
/// ignores the responses to all but its last command. The replayed work is never stored.
final class OpenWireXaHandler {
    // The codes of the XA specification.
    private static final int XA_OK = 0;
    private static final int XA_RDONLY = 3;
    private static final int XA_HEURRB = 6;
    private static final int XA_HEURCOM = 7;
    private static final int XA_RBROLLBACK = 100;
    private static final int XAER_RMERR = -3;
    private static final int XAER_NOTA = -4;
    private static final int XAER_PROTO = -6;
    private static final int XAER_RMFAIL = -7;

    /// A branch that another connection completes is never removed, so the oldest are dropped.
    private static final int MAX_BRANCHES = 2_048;

    private static final int MAX_PENDING = 256;
    private static final int MAX_REASON_LENGTH = 1_000;

    private static final class Branch {
        final XaId xid;
        CompletableFuture<?> lastCommand = CompletableFuture.completedFuture(null);

        /// The sessions that have started and not ended.
        int sessions;

        boolean isStarted;
        boolean hasWork;
        boolean maybeReplayed;
        boolean hasFailedToPrepare;
        @Nullable String rollbackReason;

        Branch(XaId xid) {
            this.xid = xid;
        }

        boolean isEmpty() {
            return isStarted && !hasWork && rollbackReason == null;
        }
    }

    private final OpenWireContext context;
    private final OpenWireResponder responder;
    private final OpenWireTransactions transactions;
    private final LinkedHashMap<XaId, Branch> branches = new LinkedHashMap<>();
    private int pending;

    OpenWireXaHandler(OpenWireContext context, OpenWireTransactions transactions) {
        this.context = context;
        this.responder = context.responder();
        this.transactions = transactions;
    }

    void handle(OpenWireRequest request, Xa command) throws ClientException {
        ClientXaResource resource = context.client().xa();
        Branch branch = branchOf(command.xid());
        switch (command.operation()) {
            case START -> {
                start(branch);
                responder.succeed(request);
            }
            case END -> end(request, resource, branch);
            case PREPARE -> {
                endAll(resource, branch);
                runInOrder(branch, () -> prepare(request, resource, branch));
            }
            case COMMIT_ONE_PHASE, COMMIT_TWO_PHASE -> {
                boolean onePhase = command.operation() == XaOperation.COMMIT_ONE_PHASE;
                endAll(resource, branch);
                branches.remove(branch.xid);
                runInOrder(
                        branch,
                        () ->
                                resource.commit(branch.xid, onePhase)
                                        .thenAccept(
                                                result ->
                                                        onCommitted(
                                                                request, branch, onePhase,
                                                                result)));
            }
            case ROLLBACK -> rollback(request, resource, branch);
            case FORGET -> responder.succeed(request);
        }
    }

    void recover(OpenWireRequest request) throws ClientException {
        context.socket()
                .await(
                        context.client().xa().recover(),
                        result -> {
                            if (result instanceof Result.Applied(List<XaId> xids)) {
                                context.socket()
                                        .write(responder.frame().xidsResponse(request.id(), xids));
                            } else {
                                reject(request, result);
                            }
                        });
    }

    private Branch branchOf(XaId xid) {
        if (branches.size() >= MAX_BRANCHES && !branches.containsKey(xid)) {
            branches.values().stream()
                    .filter(old -> old.sessions == 0 && old.lastCommand.isDone())
                    .findFirst()
                    .ifPresentOrElse(
                            old -> branches.remove(old.xid),
                            () ->
                                    context.socket()
                                            .fail(
                                                    new ClientException(
                                                            Kind.LIMIT_REACHED,
                                                            "The connection has %d open XA branches"
                                                                    .formatted(MAX_BRANCHES))));
        }
        return branches.computeIfAbsent(xid, Branch::new);
    }

    private void start(Branch branch) {
        branch.isStarted = true;
        branch.sessions++;
        if (responder.isRestoringXa()) {
            branch.maybeReplayed = true;
            branch.rollbackReason = "its connection has failed over";
        }
        try {
            transactions.begin(OpenWireRequest.transactionOf(branch.xid));
        } catch (ClientException limit) {
            branch.rollbackReason = limit.getMessage();
        }
    }

    /// A failure is reported by the next command. After a failed `end`, the client would not
    /// redeliver the messages that it has received, and would ack them with its next branch.
    private void end(OpenWireRequest request, ClientXaResource resource, Branch branch) {
        if (!branch.isStarted) {
            branch.rollbackReason = "it has not been started";
        }
        if (branch.sessions > 1) {
            branch.sessions--;
        } else {
            storeWork(resource, branch);
        }
        runInOrder(
                branch,
                () -> {
                    responder.succeed(request);
                    return CompletableFuture.completedFuture(null);
                });
    }

    private void endAll(ClientXaResource resource, Branch branch) {
        if (branch.sessions > 0) {
            storeWork(resource, branch);
        }
    }

    private void storeWork(ClientXaResource resource, Branch branch) {
        long id = OpenWireRequest.transactionOf(branch.xid);
        OpenTransaction open = transactions.take(id);
        branch.sessions = 0;
        if (open != null && branch.rollbackReason == null) {
            branch.rollbackReason = open.rollbackReason();
        }
        if (open != null && branch.rollbackReason == null) {
            runInOrder(
                    branch,
                    () ->
                            resource.end(
                                            branch.xid,
                                            open.work(),
                                            settled -> open.onFinished(id, settled))
                                    .thenAccept(isStored -> branch.hasWork |= isStored)
                                    .exceptionallyCompose(
                                            failure -> {
                                                branch.rollbackReason =
                                                        ClientException.of(failure).getMessage();
                                                return fail(resource, branch);
                                            }));
            return;
        }
        if (open != null) {
            open.work().rollback();
            open.onFinished(id, false);
        }
        runInOrder(branch, () -> fail(resource, branch));
    }

    /// Unless the failure is recorded, the `end` must not succeed: another connection could commit
    /// the branch without this work.
    private static CompletableFuture<Void> fail(ClientXaResource resource, Branch branch) {
        return resource.fail(branch.xid)
                .thenCompose(
                        result ->
                                result.isApplied()
                                        ? CompletableFuture.completedFuture(null)
                                        : CompletableFuture.failedFuture(
                                                new ClientException(
                                                        result.isRetriable()
                                                                ? Kind.UNAVAILABLE
                                                                : Kind.INVALID,
                                                        result.message())));
    }

    private CompletableFuture<?> prepare(
            OpenWireRequest request, ClientXaResource resource, Branch branch) {
        CompletableFuture<Result<State>> prepared = resource.prepare(branch.xid);
        // The pause lets the rest of a replay arrive; see rollback().
        return (branch.maybeReplayed ? responder.pause().thenCompose(_ -> prepared) : prepared)
                .thenAccept(result -> onPrepared(request, branch, result));
    }

    private void onPrepared(OpenWireRequest request, Branch branch, Result<State> result) {
        if (result instanceof Result.Applied(State state) && state == State.ROLLED_BACK) {
            branch.hasFailedToPrepare = true;
            // Only after XAER_RMERR must the transaction manager send a rollback.
            reject(request, branch.maybeReplayed ? XAER_RMERR : XA_RBROLLBACK, rolledBack(branch));
        } else if (result.isApplied()) {
            context.socket().write(responder.frame().integerResponse(request.id(), XA_OK));
        } else if (result.isRejectedAs(Result.Kind.NOT_FOUND) && branch.isEmpty()) {
            branches.remove(branch.xid);
            context.socket().write(responder.frame().integerResponse(request.id(), XA_RDONLY));
        } else {
            reject(request, result);
        }
    }

    private void onCommitted(
            OpenWireRequest request, Branch branch, boolean onePhase, Result<State> result) {
        if (result instanceof Result.Applied(State state)) {
            switch (state) {
                case COMMITTED -> responder.succeed(request);
                case IDLE, PREPARED ->
                        reject(
                                request,
                                XAER_PROTO,
                                "XA branch %s is not prepared".formatted(branch.xid));
                case ROLLED_BACK, FAILED ->
                        reject(request, onePhase ? XA_RBROLLBACK : XA_HEURRB, rolledBack(branch));
            }
        } else if (result.isRejectedAs(Result.Kind.NOT_FOUND)
                && (branch.isEmpty() || (branch.maybeReplayed && !onePhase))) {
            // A prepared branch that is gone after a replay has committed on the earlier socket.
            responder.succeed(request);

        } else {
            reject(request, result);
        }
    }

    private void rollback(OpenWireRequest request, ClientXaResource resource, Branch branch) {
        if (branch.maybeReplayed && branch.hasFailedToPrepare) {
            // The client has waited for a response, which it does not during a replay.
            responder.onRestored();
        }
        transactions.rollback(OpenWireRequest.transactionOf(branch.xid));
        branches.remove(branch.xid);
        runInOrder(
                branch,
                () ->
                        resource.rollback(branch.xid)
                                .thenAccept(result -> onRolledBack(request, branch, result)));
    }

    private void onRolledBack(OpenWireRequest request, Branch branch, Result<State> result) {
        if (result instanceof Result.Applied(State state) && state == State.COMMITTED) {
            reject(request, XA_HEURCOM, "XA branch %s has committed".formatted(branch.xid));
        } else if (result.isApplied()
                || (result.isRejectedAs(Result.Kind.NOT_FOUND) && branch.isStarted)) {
            responder.succeed(request);
        } else {
            reject(request, result);
        }
    }

    /// A command that fails closes the socket, and the later ones do not run.
    private void runInOrder(Branch branch, Supplier<CompletableFuture<?>> command) {
        pending++;
        branch.lastCommand =
                branch.lastCommand
                        .thenCompose(_ -> command.get())
                        .whenComplete(
                                (_, failure) -> {
                                    pending--;
                                    if (failure != null) {
                                        context.socket().fail(ClientException.of(failure));
                                    }
                                });
        if (pending > MAX_PENDING) {
            context.socket().await(branch.lastCommand, _ -> {});
        }
    }

    private static String rolledBack(Branch branch) {
        return "XA branch %s was rolled back%s"
                .formatted(
                        branch.xid,
                        branch.rollbackReason == null ? "" : ": " + branch.rollbackReason);
    }

    /// After an error response to a commit or rollback, the client would ack its received messages
    /// again with the next branch. So a temporary failure closes the socket.
    private void reject(OpenWireRequest request, Result<?> failure) {
        if (failure.isRetriable()) {
            context.socket().fail(new ClientException(Kind.UNAVAILABLE, failure.message()));
            return;
        }
        reject(
                request,
                failure.isRejectedAs(Result.Kind.NOT_FOUND) ? XAER_NOTA : XAER_RMFAIL,
                failure.message());
    }

    /// The client parses the code from the end of the message.
    private void reject(OpenWireRequest request, int code, String reason) {
        context.socket().traffic().onError();
        context.socket()
                .write(
                        responder
                                .frame()
                                .exceptionResponse(
                                        request.id(),
                                        "javax.transaction.xa.XAException",
                                        reason.substring(
                                                        0,
                                                        Math.min(
                                                                reason.length(), MAX_REASON_LENGTH))
                                                + ". xaErrorCode:"
                                                + code));
    }
}
