package io.mainstay.head.eureka;

import io.mainstay.access.api.Principal;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceRegistry;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Authenticates a Eureka request and routes it by path and method. Error bodies are plain text,
/// never HTML, because clients try to parse them.
final class EurekaCalls implements Handler<HttpServerRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(EurekaCalls.class);

    private static final CharSequence ORIGIN = HttpHeaders.createOptimized("Origin");

    private static final Pattern WILDCARD_ADDRESS =
            Pattern.compile("//(0\\.0\\.0\\.0|\\[::])(?=:)");

    private final EurekaHeadConfig config;
    private final ServiceRegistry inbound;
    private final HttpAuthGate gate;
    private final EurekaReadHandler reads;
    private final EurekaWriteHandler writes;

    EurekaCalls(
            EurekaHeadConfig config,
            ServiceRegistry inbound,
            HttpAuthGate gate,
            EurekaReadHandler reads,
            EurekaWriteHandler writes) {
        this.config = config;
        this.inbound = inbound;
        this.gate = gate;
        this.reads = reads;
        this.writes = writes;
    }

    /// Handles a request once its body has been read.
    private interface BodyHandler {
        void run(byte[] body) throws InvalidEurekaInputException;
    }

    @Override
    public void handle(HttpServerRequest request) {
        if (request.method() != HttpMethod.GET && request.headers().contains(ORIGIN)) {
            // CSRF protection: only browsers send Origin, and a page from any site can reach a
            // local port.
            EurekaResponses.sendError(
                    request,
                    403,
                    "Requests from a web page (with an Origin header) cannot change the registry.");
        } else {
            gate.authenticate(request, principal -> onAuthenticated(request, principal));
        }
    }

    private void onAuthenticated(HttpServerRequest request, Principal principal) {
        if (!EurekaAuthorizer.isAllowed(principal, request.method())) {
            EurekaResponses.sendError(request, 403, EurekaAuthorizer.roleDeniedMessage(principal));
            return;
        }
        try {
            String path = request.path();
            EurekaPath parsed = EurekaPath.parse(path == null ? "" : path, principal.home());
            if (parsed.resource() != EurekaPath.Resource.NONE) {
                request.routed(parsed.resource().route());
            }
            if (EurekaAuthorizer.canAccessNamespace(principal, request.method(), parsed)) {
                ReadScope scope = inbound.isComplete() ? null : scopeOf(parsed, request.method());
                if (scope == null || inbound.isKnown(scope)) {
                    dispatch(request, parsed);
                } else {
                    dispatchWhenLoaded(request, parsed, scope);
                }
            } else {
                EurekaResponses.sendError(
                        request, 403, EurekaAuthorizer.namespaceDeniedMessage(principal, parsed));
            }
        } catch (InvalidEurekaInputException invalid) {
            rejectInvalid(request, invalid);
        }
    }

    /// Returns what a request reads from the registry. A registration has that in its body.
    private static @Nullable ReadScope scopeOf(EurekaPath path, HttpMethod method) {
        return switch (path.resource()) {
            case INSTANCE, STATUS, METADATA -> ReadScope.of(key(path));
            case APP ->
                    method == HttpMethod.GET
                            ? ReadScope.ofService(path.namespace(), path.app())
                            : null;
            case APPS, DELTA, ANY_INSTANCE, VIP, SECURE_VIP, BATCH ->
                    ReadScope.ofNamespace(path.namespace());
            case ASG, HOME, NONE -> null;
        };
    }

    /// A heartbeat or a cancellation also proceeds on an isolated node, which may have the instance
    /// provisionally, or accept it when it registers again.
    private void dispatchWhenLoaded(HttpServerRequest request, EurekaPath path, ReadScope scope) {
        boolean isOptional =
                path.resource() == EurekaPath.Resource.INSTANCE
                        && request.method() != HttpMethod.GET;
        Context loop = Vertx.currentContext();
        if (!request.isEnded()) {
            request.pause();
        }
        inbound.load(
                scope,
                result ->
                        loop.runOnContext(
                                _ -> {
                                    try {
                                        if (result.isApplied() || isOptional) {
                                            dispatch(request, path);
                                        } else {
                                            EurekaResponses.sendError(
                                                    request, 503, result.message());
                                        }
                                    } catch (InvalidEurekaInputException invalid) {
                                        rejectInvalid(request, invalid);
                                    }
                                    if (!request.isEnded()) {
                                        request.resume();
                                    }
                                }));
    }

    private void dispatch(HttpServerRequest request, EurekaPath path)
            throws InvalidEurekaInputException {
        HttpMethod method = request.method();
        boolean get = method == HttpMethod.GET;
        if (get && inbound.isOutdated()) {
            EurekaResponses.sendError(
                    request,
                    503,
                    "The registry is unavailable: this node has fallen behind its cluster; use another node");
            return;
        }
        switch (path.resource()) {
            case INSTANCE -> dispatchInstance(request, method, key(path));
            case APPS -> {
                if (get) {
                    reads.fetchAll(
                            request, EurekaFormat.negotiate(request.headers()), path.namespace());
                } else {
                    EurekaResponses.sendError(request, 405, "");
                }
            }
            case DELTA -> {
                if (get) {
                    reads.fetchDelta(
                            request, EurekaFormat.negotiate(request.headers()), path.namespace());
                } else {
                    EurekaResponses.sendError(request, 405, "");
                }
            }
            case APP -> {
                if (get) {
                    reads.fetchApp(
                            request,
                            EurekaFormat.negotiate(request.headers()),
                            path.namespace(),
                            path.app());
                } else if (method == HttpMethod.POST) {
                    withBody(
                            request,
                            EurekaLimits.MAX_REGISTRATION_BYTES,
                            body -> writes.register(request, path.namespace(), path.app(), body));
                } else {
                    EurekaResponses.sendError(request, 405, "");
                }
            }
            case STATUS -> dispatchStatus(request, method, key(path));
            case METADATA -> {
                if (method == HttpMethod.PUT) {
                    writes.putMetadata(request, key(path));
                } else {
                    EurekaResponses.sendError(request, 405, "");
                }
            }
            case ANY_INSTANCE -> {
                if (get) {
                    reads.fetchInstanceById(
                            request,
                            EurekaFormat.negotiate(request.headers()),
                            path.namespace(),
                            path.id());
                } else {
                    EurekaResponses.sendError(request, 405, "");
                }
            }
            case VIP, SECURE_VIP -> {
                boolean secure = path.resource() == EurekaPath.Resource.SECURE_VIP;
                if (get) {
                    reads.fetchByVip(
                            request,
                            EurekaFormat.negotiate(request.headers()),
                            path.namespace(),
                            path.id(),
                            secure);
                } else {
                    EurekaResponses.sendError(request, 405, "");
                }
            }
            case BATCH -> {
                if (!path.namespace().equals(InstanceKey.DEFAULT_NAMESPACE)) {
                    EurekaResponses.sendError(
                            request,
                            404,
                            "Eureka peer replication is supported only for namespace 'default'.");
                } else if (method == HttpMethod.POST) {
                    withBody(
                            request,
                            EurekaLimits.MAX_BATCH_BYTES,
                            body -> handleReplicationBatch(request, body));
                } else {
                    EurekaResponses.sendError(request, 405, "");
                }
            }
            case ASG -> setAutoScalingStatus(request, method);
            case HOME -> redirectToConsole(request);
            case NONE -> EurekaResponses.sendError(request, 404, "");
        }
    }

    private void dispatchInstance(HttpServerRequest request, HttpMethod method, InstanceKey key)
            throws InvalidEurekaInputException {
        if (method == HttpMethod.PUT) {
            writes.renew(request, key);
        } else if (method == HttpMethod.GET) {
            reads.fetchInstance(request, EurekaFormat.negotiate(request.headers()), key);
        } else if (method == HttpMethod.DELETE) {
            writes.cancel(request, key);
        } else {
            EurekaResponses.sendError(request, 405, "");
        }
    }

    private static void setAutoScalingStatus(HttpServerRequest request, HttpMethod method)
            throws InvalidEurekaInputException {
        if (method != HttpMethod.PUT) {
            HttpResponses.empty(request, 405);
        } else if ("DISABLED"
                .equalsIgnoreCase(PercentCoding.firstQueryValue(request.query(), "value"))) {
            EurekaResponses.sendError(
                    request,
                    400,
                    "An auto scaling group cannot be disabled: override the status of each instance");
        } else {
            HttpResponses.empty(request, 200);
        }
    }

    private void dispatchStatus(HttpServerRequest request, HttpMethod method, InstanceKey key)
            throws InvalidEurekaInputException {
        if (method == HttpMethod.PUT) {
            writes.override(request, key);
        } else if (method == HttpMethod.DELETE) {
            writes.clearOverride(request, key);
        } else {
            EurekaResponses.sendError(request, 405, "");
        }
    }

    private void handleReplicationBatch(HttpServerRequest request, byte[] body)
            throws InvalidEurekaInputException {
        EurekaReplicationHandler.run(inbound, writes, InstanceKey.DEFAULT_NAMESPACE, request, body);
    }

    private void redirectToConsole(HttpServerRequest request) {
        if (config.consoleUrl().isEmpty()) {
            EurekaResponses.sendError(request, 404, "");
        } else {
            request.response()
                    .setStatusCode(302)
                    .putHeader(HttpHeaders.LOCATION, consoleUrl(request))
                    .end();
        }
    }

    /// Replaces a wildcard address in the console URL with the requested host, because a browser
    /// cannot follow a redirect to `0.0.0.0`.
    private String consoleUrl(HttpServerRequest request) {
        HostAndPort requested = request.authority();
        return requested == null
                ? config.consoleUrl()
                : WILDCARD_ADDRESS
                        .matcher(config.consoleUrl())
                        .replaceFirst(Matcher.quoteReplacement("//" + requested.host()));
    }

    private void withBody(HttpServerRequest request, int maxBytes, BodyHandler handler) {
        RequestBodyReader.read(
                request,
                maxBytes,
                body -> {
                    try {
                        handler.run(body);
                    } catch (InvalidEurekaInputException invalid) {
                        rejectInvalid(request, invalid);
                    }
                });
    }

    private static void rejectInvalid(
            HttpServerRequest request, InvalidEurekaInputException invalid) {
        if (LOG.isInfoEnabled()) {
            LOG.info(
                    "Rejected {} request from {}: {}",
                    request.method(),
                    request.remoteAddress(),
                    sanitizeForLog(String.valueOf(invalid.getMessage())));
        }
        EurekaResponses.sendError(request, 400, String.valueOf(invalid.getMessage()));
    }

    /// Replaces control characters, so that untrusted input cannot forge log lines.
    private static String sanitizeForLog(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    private static InstanceKey key(EurekaPath path) {
        return new InstanceKey(path.namespace(), path.app(), path.id());
    }
}
