package io.mainstay.head.nacos.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.nacos.wire.FormDecoder;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.head.web.RequestBodyReader;
import io.netty.handler.codec.DateFormatter;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.Date;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// Authenticates an HTTP request, reads its parameters and calls its handler.
///
/// The login comes first if the query or a header has credentials. Otherwise the body does, because client 1.x
/// sends its token in the form.
final class NacosHttpRouter implements Handler<HttpServerRequest> {
    private static final String PREFIX = "/nacos";

    /// Limits a body that is kept while its password is checked.
    private static final int MAX_LOGIN_BODY_BYTES = 8 << 10;

    private static final int MAX_UPLOAD_BYTES = 10 << 20;
    private static final Principal NO_PERMISSIONS = new Principal("", Role.CLIENT);

    private final NacosRoutes routes;
    private final NacosAuthenticator authenticator;
    private final HttpAuthGate gate;
    private final HostHeaderCheck hosts;

    NacosHttpRouter(NacosRoutes routes, NacosAuthenticator authenticator, HostHeaderCheck hosts) {
        this.routes = routes;
        this.authenticator = authenticator;
        this.hosts = hosts;
        this.gate =
                new HttpAuthGate(
                        authenticator,
                        (request, status, message) ->
                                NacosHttpCall.fail(
                                        request,
                                        status == 401
                                                ? NacosAuthenticator.notLoggedIn()
                                                : NacosException.unavailable(message)));
        new NacosLoginHandler(authenticator, gate).addTo(routes);
    }

    @Override
    public void handle(HttpServerRequest request) {
        request.response()
                .putHeader("Date", DateFormatter.format(new Date(authenticator.clock().wallMs())));
        Map<HttpMethod, NacosRoutes.WebRoute> methods = routes.findHttp(routePath(request));
        NacosRoutes.WebRoute route = methods.get(request.method());
        if (methods.isEmpty()) {
            HttpResponses.reject(
                    request,
                    404,
                    "Unknown path. This is Mainstay's Nacos API; the console is on the admin port (8700 by default).");
        } else if (route == null) {
            request.response()
                    .putHeader(
                            "Allow",
                            methods.keySet().stream()
                                    .map(HttpMethod::name)
                                    .collect(Collectors.joining(", ")));
            HttpResponses.reject(request, 405, "Method not allowed");
        } else if (request.headers().contains("Origin")) {
            HttpResponses.reject(
                    request,
                    403,
                    "Browser requests (with an Origin header) are not allowed on this port");
        } else if (route.requiresLogin()
                && !authenticator.isRequired()
                && !hosts.isAllowed(request)) {
            HttpResponses.reject(
                    request,
                    403,
                    "Host header rejected: this node has no users; allowed hosts: "
                            + hosts.describeAllowedHosts());
        } else {
            Exchange exchange = new Exchange(request, route);
            exchange.runOrFail(exchange::start);
        }
    }

    private static String routePath(HttpServerRequest request) {
        String path = String.valueOf(request.path()).replace("//", "/");
        return path.substring(
                path.startsWith(PREFIX) ? PREFIX.length() : 0,
                path.length() - (path.endsWith("/") ? 1 : 0));
    }

    private final class Exchange {
        private final HttpServerRequest request;
        private final NacosRoutes.WebRoute route;
        private final String contentType;
        private final FormDecoder parameters;
        private byte[] upload = new byte[0];
        private int bodyBytes;

        Exchange(HttpServerRequest request, NacosRoutes.WebRoute route) {
            this.request = request;
            this.route = route;
            this.contentType = Objects.requireNonNullElse(request.getHeader("Content-Type"), "");
            this.parameters =
                    new FormDecoder(contentType, request.headers().contains("Client-Version"));
        }

        void start() {
            parameters.decode(Objects.requireNonNullElse(request.query(), "").getBytes(ISO_8859_1));
            AuthCredentials credentials = credentials();
            if (!route.requiresLogin()) {
                readBody(MAX_LOGIN_BODY_BYTES, () -> dispatch(NO_PERMISSIONS));
            } else if (credentials != null) {
                gate.authenticate(request, credentials, this::readAndDispatch);
            } else if (!authenticator.isRequired() || request.headers().contains("Authorization")) {
                gate.authenticate(request, this::readAndDispatch);
            } else {
                readBody(NacosServer.MAX_REQUEST_BYTES, this::authenticateForm);
            }
        }

        private @Nullable AuthCredentials credentials() {
            String token =
                    parameters.find(NacosAuthenticator.TOKEN) instanceof String given
                            ? given
                            : request.getHeader(NacosAuthenticator.TOKEN);
            if (token != null && !token.isEmpty() && token.length() <= AuthCredentials.MAX_LENGTH) {
                return new AuthCredentials.Bearer(token);
            }
            String user = parameters.find("username");
            String password = parameters.find("password");
            return user == null || user.isEmpty() || password == null
                    ? null
                    : new AuthCredentials.Basic(user, password);
        }

        private void authenticateForm() {
            AuthCredentials credentials = credentials();
            if (credentials == null) {
                gate.authenticate(request, this::dispatch);
            } else if (bodyBytes <= MAX_LOGIN_BODY_BYTES
                    || credentials instanceof AuthCredentials.Bearer
                            && authenticator.checkFast(credentials) instanceof AuthResult.Granted) {
                gate.authenticate(request, credentials, this::dispatch);
            } else {
                throw new NacosException(
                        NacosException.Kind.FORBIDDEN,
                        "Authentication failed: a form above %d bytes needs a valid accessToken"
                                .formatted(MAX_LOGIN_BODY_BYTES));
            }
        }

        private void readAndDispatch(Principal user) {
            readBody(
                    hasType("multipart/") ? MAX_UPLOAD_BYTES : NacosServer.MAX_REQUEST_BYTES,
                    () -> dispatch(user));
        }

        private void readBody(int maxBytes, Runnable next) {
            RequestBodyReader.read(
                    request,
                    maxBytes,
                    body ->
                            runOrFail(
                                    () -> {
                                        decode(body);
                                        next.run();
                                    }));
        }

        private void decode(byte[] body) {
            bodyBytes = body.length;
            if (hasType("multipart/")) {
                upload = parameters.decodeMultipart(body);
            } else if (hasType("application/json")) {
                upload = body;
            } else {
                parameters.decode(body);
            }
        }

        private boolean hasType(String prefix) {
            return contentType.regionMatches(true, 0, prefix, 0, prefix.length());
        }

        /// Hands the input over, because the request's handlers keep this object reachable.
        private void dispatch(Principal user) {
            NacosFields fields = parameters.take();
            NacosHttpCall call =
                    new NacosHttpCall(
                            request,
                            user,
                            routePath(request).startsWith("/v1/ns/") ? fields.asV1Naming() : fields,
                            upload);
            upload = new byte[0];
            call.runOrFail(() -> route.handler().accept(call));
        }

        void runOrFail(Runnable step) {
            try {
                step.run();
            } catch (NacosException rejected) {
                NacosHttpCall.fail(request, rejected);
            }
        }
    }
}
