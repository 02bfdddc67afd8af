package io.mainstay.head.dtm;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Handles dtm workflows, whose steps the application executes itself. The application reports each
/// step's result and the final outcome, and receives its progress when it resumes.
///
/// A step is stored as a branch with the id `branch-operation`, such as `01-action`. Its result is
/// stored in base64.
final class DtmWorkflowHandler {

    /// The path suffix of the route that starts or resumes a workflow.
    static final String PREPARE_PATH = "/prepareWorkflow";

    private static final String SUCCEEDED = "succeed";
    private static final String FAILED = "failed";

    private final GlobalTransactionCoordinator transactions;

    DtmWorkflowHandler(GlobalTransactionCoordinator transactions) {
        this.transactions = transactions;
    }

    void prepare(DtmExchange exchange, TransactionDraft draft) throws InvalidDtmRequestException {
        if (draft.checkTarget().isEmpty()) {
            throw new InvalidDtmRequestException(
                    "query_prepared is missing: a workflow needs an address at which it can be resumed");
        }
        // Validate now: when the workflow is resumed, there is no client to report an error to.
        DtmJsonObject.parse("custom_data", draft.note()).string("name");
        transactions
                .in(exchange.namespace())
                .prepare(
                        draft,
                        exchange.onLoop(
                                outcome ->
                                        exchange.onResult(
                                                outcome,
                                                transaction ->
                                                        respondWithProgress(
                                                                exchange, transaction))));
    }

    private static void respondWithProgress(DtmExchange exchange, GlobalTransaction workflow) {
        List<Map<String, Object>> steps = new ArrayList<>();
        workflow.branches().forEach(step -> steps.add(row(workflow.gid(), step)));
        Map<String, Object> response = new LinkedHashMap<>();
        response.put("transaction", DtmTransactionJson.transaction(workflow, exchange.principal()));
        response.put("progresses", steps);
        exchange.respond(response);
    }

    /// Renders a step in dtm's format.
    static Map<String, Object> row(String gid, TransactionBranch step) {
        int dash = step.id().lastIndexOf('-');
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("gid", gid);
        fields.put("bin_data", step.payload());
        fields.put("branch_id", step.id().substring(0, Math.max(0, dash)));
        fields.put("op", step.id().substring(dash + 1));
        fields.put("status", DtmNames.of(step.forward()));
        return fields;
    }

    /// @param fields the branch registration request
    static TransactionBranch step(DtmJsonObject fields) throws InvalidDtmRequestException {
        String status = fields.string("status");
        boolean failed = status.equals(FAILED);
        if (!failed && !status.equals(SUCCEEDED)) {
            throw new InvalidDtmRequestException(
                    "status is '%s', allowed: succeed, failed".formatted(status));
        }
        BranchLeg.State state = failed ? BranchLeg.State.FAILED : BranchLeg.State.SUCCEEDED;
        return new TransactionBranch(
                fields.string("branch_id") + "-" + fields.string("op"),
                fields.has("bin_data")
                        ? fields.string("bin_data")
                        : DtmJsonObject.base64(fields.string("data")),
                List.of(),
                BranchLeg.to("").ended(state, 0, ""),
                BranchLeg.to(""));
    }

    /// @param fields the submit request
    void finish(DtmExchange exchange, DtmJsonObject fields) throws InvalidDtmRequestException {
        Map<String, String> extra = new TreeMap<>(fields.stringMap("req_extra"));
        String status = extra.getOrDefault("status", "");
        boolean failed = status.equals(FAILED);
        if (!failed && !status.equals(SUCCEEDED)) {
            throw new InvalidDtmRequestException(
                    "req_extra.status is '%s', allowed: succeed, failed".formatted(status));
        }
        transactions
                .in(exchange.namespace())
                .finish(
                        fields.string("gid"),
                        !failed,
                        extra.getOrDefault(failed ? "rollback_reason" : "result", ""),
                        exchange.onLoop(
                                outcome -> exchange.onResult(outcome, _ -> exchange.succeed())));
    }
}
