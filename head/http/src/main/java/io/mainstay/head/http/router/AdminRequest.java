package io.mainstay.head.http.router;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Decision;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.head.web.JsonResponses;
import io.mainstay.head.web.RemoteAddresses;
import io.mainstay.head.web.RequestBodyReader;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// An admin API request that has been authenticated and routed. Confined to the connection's event
/// loop.
///
/// @param pathParams the decoded values of the route's `{placeholders}`, in order
public record AdminRequest(
        HttpServerRequest http,
        Principal principal,
        List<String> pathParams,
        ResponseType responseType,
        AccessControl access) {

    private static final Logger LOG = LoggerFactory.getLogger(AdminRequest.class);

    /// Handles a request once its body has been read.
    public interface BodyHandler<T> {
        void run(T body) throws BadRequestException;
    }

    public String pathParam(int index) {
        return pathParams.get(index);
    }

    /// Returns a decoded query parameter.
    public String query(String name, String defaultValue) throws BadRequestException {
        try {
            return http.getParam(name, defaultValue);
        } catch (IllegalArgumentException notPercentEncoded) {
            throw new BadRequestException(
                    "query", "cannot decode the query string", "name=value, percent-encoded UTF-8");
        }
    }

    /// Returns an integer query parameter.
    ///
    /// @param defaultValue the result if the parameter is missing
    /// @throws BadRequestException if the value is not between 1 and `max`
    public int query(String name, int defaultValue, int max) throws BadRequestException {
        return query(name, defaultValue, 1, max);
    }

    /// Like [#query(String, int, int)], with another minimum.
    public int query(String name, int defaultValue, int min, int max) throws BadRequestException {
        String value = query(name, "" + defaultValue);
        try {
            int number = Integer.parseInt(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Rejected below, like a number out of range.
        }
        throw new BadRequestException(
                name, name + " has an invalid value: '" + value + "'", min + " to " + max);
    }

    /// Returns whether a query parameter is `true`.
    public boolean queryFlag(String name) throws BadRequestException {
        return query(name, "false").equals("true");
    }

    /// Returns the selected namespace: the `namespace` query parameter, or else the caller's home.
    /// [AdminPermission#inRequestedNamespace] checks that the caller may use it.
    ///
    /// @throws BadRequestException if the namespace does not exist. A caller that is bound to other
    ///     namespaces does not learn this: it is denied.
    public String namespace() throws BadRequestException {
        String namespace = registryNamespace();
        if (principal.canAccess(namespace) && !access.hasNamespace(namespace)) {
            throw new BadRequestException(
                    "namespace",
                    "namespace '" + namespace + "' does not exist",
                    "a namespace that 'mainstay namespace create' or 'mainstay team create' has created");
        }
        return namespace;
    }

    /// Like [#namespace], for the service registry, whose namespaces need not be created.
    public String registryNamespace() throws BadRequestException {
        String namespace = query("namespace", principal.home());
        // An empty namespace would make a resource global.
        if (namespace.isEmpty()) {
            throw new BadRequestException(
                    "namespace", "namespace is empty", "the name of a namespace");
        }
        return namespace;
    }

    /// Returns the selected namespace even if it, or the rest of the query, is invalid.
    String unvalidatedNamespace() {
        return queryIgnoringErrors("namespace", principal.home());
    }

    /// Returns a query parameter even if others cannot be decoded, for an authorization that precedes
    /// their validation. A value that cannot be decoded is returned as it was sent.
    public String queryIgnoringErrors(String name, String defaultValue) {
        try {
            return query(name, defaultValue);
        } catch (BadRequestException undecodable) {
            for (String parameter : String.valueOf(http.query()).split("[&;]", -1)) {
                if (parameter.startsWith(name + "=")) {
                    return decodeIfValid(parameter.substring(name.length() + 1));
                }
            }
            return defaultValue;
        }
    }

    private static String decodeIfValid(String value) {
        try {
            return URLDecoder.decode(value, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notPercentEncoded) {
            return value;
        }
    }

    /// Asks the [Authorizer]. Responds with 403 and returns false if the request is denied.
    public boolean authorize(Action action, Resource resource) {
        Decision decision = Authorizer.authorize(principal, action, resource);
        switch (decision) {
            case ALLOWED -> {}
            case DENIED_BY_ROLE ->
                    respondError(
                            403,
                            "role",
                            "user '%s' with role %s is not authorized for %s %s"
                                    .formatted(
                                            principal.displayName(),
                                            principal.role(),
                                            http.method(),
                                            http.path()),
                            AdminPermission.rolesFor(action));
            case DENIED_BY_NAMESPACE ->
                    respondError(
                            403,
                            "namespace",
                            "user '%s' is not authorized for namespace '%s'"
                                    .formatted(principal.displayName(), resource.namespace()),
                            "namespace=" + String.join(", ", principal.namespaces()));
        }
        return decision.isAllowed();
    }

    /// Returns the client's address as ACLs name it.
    public String clientHost() {
        return RemoteAddresses.of(http) instanceof InetSocketAddress remote
                        && !remote.isUnresolved()
                ? remote.getAddress().getHostAddress()
                : "";
    }

    /// Returns whether Kafka ACLs, znode ACLs and permissions in virtual hosts apply to the caller.
    public boolean isSubjectToAcls() {
        return !Authorizer.isAllowed(principal, Action.BYPASS_ACLS, Resource.CLUSTER);
    }

    /// Responds with 403 to a request that the role allows but an ACL or a permission in a virtual
    /// host does not, and writes it to the audit log.
    ///
    /// @param operation the denied operation, such as `read topic 'orders'`
    public void denyByAcl(String operation) {
        AuditLog.denied(principal.name(), operation, "no permission");
        respondError(
                403,
                "acl",
                "user '%s' has no permission to %s".formatted(principal.displayName(), operation),
                "an ADMIN, or a user that has the permission");
    }

    /// Returns whether the client sent `If-None-Match: *`, to create a resource but never update
    /// one.
    public boolean isCreateOnly() {
        return "*".equals(http.getHeader("If-None-Match"));
    }

    /// Returns the condition of a write: `If-None-Match: *`, or `If-Match` with `*` or the value of [#setVersion].
    public WriteCondition condition() throws BadRequestException {
        String match = http.getHeader("If-Match");
        if (match == null) {
            return isCreateOnly() ? new WriteCondition.IfAbsent() : WriteCondition.ALWAYS;
        }
        if (match.equals("*") && !isCreateOnly()) {
            return new WriteCondition.IfPresent();
        }
        if (isCreateOnly() || !match.matches("\"[0-9a-f]{16}\"")) {
            throw new BadRequestException(
                    "If-Match",
                    "If-Match has an invalid value: '" + match + "'",
                    "the resource's ETag or *, without If-None-Match");
        }
        return new WriteCondition.IfVersion(HexFormat.fromHexDigitsToLong(match, 1, 17));
    }

    /// Sets the response's `ETag` to a resource's [version][WriteCondition#versionOf].
    public void setVersion(long version) {
        http.response().putHeader("ETag", '"' + HexFormat.of().toHexDigits(version) + '"');
    }

    /// Reads the body as a record, by the rules of [RecordBinder]. Authorize the request first.
    public <T extends Record> void readBody(int maxBytes, Class<T> type, BodyHandler<T> handler) {
        readBody(maxBytes, body -> handler.run(RecordBinder.bind(type, body)));
    }

    /// Reads a body that is no plain record: it has nested objects, or the rules of a field depend on
    /// other fields or on the caller.
    public void readBody(int maxBytes, BodyHandler<JsonRequestBody> handler) {
        RequestBodyReader.read(
                http,
                maxBytes,
                bytes -> {
                    try {
                        JsonRequestBody body = JsonRequestBody.parse(bytes);
                        handler.run(body);
                    } catch (BadRequestException invalid) {
                        reject(invalid);
                    }
                });
    }

    public void reject(BadRequestException invalid) {
        respondError(400, invalid.code(), String.valueOf(invalid.getMessage()), invalid.allowed());
    }

    /// Responds with the route's [ResponseType]. Any other record is a bug, and fails the request.
    public void respond(int status, Record body) {
        if (responseType.matches(body)) {
            AdminJson.send(http, status, body);
        } else {
            LOG.error(
                    "Admin API response has an undeclared type: {}, expected {}",
                    body.getClass().getName(),
                    responseType);
            respondError(500, "fault", "cannot encode the response: see the node's log", "");
        }
    }

    /// Responds with JSON whose format another product defines; see [ResponseType#OTHER].
    public void respondUntyped(int status, Map<String, @Nullable Object> body) {
        JsonResponses.send(http, status, body);
    }

    public void respondError(int status, ErrorJson error) {
        AdminJson.send(http, status, error);
    }

    /// @param allowed the values or actions that would be accepted; empty if obvious
    public void respondError(int status, String code, String message, String allowed) {
        AdminJson.sendError(http, status, code, message, allowed);
    }

    /// Calls `onApplied` with the value, or responds with the failure.
    public <T> void respondTo(Result<T> result, Consumer<T> onApplied) {
        switch (result) {
            case Result.Applied(T value) -> onApplied.accept(value);
            case Result.Rejected(WriteCondition.Failure failure, String message) ->
                    respondError(
                            412,
                            failure.code(),
                            message,
                            failure == WriteCondition.Failure.EXISTS
                                    ? "the same request without If-None-Match, which updates it"
                                    : "");
            case Result.Rejected(var reason, String message) ->
                    respondError(statusOf(reason.kind()), reason.code(), message, "");
            case Result.Unknown(String message) ->
                    respondError(503, "UNKNOWN", message, "a retry of the same request");
        }
    }

    /// Responds with 412 to a write whose [#condition] does not hold.
    ///
    /// @param description names the resource
    public void rejectCondition(WriteCondition condition, String description) {
        respondTo(condition.rejection(description), _ -> {});
    }

    /// Like [#respondTo(Result,Consumer)], for a route that has its own error code for a missing resource.
    public <T> void respondTo(Result<T> result, String notFoundCode, Consumer<T> onApplied) {
        if (result.isRejectedAs(Result.Kind.NOT_FOUND)) {
            respondError(404, notFoundCode, result.message(), "");
        } else {
            respondTo(result, onApplied);
        }
    }

    public static int statusOf(Result.Kind kind) {
        return switch (kind) {
            case INVALID -> 400;
            case NOT_FOUND -> 404;
            case CONFLICT -> 409;
            case LIMIT -> 413;
            case UNAVAILABLE -> 503;
        };
    }

    /// Returns a callback for any thread, which writes the result of a change to the audit log and
    /// then calls `respond` on the connection's event loop.
    ///
    /// @param action describes the change, without secrets
    public <T> Consumer<Result<T>> audited(String action, Consumer<Result<T>> respond) {
        Consumer<Result<T>> response = onLoop(respond);
        return result -> {
            AdminAuditLog.log(principal, action, result);
            response.accept(result);
        };
    }

    /// Wraps a callback so that it runs on the connection's event loop, whichever thread calls it.
    public <T> Consumer<T> onLoop(Consumer<T> callback) {
        Context loop = Vertx.currentContext();
        return outcome -> loop.runOnContext(ignored -> callback.accept(outcome));
    }

    /// Waits until this node has applied every acknowledged write to some state.
    public interface Barrier {
        /// Calls one of the two, on any thread.
        void await(Runnable onReady, Consumer<String> onFailure);
    }

    /// Continues on the connection's event loop after a read barrier, or responds with 503. The
    /// handler may still read the body.
    public void whenCurrent(Barrier barrier, AdminRoute.RouteHandler then) {
        Consumer<Runnable> loop = onLoop(Runnable::run);
        http.pause();
        barrier.await(
                () -> loop.accept(() -> resumeWith(then)),
                _ -> loop.accept(() -> resumeWith(AdminRequest::respondNotCurrent)));
    }

    private void resumeWith(AdminRoute.RouteHandler handler) {
        try {
            handler.run(this);
        } catch (BadRequestException invalid) {
            reject(invalid);
        } finally {
            http.resume();
        }
    }

    private void respondNotCurrent() {
        respondError(
                503,
                "UNAVAILABLE",
                "this node cannot confirm with a majority that its state is current",
                "a retry, or another node");
    }

    /// Calls `then` on the connection's event loop, or responds with 503 if the future fails.
    public <T> void whenDone(CompletableFuture<T> future, Consumer<T> then) {
        Consumer<Runnable> loop = onLoop(Runnable::run);
        var _ =
                future.whenCompleteAsync(
                        (value, failure) -> {
                            if (failure == null) {
                                then.accept(value);
                            } else {
                                respondError(
                                        503,
                                        "UNAVAILABLE",
                                        messageOf(failure),
                                        "a retry of the same request");
                            }
                        },
                        loop::accept);
    }

    private static String messageOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? String.valueOf(failure.getMessage()) : messageOf(cause);
    }
}
