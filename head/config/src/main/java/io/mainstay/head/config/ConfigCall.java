package io.mainstay.head.config;

import io.mainstay.access.api.Principal;
import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.Documents;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.head.web.JsonResponses;
import io.mainstay.head.web.PathSegments;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// One request to a [ConfigListener]. The path prefix `/ns/{namespace}` selects a namespace other
/// than the user's home. Confined to the request's event loop.
public final class ConfigCall {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigCall.class);

    private final HttpServerRequest request;
    private final Documents documents;
    private final Authenticator authenticator;
    private final ConfigListener listener;
    private final Context loop = Vertx.currentContext();
    private final List<String> path;
    private final @Nullable String pathNamespace;

    ConfigCall(
            HttpServerRequest request,
            Documents documents,
            Authenticator authenticator,
            ConfigListener listener) {
        this.request = request;
        this.documents = documents;
        this.authenticator = authenticator;
        this.listener = listener;
        List<String> segments = PathSegments.of(Objects.requireNonNullElse(request.path(), ""));
        boolean hasPrefix = segments.size() > 2 && segments.getFirst().equals("ns");
        pathNamespace = hasPrefix ? segments.get(1) : null;
        path = hasPrefix ? segments.subList(2, segments.size()) : segments;
    }

    public HttpServerRequest request() {
        return request;
    }

    /// Returns the decoded segments after the namespace prefix.
    public List<String> path() {
        return path;
    }

    /// Returns the namespace in the path, or else `home`.
    public String namespace(String home) {
        if (pathNamespace != null && !NamespaceName.isValid(pathNamespace)) {
            throw new ConfigRequestException(
                    400, "Invalid namespace: expected " + NamespaceName.RULE);
        }
        return pathNamespace == null ? home : pathNamespace;
    }

    public String parameter(String name, String defaultValue) {
        try {
            return request.getParam(name, defaultValue);
        } catch (IllegalArgumentException malformed) {
            throw new ConfigRequestException(400, "The query is not correctly percent-encoded");
        }
    }

    /// Returns an empty string for an absent header.
    public String header(String name) {
        return Objects.requireNonNullElse(request.getHeader(name), "");
    }

    public String remoteAddress() {
        return request.remoteAddress().hostAddress();
    }

    public void authenticate(Consumer<Principal> next) {
        new HttpAuthGate(authenticator, "mainstay")
                .authenticate(request, principal -> run(() -> next.accept(principal)));
    }

    /// Counts a failed login, and responds with 401.
    public void rejectLogin(String message) {
        HttpAuthGate.login(authenticator, request).reject(() -> execute(() -> fail(401, message)));
    }

    /// Permissions are granted by namespace, so one key decides for all documents of a request.
    public void authorize(Principal principal, DocumentKey key) {
        if (!documents.permissions().authorizeRead(principal, key).isAllowed()) {
            throw new ConfigRequestException(
                    403,
                    "User '%s' is not authorized to read documents in namespace '%s'"
                            .formatted(principal.displayName(), key.namespace()));
        }
    }

    public void read(Consumer<DocumentReader> next) {
        documents.read(
                this::execute,
                reader -> run(() -> next.accept(reader)),
                reason -> fail(503, reason));
    }

    /// Runs a step on the event loop. Callable from any thread.
    public void execute(Runnable step) {
        try {
            loop.runOnContext(_ -> run(step));
        } catch (RejectedExecutionException stopped) {
            LOG.debug("Dropped a response: the server has stopped", stopped);
        }
    }

    void run(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException error) {
            onError(error);
        }
    }

    private void onError(Throwable error) {
        if (error instanceof ConfigRequestException rejected) {
            fail(rejected.status(), String.valueOf(rejected.getMessage()));
        } else {
            // The exception's message may quote a document.
            Throwable redacted = new IllegalStateException(error.getClass().getName());
            redacted.setStackTrace(error.getStackTrace());
            LOG.error("Failed to handle GET {}", request.path(), redacted);
            fail(500, "Internal error; see the node's log");
        }
    }

    /// Computes the response on a worker thread.
    public void render(Callable<ConfigResponse> task) {
        listener.render(task).onSuccess(this::respond).onFailure(this::onError);
    }

    public boolean isOpen() {
        return !request.response().ended() && !request.response().closed();
    }

    public void respond(ConfigResponse response) {
        if (isOpen()) {
            request.response()
                    .putHeader("Content-Type", response.contentType())
                    // A browser would run the scripts in an XML document.
                    .putHeader("Content-Security-Policy", "sandbox")
                    .putHeader("Cache-Control", "no-store")
                    .putHeader("X-Content-Type-Options", "nosniff");
            HttpResponses.end(request, Buffer.buffer(response.body()));
        }
    }

    public void respondNotModified() {
        if (isOpen()) {
            HttpResponses.reject(request, 304, "");
        }
    }

    void fail(int status, String message) {
        JsonResponses.send(
                request, status, new TreeMap<>(Map.of("status", status, "message", message)));
    }
}
