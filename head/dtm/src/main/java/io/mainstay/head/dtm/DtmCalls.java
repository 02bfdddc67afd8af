package io.mainstay.head.dtm;

import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.POST;

import io.mainstay.access.api.Action;
import io.mainstay.common.Result;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.ReconciliationReport;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.api.TransactionLimits;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The routes of dtm's HTTP API that change transactions, plus ping, version and metrics.
/// [DtmQueryCalls] has the queries.
final class DtmCalls {

    private final GlobalTransactionCoordinator transactions;
    private final DtmTransactionHandler handler;
    private final String version;
    private final Supplier<String> metrics;

    DtmCalls(
            GlobalTransactionCoordinator transactions,
            DtmTransactionHandler handler,
            String version,
            Supplier<String> metrics) {
        this.transactions = transactions;
        this.handler = handler;
        this.version = version;
        this.metrics = metrics;
    }

    List<DtmRoute> routes() {
        return List.of(
                new DtmRoute(
                        GET, "/api/ping", null, request -> request.respond(Map.of("msg", "pong"))),
                new DtmRoute(GET, "/api/metrics", Action.MONITOR, this::metrics),
                new DtmRoute(
                        GET,
                        "/api/dtmsvr/version",
                        null,
                        request -> request.respond(Map.of("version", version))),
                new DtmRoute(GET, "/api/dtmsvr/newGid", Action.WRITE, handler::newGid),
                new DtmRoute(
                        POST, "/api/dtmsvr/prepare", Action.WRITE, withJsonBody(handler::prepare)),
                new DtmRoute(
                        POST, "/api/dtmsvr/submit", Action.WRITE, withJsonBody(handler::submit)),
                new DtmRoute(POST, "/api/dtmsvr/abort", Action.WRITE, withJsonBody(handler::abort)),
                new DtmRoute(
                        POST,
                        "/api/dtmsvr/registerBranch",
                        Action.WRITE,
                        withJsonBody(handler::register)),
                new DtmRoute(
                        POST,
                        "/api/dtmsvr/registerXaBranch",
                        Action.WRITE,
                        withJsonBody(handler::register)),
                new DtmRoute(
                        POST,
                        "/api/dtmsvr/registerTccBranch",
                        Action.WRITE,
                        withJsonBody(handler::register)),
                new DtmRoute(
                        POST,
                        "/api/dtmsvr" + DtmWorkflowHandler.PREPARE_PATH,
                        Action.WRITE,
                        withJsonBody(handler::prepareWorkflow)),
                new DtmRoute(POST, "/api/dtmsvr/report", Action.WRITE, this::report),
                new DtmRoute(POST, "/api/dtmsvr/forceStop", Action.OPERATE, this::stop),
                new DtmRoute(POST, "/api/dtmsvr/resetNextCronTime", Action.OPERATE, this::retry));
    }

    private static DtmRoute.Call withJsonBody(DtmTransactionHandler.Operation call) {
        return request -> request.body(body -> call.run(request, body));
    }

    private void metrics(DtmHttpExchange request) {
        request.http()
                .response()
                .putHeader("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
                .end(metrics.get());
    }

    /// An extension to dtm's API: a service reports the calls that it executed, and receives the
    /// discrepancies with the log.
    private void report(DtmHttpExchange request) {
        request.body(
                body -> {
                    DtmJsonObject fields = DtmJsonObject.parse("The request body", body);
                    String service = fields.string("service");
                    if (!service.matches("(lb|http|https)://[^/\\s]{1,250}/?")) {
                        throw new InvalidDtmRequestException(
                                "service is '%s'; it must be the prefix of the service's branch addresses, such as lb://stock or http://host:8080"
                                        .formatted(service));
                    }
                    List<ReconciliationReport.Row> rows = new ArrayList<>();
                    for (String row : fields.strings("rows")) {
                        String[] parts = row.split(" ");
                        if (parts.length != 3 || rows.size() == ReconciliationReport.MAX_ROWS) {
                            throw new InvalidDtmRequestException(
                                    "rows must be a list of at most %d strings in the format 'gid branch op'"
                                            .formatted(ReconciliationReport.MAX_ROWS));
                        }
                        rows.add(new ReconciliationReport.Row(parts[0], parts[1], parts[2]));
                    }
                    ReconciliationReport report =
                            new ReconciliationReport(
                                    service,
                                    fields.number("last_ms", TransactionLimits.MAX_DURATION_MS),
                                    fields.number("age_ms", TransactionLimits.MAX_DURATION_MS),
                                    rows);
                    request.whenRead(
                            transactions.in(request.namespace()).reconcile(report),
                            found ->
                                    request.respond(
                                            Map.of(
                                                    "found",
                                                    found.stream()
                                                            .map(DtmCalls::fields)
                                                            .toList())));
                });
    }

    private static Map<String, Object> fields(TransactionDiscrepancy found) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("gid", found.gid());
        fields.put("branch", found.branch());
        fields.put("what", found.description());
        return fields;
    }

    private void stop(DtmHttpExchange request) {
        operate(request, OperatorAction.STOP);
    }

    private void retry(DtmHttpExchange request) {
        operate(request, OperatorAction.RETRY);
    }

    private void operate(DtmHttpExchange request, OperatorAction action) {
        request.body(
                body -> {
                    DtmJsonObject fields = DtmJsonObject.parse("The request body", body);
                    OperatorRequest operatorRequest =
                            new OperatorRequest(
                                    action,
                                    "",
                                    request.principal().displayName(),
                                    fields.string("rollback_reason"));
                    transactions
                            .in(request.namespace())
                            .operate(
                                    fields.string("gid"),
                                    operatorRequest,
                                    request.onLoop(outcome -> onOperated(request, outcome)));
                });
    }

    private static void onOperated(DtmHttpExchange request, Result<GlobalTransaction> outcome) {
        request.onResult(outcome, _ -> request.succeed());
    }
}
