package io.mainstay.head.dtm;

import static io.vertx.core.http.HttpMethod.GET;

import io.mainstay.access.api.Action;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Position;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The routes that operators and dtm's admin page use to query transactions.
final class DtmQueryCalls {

    private static final int MAX_LIMIT = 1_000;

    private final GlobalTransactionCoordinator transactions;
    private final Clock clock;

    DtmQueryCalls(GlobalTransactionCoordinator transactions, Clock clock) {
        this.clock = clock;
        this.transactions = transactions;
    }

    List<DtmRoute> routes() {
        return List.of(
                new DtmRoute(GET, "/api/dtmsvr/query", Action.READ, this::query),
                new DtmRoute(GET, "/api/dtmsvr/all", Action.READ, this::all),
                new DtmRoute(GET, "/api/dtmsvr/resetCronTime", Action.OPERATE, this::retryAll));
    }

    private void query(DtmHttpExchange request) throws InvalidDtmRequestException {
        String gid = request.query("gid");
        if (gid.isEmpty()) {
            throw new InvalidDtmRequestException("no gid specified");
        }
        Optional<GlobalTransaction> found = transactions.in(request.namespace()).find(gid);
        Map<String, Object> response = new LinkedHashMap<>();
        response.put(
                "transaction",
                found.map(each -> DtmTransactionJson.transaction(each, request.principal()))
                        .orElse(null));
        response.put("branches", found.map(DtmTransactionJson::branches).orElse(List.of()));
        request.respond(response);
    }

    private void all(DtmHttpExchange request) throws InvalidDtmRequestException {
        String gid = request.query("gid");
        int limit = (int) request.number("limit", 100, MAX_LIMIT);
        String status = request.query("status");
        String type = request.query("transType");
        long from = request.number("createTimeStart", 0, Long.MAX_VALUE);
        long to = request.number("createTimeEnd", Long.MAX_VALUE, Long.MAX_VALUE);
        List<GlobalTransaction> found =
                gid.isEmpty()
                        ? transactions
                                .in(request.namespace())
                                .list(
                                        each ->
                                                DtmNames.matchesFilter(each, status, type)
                                                        && each.createdMs() >= from
                                                        && each.createdMs() <= to,
                                        position(request.query("position")),
                                        limit)
                        : transactions.in(request.namespace()).find(gid).stream().toList();
        boolean hasMore = gid.isEmpty() && !found.isEmpty() && found.size() == limit;
        Map<String, Object> response = new LinkedHashMap<>();
        response.put(
                "transactions",
                found.stream()
                        .map(each -> DtmTransactionJson.transaction(each, request.principal()))
                        .toList());
        response.put(
                "next_position",
                hasMore ? found.getLast().createdMs() + "-" + found.getLast().gid() : "");
        request.respond(response);
    }

    private static Position position(String text) throws InvalidDtmRequestException {
        if (text.isEmpty()) {
            return Position.START;
        }
        int dash = text.indexOf('-');
        try {
            return new Position(
                    Long.parseLong(text.substring(0, Math.max(0, dash))), text.substring(dash + 1));
        } catch (NumberFormatException malformed) {
            throw new InvalidDtmRequestException(
                    "Invalid position: use next_position from an earlier response");
        }
    }

    /// Retries stalled calls at once, after an outage of services. With `timeout`, only the
    /// transactions whose next retry is more than that many seconds away.
    private void retryAll(DtmHttpExchange request) throws InvalidDtmRequestException {
        int limit = (int) request.number("limit", 100, MAX_LIMIT);
        long timeoutSeconds = request.number("timeout", -1, Integer.MAX_VALUE);
        long afterMs =
                timeoutSeconds < 0 ? Long.MIN_VALUE : clock.wallMs() + timeoutSeconds * 1_000;
        List<GlobalTransaction> stalled =
                transactions
                        .in(request.namespace())
                        .list(
                                each -> each.isStalled() && each.dueMs() > afterMs,
                                Position.START,
                                limit + 1);
        OperatorRequest retry =
                new OperatorRequest(
                        OperatorAction.RETRY, "", request.principal().displayName(), "");
        int count = Math.min(limit, stalled.size());
        for (GlobalTransaction each : stalled.subList(0, count)) {
            transactions.in(request.namespace()).operate(each.gid(), retry, _ -> {});
        }
        request.respond(Map.of("succeed_count", count, "has_remaining", stalled.size() > limit));
    }
}
