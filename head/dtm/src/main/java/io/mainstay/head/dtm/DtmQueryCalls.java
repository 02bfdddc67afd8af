package io.mainstay.head.dtm;

import static io.vertx.core.http.HttpMethod.GET;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.common.Result;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Position;
import io.mainstay.transactions.api.InternalTransactions;
import io.mainstay.transactions.api.TransactionFilter;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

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
        find(request, gid, found -> respondWithOne(request, found));
    }

    private void find(
            DtmHttpExchange request, String gid, Consumer<Optional<GlobalTransaction>> onRead) {
        Consumer<Result<GlobalTransaction>> onOutcome =
                outcome -> {
                    if (outcome.isRejectedAs(Result.Kind.NOT_FOUND)) {
                        onRead.accept(Optional.empty());
                    } else {
                        request.onResult(
                                outcome,
                                transaction ->
                                        onRead.accept(
                                                Optional.of(transaction)
                                                        .filter(visibleTo(request.principal()))));
                    }
                };
        transactions.in(request.namespace()).read(gid, request.onLoop(onOutcome));
    }

    /// The runs of jobs and half messages need the same role here as on the admin API.
    private static Predicate<GlobalTransaction> visibleTo(Principal caller) {
        boolean seesAll =
                Authorizer.isAllowed(caller, Action.INSPECT, DtmRoute.transactionsOf(caller));
        return each -> seesAll || !InternalTransactions.isInternal(each);
    }

    private static void respondWithOne(DtmHttpExchange request, Optional<GlobalTransaction> found) {
        Map<String, Object> response = new LinkedHashMap<>();
        response.put(
                "transaction",
                found.map(each -> DtmTransactionJson.transaction(each, request.principal()))
                        .orElse(null));
        response.put(
                "branches",
                found.map(each -> DtmTransactionJson.branches(each, request.principal()))
                        .orElse(List.of()));
        request.respond(response);
    }

    private void all(DtmHttpExchange request) throws InvalidDtmRequestException {
        String gid = request.query("gid");
        int limit = (int) request.number("limit", 100, MAX_LIMIT);
        String status = request.query("status");
        String type = request.query("transType");
        long from = request.number("createTimeStart", 0, Long.MAX_VALUE);
        long to = request.number("createTimeEnd", Long.MAX_VALUE, Long.MAX_VALUE);
        if (!gid.isEmpty()) {
            find(request, gid, found -> respondWithPage(request, found.stream().toList(), false));
            return;
        }
        TransactionFilter filter = DtmNames.filter(status, type).createdBetween(from, to);
        request.whenRead(
                transactions
                        .in(request.namespace())
                        .list(
                                filter,
                                visibleTo(request.principal()),
                                position(request.query("position")),
                                limit),
                found ->
                        respondWithPage(request, found, !found.isEmpty() && found.size() == limit));
    }

    private static void respondWithPage(
            DtmHttpExchange request, List<GlobalTransaction> found, boolean hasMore) {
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
        TransactionFilter filter = TransactionFilter.ALL.withState(TransactionFilter.State.STALLED);
        if (timeoutSeconds >= 0) {
            filter = filter.dueAfter(clock.wallMs() + timeoutSeconds * 1_000);
        }
        GlobalTransactionCoordinator own = transactions.in(request.namespace());
        OperatorRequest retry =
                new OperatorRequest(
                        OperatorAction.RETRY, "", request.principal().displayName(), "");
        request.whenRead(
                own.list(filter, Position.START, limit + 1),
                stalled ->
                        request.whenRead(
                                operateOnAll(
                                        own,
                                        stalled.subList(0, Math.min(limit, stalled.size())),
                                        retry),
                                count ->
                                        request.respond(
                                                Map.of(
                                                        "succeed_count",
                                                        count,
                                                        "has_remaining",
                                                        stalled.size() > count))));
    }

    /// Returns the number of transactions that the request has reached.
    private static CompletableFuture<Integer> operateOnAll(
            GlobalTransactionCoordinator own, List<GlobalTransaction> all, OperatorRequest action) {
        CompletableFuture<Integer> count = CompletableFuture.completedFuture(0);
        for (GlobalTransaction each : all) {
            CompletableFuture<Result<GlobalTransaction>> result = new CompletableFuture<>();
            own.operate(each.gid(), action, result::complete);
            count =
                    count.thenCombine(
                            result,
                            (sum, outcome) ->
                                    outcome.isApplied()
                                                    || outcome.isRejectedAs(Result.Kind.NOT_FOUND)
                                                    || outcome.isRejectedAs(Result.Kind.CONFLICT)
                                            ? sum + 1
                                            : sum);
        }
        return count;
    }
}
