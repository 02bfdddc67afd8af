package io.mainstay.head.dtm;

import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Handles transaction requests for all of dtm's protocols. Each request arrives as the JSON of
/// dtm's HTTP API.
final class DtmTransactionHandler {

    /// A client that waits for the result gets a response after this time at the latest.
    private static final Duration MAX_WAIT = Duration.ofSeconds(35);

    /// The handler of one operation.
    interface Operation {
        void run(DtmExchange exchange, byte[] json) throws InvalidDtmRequestException;
    }

    private final GlobalTransactionCoordinator transactions;
    private final QueueBranchAuthorizer authorizer;
    private final DtmWorkflowHandler workflows;

    DtmTransactionHandler(
            GlobalTransactionCoordinator transactions, QueueBranchAuthorizer authorizer) {
        this.transactions = transactions;
        this.authorizer = authorizer;
        this.workflows = new DtmWorkflowHandler(transactions);
    }

    /// Returns the operations by name. The names are the same in all protocols.
    Map<String, Operation> operations() {
        return Map.of(
                "newGid", (exchange, _) -> newGid(exchange),
                "prepare", this::prepare,
                "submit", this::submit,
                "abort", this::abort,
                "registerBranch", this::register,
                "prepareWorkflow", this::prepareWorkflow);
    }

    void newGid(DtmExchange exchange) {
        exchange.respond(
                Map.of(
                        "gid",
                        transactions.in(exchange.namespace()).newGid(),
                        DtmExchange.RESULT,
                        "SUCCESS"));
    }

    private DtmTransactionRequest read(DtmExchange exchange, byte[] json)
            throws InvalidDtmRequestException {
        return read(exchange, DtmJsonObject.parse("The request body", json));
    }

    private DtmTransactionRequest read(DtmExchange exchange, DtmJsonObject fields)
            throws InvalidDtmRequestException {
        DtmTransactionRequest request =
                DtmTransactionRequest.read(
                        fields,
                        transactions.defaultPolicy(),
                        exchange.principal().name(),
                        exchange.protocol());
        authorizer.check(
                exchange.principal(), request.draft().checkTarget(), request.draft().branches());
        return request;
    }

    void prepare(DtmExchange exchange, byte[] json) throws InvalidDtmRequestException {
        DtmTransactionRequest request = read(exchange, json);
        TransactionMode mode = request.draft().mode();
        if (mode == TransactionMode.SAGA) {
            throw new InvalidDtmRequestException("A saga cannot be prepared; submit it directly");
        }
        if (mode == TransactionMode.MESSAGE && request.draft().checkTarget().isEmpty()) {
            throw new InvalidDtmRequestException(
                    "query_prepared is missing: a prepared message needs an address for the check call");
        }
        if (mode == TransactionMode.WORKFLOW) {
            workflows.prepare(exchange, request.draft());
            return;
        }
        transactions
                .in(exchange.namespace())
                .prepare(
                        request.draft(),
                        exchange.onLoop(
                                outcome -> exchange.onResult(outcome, _ -> exchange.succeed())));
    }

    void prepareWorkflow(DtmExchange exchange, byte[] json) throws InvalidDtmRequestException {
        DtmTransactionRequest request = read(exchange, json);
        if (request.draft().mode() != TransactionMode.WORKFLOW) {
            throw new InvalidDtmRequestException("trans_type must be 'workflow'");
        }
        workflows.prepare(exchange, request.draft());
    }

    void submit(DtmExchange exchange, byte[] json) throws InvalidDtmRequestException {
        DtmJsonObject fields = DtmJsonObject.parse("The request body", json);
        if (DtmNames.mode(fields.string("trans_type")) == TransactionMode.WORKFLOW) {
            workflows.finish(exchange, fields);
            return;
        }
        DtmTransactionRequest request = read(exchange, fields);
        transactions
                .in(exchange.namespace())
                .submit(
                        request.draft(),
                        request.options(),
                        exchange.onLoop(
                                outcome ->
                                        exchange.onResult(
                                                outcome,
                                                transaction ->
                                                        onSubmitted(
                                                                exchange, request, transaction))));
    }

    private void onSubmitted(
            DtmExchange exchange, DtmTransactionRequest request, GlobalTransaction submitted) {
        if (!submitted.mode().hasRegisteredBranches()) {
            submitted.branches().forEach(branch -> BranchFlowRecorder.record(exchange, branch));
        }
        if (request.waitsForResult()) {
            transactions
                    .in(exchange.namespace())
                    .await(
                            submitted,
                            MAX_WAIT,
                            exchange.onLoop(current -> respondWithResult(exchange, current)));
        } else {
            exchange.succeed();
        }
    }

    private static void respondWithResult(DtmExchange exchange, GlobalTransaction current) {
        if (current.status() == TransactionStatus.SUCCEEDED) {
            exchange.succeed();
        } else if (current.status() == TransactionStatus.FAILED) {
            exchange.fail(current.reason());
        } else {
            exchange.ongoing("The transaction is still in progress: " + current.problem());
        }
    }

    void abort(DtmExchange exchange, byte[] json) throws InvalidDtmRequestException {
        DtmJsonObject fields = DtmJsonObject.parse("The request body", json);
        String gid = fields.string("gid");
        boolean waitsForResult = fields.flag("wait_result");
        transactions
                .in(exchange.namespace())
                .abort(
                        gid,
                        fields.string("rollback_reason"),
                        exchange.onLoop(
                                outcome ->
                                        exchange.onResult(
                                                outcome,
                                                transaction -> {
                                                    if (waitsForResult) {
                                                        awaitRollback(exchange, transaction);
                                                    } else {
                                                        exchange.succeed();
                                                    }
                                                })));
    }

    private void awaitRollback(DtmExchange exchange, GlobalTransaction aborted) {
        transactions
                .in(exchange.namespace())
                .await(
                        aborted,
                        MAX_WAIT,
                        exchange.onLoop(
                                current -> {
                                    if (current.hasEnded()) {
                                        exchange.succeed();
                                    } else {
                                        exchange.ongoing(
                                                "The transaction is still in progress: "
                                                        + current.problem());
                                    }
                                }));
    }

    void register(DtmExchange exchange, byte[] json) throws InvalidDtmRequestException {
        DtmJsonObject fields = DtmJsonObject.parse("The request body", json);
        String type = fields.string("trans_type");
        TransactionMode mode = DtmNames.mode(type);
        if (mode == null || !mode.hasRegisteredBranches()) {
            throw new InvalidDtmRequestException(
                    "trans_type is '%s'; branches can be registered only for tcc, xa and workflow"
                            .formatted(type));
        }
        TransactionBranch branch =
                mode == TransactionMode.WORKFLOW
                        ? DtmWorkflowHandler.step(fields)
                        : DtmTransactionRequest.branch(fields, mode, exchange.protocol());
        authorizer.check(exchange.principal(), "", List.of(branch));
        transactions
                .in(exchange.namespace())
                .register(
                        fields.string("gid"),
                        branch,
                        exchange.onLoop(
                                outcome ->
                                        exchange.onResult(
                                                outcome, _ -> onRegistered(exchange, branch))));
    }

    private static void onRegistered(DtmExchange exchange, TransactionBranch branch) {
        exchange.succeed();
        BranchFlowRecorder.record(exchange, branch);
    }
}
