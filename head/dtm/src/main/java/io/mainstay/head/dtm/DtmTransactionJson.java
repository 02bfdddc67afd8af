package io.mainstay.head.dtm;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.SecretRedactor;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Renders transactions in dtm's JSON format. Empty fields are omitted.
final class DtmTransactionJson {

    private DtmTransactionJson() {}

    static Map<String, Object> transaction(GlobalTransaction transaction, Principal caller) {
        SecretRedactor redactor = SecretRedactor.of(caller);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", transaction.number());
        fields.put("create_time", time(transaction.createdMs()));
        fields.put("update_time", time(transaction.changedMs()));
        fields.put("gid", transaction.gid());
        fields.put("trans_type", DtmNames.of(transaction.mode()));
        fields.put("status", DtmNames.of(transaction.status()));
        putIfNotEmpty(
                fields,
                "query_prepared",
                redactor.url(BranchProtocol.toClientAddress(transaction.check().target())));
        fields.put("protocol", protocol(transaction).dtmName());
        if (transaction.status() == TransactionStatus.SUCCEEDED) {
            fields.put("finish_time", time(transaction.changedMs()));
        }
        if (transaction.status() == TransactionStatus.FAILED) {
            fields.put("rollback_time", time(transaction.changedMs()));
        }
        if (transaction.status() == TransactionStatus.SUCCEEDED) {
            putIfNotEmpty(fields, "result", redactor.value(transaction.reason()));
        } else {
            putIfNotEmpty(
                    fields,
                    "rollback_reason",
                    transaction.hasGeneratedReason()
                            ? redactor.error(transaction.reason())
                            : redactor.value(transaction.reason()));
        }
        putIfNotEmpty(fields, "custom_data", transaction.maskedNote(redactor::value));
        if (transaction.dueMs() != Long.MAX_VALUE) {
            fields.put("next_cron_time", time(transaction.dueMs()));
        }
        fields.put("timeout_to_fail", transaction.policy().timeoutMs() / 1_000);
        fields.put("request_timeout", transaction.policy().requestMs() / 1_000);
        fields.put("retry_interval", transaction.policy().retryMs() / 1_000);
        if (!transaction.policy().headers().isEmpty()) {
            Map<String, String> headers = new TreeMap<>(transaction.policy().headers());
            headers.replaceAll((_, value) -> redactor.value(value));
            fields.put("branch_headers", headers);
        }
        return fields;
    }

    /// Returns the protocol of the first address that specifies one.
    private static BranchProtocol protocol(GlobalTransaction transaction) {
        return Stream.concat(
                        Stream.of(transaction.check()),
                        transaction.branches().stream()
                                .flatMap(each -> Stream.of(each.forward(), each.backward())))
                .map(leg -> BranchProtocol.ofAddress(leg.target()))
                .filter(each -> each != BranchProtocol.HTTP)
                .findFirst()
                .orElse(BranchProtocol.HTTP);
    }

    /// Returns two rows per branch, or one for a message or a workflow.
    static List<Map<String, Object>> branches(GlobalTransaction transaction, Principal caller) {
        SecretRedactor redactor = SecretRedactor.of(caller);
        TransactionMode mode = transaction.mode();
        List<Map<String, Object>> all = new ArrayList<>();
        for (TransactionBranch branch : transaction.branches()) {
            List<Map<String, Object>> rows = new ArrayList<>();
            if (mode == TransactionMode.WORKFLOW) {
                rows.add(DtmWorkflowHandler.row(transaction.gid(), branch));
            } else {
                if (mode != TransactionMode.MESSAGE) {
                    rows.add(row(transaction, branch, branch.backward(), mode.backward()));
                }
                rows.add(row(transaction, branch, branch.forward(), mode.forward()));
            }
            for (Map<String, Object> row : rows) {
                row.computeIfPresent("url", (_, url) -> redactor.url(url.toString()));
                if (!redactor.showsPayload(branch.forward().target())) {
                    // Clients decode the payload as Base64, so it cannot be masked.
                    row.remove("bin_data");
                }
            }
            all.addAll(rows);
        }
        return all;
    }

    private static Map<String, Object> row(
            GlobalTransaction transaction,
            TransactionBranch branch,
            BranchLeg leg,
            BranchOperation op) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("create_time", time(transaction.createdMs()));
        fields.put("gid", transaction.gid());
        putIfNotEmpty(fields, "url", BranchProtocol.toClientAddress(leg.target()));
        boolean isBase64 =
                BranchProtocol.ofAddress(branch.forward().target()) == BranchProtocol.GRPC;
        putIfNotEmpty(
                fields,
                "bin_data",
                isBase64 ? branch.payload() : DtmJsonObject.base64(branch.payload()));
        fields.put("branch_id", branch.id());
        fields.put("op", DtmNames.of(op));
        fields.put("status", DtmNames.of(leg));
        if (leg.isDone()) {
            fields.put("finish_time", time(leg.atMs()));
        }
        return fields;
    }

    private static String time(long ms) {
        return Instant.ofEpochMilli(ms).toString();
    }

    private static void putIfNotEmpty(Map<String, Object> fields, String name, String value) {
        if (!value.isEmpty()) {
            fields.put(name, value);
        }
    }
}
