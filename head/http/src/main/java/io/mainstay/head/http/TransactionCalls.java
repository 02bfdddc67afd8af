package io.mainstay.head.http;

import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.api.TransactionKind;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Position;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// `/api/v1/transactions`: transactions across services, seen and mended by people.
final class TransactionCalls {

    private static final int USUAL_LIMIT = 100;
    private static final int MOST_LIMIT = 1_000;
    private static final int MAX_BODY_BYTES = 16 << 10;
    private static final int MAX_REASON = 500;

    private final @Nullable GlobalTransactionCoordinator transactions;

    TransactionCalls(@Nullable GlobalTransactionCoordinator transactions) {
        this.transactions = transactions;
    }

    private interface Served {
        void run(GlobalTransactionCoordinator transactions, AdminRequest request) throws BadRequestException;
    }

    List<Route> routes() {
        return List.of(
                route(
                        HttpMethod.GET,
                        "/api/v1/transaction-differences",
                        "",
                        Right.READ,
                        TransactionCalls::differences),
                route(HttpMethod.GET, "", Right.READ, this::list),
                route(HttpMethod.GET, "/{gid}", Right.READ, this::show),
                operation(OperatorAction.RETRY),
                operation(OperatorAction.COMPENSATE),
                operation(OperatorAction.SKIP),
                operation(OperatorAction.STOP));
    }

    private Route operation(OperatorAction what) {
        return route(
                HttpMethod.POST,
                "/{gid}/" + TransactionJson.word(what),
                Right.CHANGE,
                (served, request) -> operate(served, request, what));
    }

    private Route route(HttpMethod method, String below, Right right, Served call) {
        return route(method, "/api/v1/transactions", below, right, call);
    }

    private Route route(HttpMethod method, String path, String below, Right right, Served call) {
        return new Route(
                method,
                path + below,
                right,
                request -> {
                    if (transactions == null) {
                        request.error(503, "transactions", "this node serves no transactions", "");
                    } else {
                        call.run(transactions, request);
                    }
                });
    }

    private void list(GlobalTransactionCoordinator served, AdminRequest request) throws BadRequestException {
        Predicate<GlobalTransaction> wanted = any -> true;
        TransactionStatus status = one(request, "status", TransactionStatus.values());
        if (status != null) {
            wanted = wanted.and(each -> each.status() == status);
        }
        TransactionKind mode = one(request, "mode", TransactionKind.values());
        if (mode != null) {
            wanted = wanted.and(each -> TransactionKind.of(each) == mode);
        }
        String search = request.query("search", "");
        if (!search.isEmpty()) {
            wanted = wanted.and(each -> mentions(each, search));
        }
        State state = one(request, "state", State.values());
        if (state != null) {
            wanted = wanted.and(state.test);
        }
        int limit = request.query("limit", USUAL_LIMIT, MOST_LIMIT);
        List<GlobalTransaction> found =
                served.list(wanted, position(request.query("after", "")), limit);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("items", found.stream().map(TransactionJson::row).toList());
        if (found.size() == limit) {
            fields.put("next", found.getLast().createdMs() + "-" + found.getLast().gid());
        }
        request.answer(200, fields);
    }

    private static void differences(GlobalTransactionCoordinator served, AdminRequest request) {
        request.answer(
                200,
                Map.of(
                        "items",
                        served.discrepancies().stream()
                                .map(
                                        each ->
                                                Map.of(
                                                        "service", each.service(),
                                                        "gid", each.gid(),
                                                        "branch", each.branch(),
                                                        "what", each.description()))
                                .toList()));
    }

    /// What people look for, beside a status.
    private enum State {
        OPEN(each -> !each.hasEnded()),
        HELD_UP(GlobalTransaction::isStalled),
        PARKED(GlobalTransaction::isParked);

        private final Predicate<GlobalTransaction> test;

        State(Predicate<GlobalTransaction> test) {
            this.test = test;
        }
    }

    private static boolean mentions(GlobalTransaction each, String text) {
        return each.gid().contains(text)
                || each.note().contains(text)
                || each.branches().stream()
                        .anyMatch(
                                branch ->
                                        branch.forward().target().contains(text)
                                                || branch.backward().target().contains(text));
    }

    /// `null` if the query does not say.
    private static <E extends Enum<E>> @Nullable E one(
            AdminRequest request, String name, E[] values) throws BadRequestException {
        String text = request.query(name, "");
        if (text.isEmpty()) {
            return null;
        }
        for (E value : values) {
            if (TransactionJson.word(value).equals(text)) {
                return value;
            }
        }
        throw new BadRequestException(
                name,
                name + " is '" + text + "'",
                Arrays.stream(values).map(TransactionJson::word).collect(Collectors.joining(", ")));
    }

    private static Position position(String text) throws BadRequestException {
        if (text.isEmpty()) {
            return Position.START;
        }
        int dash = text.indexOf('-');
        try {
            return new Position(
                    Long.parseLong(text.substring(0, Math.max(0, dash))), text.substring(dash + 1));
        } catch (NumberFormatException notOurs) {
            throw new BadRequestException(
                    "after", "after is '" + text + "'", "next of an earlier answer");
        }
    }

    private void show(GlobalTransactionCoordinator served, AdminRequest request) {
        Optional<GlobalTransaction> found = served.find(request.name(0));
        if (found.isEmpty()) {
            none(request);
        } else {
            request.answer(200, TransactionJson.whole(found.get()));
        }
    }

    private static void none(AdminRequest request) {
        request.error(
                404,
                "not-found",
                "there is no transaction " + request.name(0) + ", or it was forgotten",
                "");
    }

    private void operate(GlobalTransactionCoordinator served, AdminRequest request, OperatorAction what) {
        request.body(
                MAX_BODY_BYTES,
                body -> {
                    String reason =
                            what == OperatorAction.RETRY
                                    ? body.text("reason", "")
                                    : body.neededText("reason");
                    String branch = what == OperatorAction.SKIP ? body.neededText("branch") : "";
                    body.noOthers();
                    if (reason.length() > MAX_REASON) {
                        throw new BadRequestException(
                                "reason",
                                "reason has " + reason.length() + " characters",
                                "at most " + MAX_REASON);
                    }
                    String user = request.principal().shown();
                    served.operate(
                            request.name(0),
                            new OperatorRequest(what, branch, user, reason),
                            request.onLoop(
                                    outcome -> {
                                        Audit.note(
                                                request.principal(),
                                                TransactionJson.word(what)
                                                        + " of transaction "
                                                        + request.name(0),
                                                outcome.getClass().getSimpleName());
                                        answer(request, outcome);
                                    }));
                });
    }

    private static void answer(AdminRequest request, TransactionOutcome outcome) {
        switch (outcome) {
            case TransactionOutcome.Done(var now) ->
                    request.answer(200, TransactionJson.whole(now));
            case TransactionOutcome.NotFound() -> none(request);
            case TransactionOutcome.Conflict(var _, String why) ->
                    request.error(409, "status", why, "");
            case TransactionOutcome.Rejected(var reason, String why) ->
                    request.error(
                            reason == TransactionOutcome.Reason.INVALID ? 400 : 503,
                            "refused",
                            why,
                            "");
            case TransactionOutcome.Unknown(String why) -> request.error(503, "unknown", why, "");
        }
    }
}
