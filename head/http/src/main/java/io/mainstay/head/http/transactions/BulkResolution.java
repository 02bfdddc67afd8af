package io.mainstay.head.http.transactions;

import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Resolves many parked transactions or jobs in one request. Each has its own result and audit line.
final class BulkResolution {
    static final int MAX_BODY_BYTES = 512 << 10;
    private static final int MAX_NAMES = 1_000;

    private BulkResolution() {}

    static boolean isFirstAction(String action, String first, String second)
            throws BadRequestException {
        if (!action.equals(first) && !action.equals(second)) {
            throw new BadRequestException(
                    "action",
                    "action has an invalid value: '" + action + "'",
                    first + ", " + second);
        }
        return action.equals(first);
    }

    /// @param audited the start of each audit line, such as `run of job`
    static void run(
            AdminRequest request,
            String audited,
            List<String> names,
            BiConsumer<String, Consumer<Result<?>>> resolve)
            throws BadRequestException {
        if (names.size() > MAX_NAMES) {
            throw new BadRequestException(
                    "names", "names has too many entries: " + names.size(), "at most " + MAX_NAMES);
        }
        String suffix = AdminAuditLog.namespaceSuffix(request.namespace());
        var principal = request.principal();
        Map<String, CompletableFuture<Result<?>>> results = new LinkedHashMap<>();
        for (String name : names) {
            CompletableFuture<Result<?>> result = new CompletableFuture<>();
            if (results.putIfAbsent(name, result) == null) {
                resolve.accept(
                        name,
                        outcome -> {
                            AdminAuditLog.log(
                                    principal,
                                    audited + " " + name + suffix,
                                    TransactionCalls.auditOutcome(outcome));
                            result.complete(outcome);
                        });
            }
        }
        request.whenDone(
                CompletableFuture.allOf(results.values().toArray(CompletableFuture[]::new))
                        .thenApply(_ -> toJson(results)),
                json -> request.respond(200, json));
    }

    private static ResolutionJson toJson(Map<String, CompletableFuture<Result<?>>> results) {
        List<String> resolved = new ArrayList<>();
        List<UnresolvedJson> unresolved = new ArrayList<>();
        results.forEach(
                (name, result) -> {
                    if (result.join().isApplied()) {
                        resolved.add(name);
                    } else {
                        unresolved.add(new UnresolvedJson(name, result.join().message()));
                    }
                });
        return new ResolutionJson(resolved, unresolved);
    }
}
