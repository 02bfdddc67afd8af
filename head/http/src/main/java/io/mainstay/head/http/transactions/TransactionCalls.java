package io.mainstay.head.http.transactions;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.access.api.SecretRedactor;
import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorAction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Position;
import io.mainstay.transactions.api.InternalTransactions;
import io.mainstay.transactions.api.QueueAddress;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.api.TransactionFilter;
import io.mainstay.transactions.api.TransactionKind;
import io.mainstay.transactions.api.TransactionStatus;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// `/api/v1/transactions`: lets operators inspect and repair distributed transactions.
final class TransactionCalls {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1_000;
    private static final int MAX_BODY_BYTES = 16 << 10;
    private static final int MAX_REASON_LENGTH = 500;

    private final @Nullable GlobalTransactionCoordinator transactions;
    private final QueueTargetGuard queueTargets;

    TransactionCalls(
            @Nullable GlobalTransactionCoordinator transactions, QueueTargetGuard queueTargets) {
        this.queueTargets = queueTargets;
        this.transactions = transactions;
    }

    private interface TransactionHandler {
        void run(GlobalTransactionCoordinator transactions, AdminRequest request)
                throws BadRequestException;
    }

    List<AdminRoute> routes() {
        return List.of(
                route(
                        HttpMethod.GET,
                        "/api/v1/transaction-differences",
                        "",
                        AdminPermission.inRequestedNamespace(
                                Action.INSPECT, ResourceType.TRANSACTION),
                        ResponseType.pageOf(DiscrepancyJson.class),
                        TransactionCalls::listDiscrepancies),
                route(
                        HttpMethod.GET,
                        "",
                        AdminPermission.inRequestedNamespace(
                                Action.INSPECT, ResourceType.TRANSACTION),
                        ResponseType.of(TransactionsJson.class),
                        this::list),
                route(
                        HttpMethod.GET,
                        "/{gid}",
                        AdminPermission.inRequestedNamespace(
                                Action.INSPECT, ResourceType.TRANSACTION),
                        ResponseType.of(TransactionJson.class),
                        this::show),
                route(
                        HttpMethod.GET,
                        "/{gid}/history",
                        AdminPermission.inRequestedNamespace(
                                Action.INSPECT, ResourceType.TRANSACTION),
                        ResponseType.of(CallHistoryJson.class),
                        TransactionCalls::showHistory),
                operationRoute(OperatorAction.RETRY),
                route(
                        HttpMethod.POST,
                        "/resolve",
                        AdminPermission.inRequestedNamespace(
                                Action.OPERATE, ResourceType.TRANSACTION),
                        ResponseType.of(ResolutionJson.class),
                        TransactionCalls::resolve),
                operationRoute(OperatorAction.COMPENSATE),
                operationRoute(OperatorAction.SKIP),
                operationRoute(OperatorAction.STOP));
    }

    private AdminRoute operationRoute(OperatorAction action) {
        return route(
                HttpMethod.POST,
                "/{gid}/" + lowerCaseName(action),
                AdminPermission.inRequestedNamespace(Action.OPERATE, ResourceType.TRANSACTION),
                ResponseType.of(TransactionJson.class),
                (service, request) -> operate(service, request, action));
    }

    private AdminRoute route(
            HttpMethod method,
            String subPath,
            AdminPermission permission,
            ResponseType response,
            TransactionHandler handler) {
        return route(method, "/api/v1/transactions", subPath, permission, response, handler);
    }

    private AdminRoute route(
            HttpMethod method,
            String path,
            String subPath,
            AdminPermission permission,
            ResponseType response,
            TransactionHandler handler) {
        return new AdminRoute(
                method,
                path + subPath,
                permission,
                response,
                request -> {
                    if (transactions == null) {
                        TransactionRoutes.rejectAbsent(request, "transactions");
                    } else {
                        handler.run(transactions.in(request.namespace()), request);
                    }
                });
    }

    private void list(GlobalTransactionCoordinator service, AdminRequest request)
            throws BadRequestException {
        TransactionFilter filter = TransactionFilter.ALL.containing(request.query("search", ""));
        TransactionStatus status = queryEnum(request, "status", TransactionStatus.values());
        if (status != null) {
            filter = filter.withStatus(status::equals);
        }
        TransactionKind mode = queryEnum(request, "mode", TransactionKind.values());
        if (mode != null) {
            filter = filter.withKind(mode);
        }

        StateFilter state = queryEnum(request, "state", StateFilter.values());
        if (state != null) {
            filter = filter.withState(state.state);
        }
        int limit = request.query("limit", DEFAULT_LIMIT, MAX_LIMIT);
        Position after = parseCursor(request.query("after", ""));
        SecretRedactor redactor = SecretRedactor.of(request.principal());
        request.whenDone(
                filter.search().isEmpty() || redactor == SecretRedactor.NONE
                        ? service.list(filter, after, limit)
                        : service.list(filter, matchesUnmasked(filter, redactor), after, limit),
                found -> respondWithPage(request, found, limit));
    }

    /// Omits the transactions that match only in a masked part, which a search would reveal letter by letter.
    private static Predicate<GlobalTransaction> matchesUnmasked(
            TransactionFilter filter, SecretRedactor redactor) {
        return each -> filter.matchesSearch(each, redactor::url, redactor::value);
    }

    private static void respondWithPage(
            AdminRequest request, List<GlobalTransaction> found, int limit) {
        String next =
                found.size() == limit
                        ? found.getLast().createdMs() + "-" + found.getLast().gid()
                        : null;
        request.respond(
                200,
                new TransactionsJson(
                        found.stream()
                                .map(
                                        each ->
                                                TransactionRowJson.of(
                                                        each,
                                                        SecretRedactor.of(request.principal())))
                                .toList(),
                        next));
    }

    private static void listDiscrepancies(
            GlobalTransactionCoordinator service, AdminRequest request) {
        request.whenDone(
                service.discrepancies(), found -> respondWithDiscrepancies(request, found));
    }

    private static void respondWithDiscrepancies(
            AdminRequest request, List<TransactionDiscrepancy> found) {
        List<DiscrepancyJson> items =
                found.stream()
                        .map(
                                each ->
                                        new DiscrepancyJson(
                                                each.service(),
                                                each.gid(),
                                                each.branch(),
                                                each.description()))
                        .toList();
        ListPager.of(DiscrepancyJson.class, each -> each.service() + " " + each.gid())
                .respond(request, items);
    }

    /// The values of the `state` query parameter, which filters in addition to `status`.
    private enum StateFilter {
        OPEN(TransactionFilter.State.OPEN),
        HELD_UP(TransactionFilter.State.STALLED),
        PARKED(TransactionFilter.State.PARKED);

        private final TransactionFilter.State state;

        StateFilter(TransactionFilter.State state) {
            this.state = state;
        }
    }

    /// Returns `null` if the parameter is missing.
    private static <E extends Enum<E>> @Nullable E queryEnum(
            AdminRequest request, String name, E[] values) throws BadRequestException {
        String text = request.query(name, "");
        if (text.isEmpty()) {
            return null;
        }
        for (E value : values) {
            if (lowerCaseName(value).equals(text)) {
                return value;
            }
        }
        throw new BadRequestException(
                name,
                name + " has an invalid value: '" + text + "'",
                Arrays.stream(values)
                        .map(TransactionCalls::lowerCaseName)
                        .collect(Collectors.joining(", ")));
    }

    private static Position parseCursor(String text) throws BadRequestException {
        if (text.isEmpty()) {
            return Position.START;
        }
        int dash = text.indexOf('-');
        try {
            return new Position(
                    Long.parseLong(text.substring(0, Math.max(0, dash))), text.substring(dash + 1));
        } catch (NumberFormatException malformed) {
            throw new BadRequestException(
                    "after",
                    "after has an invalid value: '" + text + "'",
                    "the 'next' value of an earlier response");
        }
    }

    private void show(GlobalTransactionCoordinator service, AdminRequest request) {
        service.read(request.pathParam(0), request.onLoop(outcome -> respond(request, outcome)));
    }

    private static void showHistory(GlobalTransactionCoordinator service, AdminRequest request) {
        String gid = request.pathParam(0);

        request.whenDone(
                service.history(gid),
                found -> {
                    if (found.isPresent()) {
                        request.respond(
                                200,
                                CallHistoryJson.of(
                                        found.get(), SecretRedactor.of(request.principal())));
                    } else {
                        respondNotFound(request);
                    }
                });
    }

    private static void respondNotFound(AdminRequest request) {
        request.respondError(
                404,
                "not-found",
                "transaction "
                        + request.pathParam(0)
                        + " not found: it never existed, or is no longer retained",
                "");
    }

    private void operate(
            GlobalTransactionCoordinator service, AdminRequest request, OperatorAction action) {
        request.readBody(
                MAX_BODY_BYTES,
                body -> {
                    String reason =
                            action == OperatorAction.RETRY
                                    ? body.string("reason", "")
                                    : body.requiredString("reason");
                    String branch =
                            action == OperatorAction.SKIP ? body.requiredString("branch") : "";
                    body.rejectUnknownFields();
                    checkReason(reason);
                    operateIfAuthorized(
                            service,
                            request,
                            new OperatorRequest(
                                    action, branch, request.principal().displayName(), reason));
                });
    }

    private static void checkReason(String reason) throws BadRequestException {
        if (reason.length() > MAX_REASON_LENGTH) {
            throw new BadRequestException(
                    "reason",
                    "reason is too long: " + reason.length() + " characters",
                    "at most " + MAX_REASON_LENGTH);
        }
    }

    private record ResolveBody(String action, List<String> names, String reason) {}

    private static void resolve(GlobalTransactionCoordinator service, AdminRequest request) {
        request.readBody(
                BulkResolution.MAX_BODY_BYTES,
                ResolveBody.class,
                body -> {
                    boolean commits =
                            BulkResolution.isFirstAction(body.action(), "commit", "compensate");
                    checkReason(body.reason());
                    var operation =
                            new OperatorRequest(
                                    commits ? OperatorAction.COMMIT : OperatorAction.COMPENSATE,
                                    "",
                                    request.principal().displayName(),
                                    body.reason());
                    BulkResolution.run(
                            request,
                            body.action() + " of transaction",
                            body.names(),
                            (gid, done) -> resolveIfInDoubt(service, gid, operation, done));
                });
    }

    /// A half message is never in doubt, so its virtual host needs no check.
    private static void resolveIfInDoubt(
            GlobalTransactionCoordinator service,
            String gid,
            OperatorRequest operation,
            Consumer<Result<?>> done) {
        service.read(
                gid,
                found -> {
                    if (!(found instanceof Result.Applied(var transaction))) {
                        done.accept(found);
                    } else if (transaction.isInDoubt()) {
                        service.operate(gid, operation, done::accept);
                    } else {
                        done.accept(
                                new Result.Rejected<>(
                                        Result.Kind.CONFLICT,
                                        "It is %s, and not parked by a restore"
                                                .formatted(lowerCaseName(transaction.status()))));
                    }
                });
    }

    private void operateIfAuthorized(
            GlobalTransactionCoordinator service, AdminRequest request, OperatorRequest operation)
            throws BadRequestException {
        String gid = request.pathParam(0);
        String audited =
                lowerCaseName(operation.action())
                        + " of transaction "
                        + gid
                        + AdminAuditLog.namespaceSuffix(request.namespace());
        Consumer<Result<GlobalTransaction>> done =
                outcome -> {
                    AdminAuditLog.log(request.principal(), audited, auditOutcome(outcome));
                    respond(request, outcome);
                };
        service.read(
                gid,
                request.onLoop(
                        found -> {
                            if (!(found instanceof Result.Applied(var transaction))) {
                                done.accept(found);
                            } else if (isAuthorized(request, transaction)) {
                                service.operate(gid, operation, request.onLoop(done));
                            }
                        }));
    }

    /// A half message belongs to its virtual host.
    private boolean isAuthorized(AdminRequest request, GlobalTransaction transaction) {
        return !InternalTransactions.isHalfMessage(transaction)
                || queueTargets.authorize(
                        request,
                        QueueAddress.parse(transaction.branches().getFirst().forward().target()));
    }

    private static void respond(AdminRequest request, Result<GlobalTransaction> outcome) {
        switch (outcome) {
            case Result.Applied(var transaction) ->
                    request.respond(
                            200,
                            TransactionJson.of(
                                    transaction, SecretRedactor.of(request.principal())));
            case Result.Rejected(var reason, String why) -> {
                switch (reason.kind()) {
                    case NOT_FOUND -> respondNotFound(request);
                    case CONFLICT -> request.respondError(409, "status", why, "");
                    case INVALID -> request.respondError(400, "refused", why, "");
                    case LIMIT, UNAVAILABLE -> request.respondError(503, "refused", why, "");
                }
            }
            case Result.Unknown(String why) -> request.respondError(503, "unknown", why, "");
        }
    }

    /// Filters on the audit log match on these words.
    static String auditOutcome(Result<?> result) {
        return switch (result) {
            case Result.Applied<?> _ -> "Done";
            case Result.Rejected<?> rejected ->
                    switch (rejected.kind()) {
                        case NOT_FOUND -> "NotFound";
                        case CONFLICT -> "Conflict";
                        case INVALID, LIMIT, UNAVAILABLE -> "Refused";
                    };
            case Result.Unknown<?> _ -> "Unknown";
        };
    }

    static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
