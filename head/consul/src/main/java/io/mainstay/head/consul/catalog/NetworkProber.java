package io.mainstay.head.consul.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.head.consul.wire.GoDuration;
import io.mainstay.head.web.CachingHostResolver;
import io.mainstay.head.web.UriAuthority;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulHealth;
import io.mainstay.registry.consul.CheckProber;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.SocketAddress;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Runs HTTP, TCP and gRPC checks under the [OutboundPolicy], which also applies to each redirect. The output
/// omits the response body, so that a check cannot be used to read from the node's network.
public final class NetworkProber implements CheckProber {
    private static final int MAX_REDIRECTS = 10;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);

    private record Clients(
            Vertx vertx,
            CachingHostResolver resolver,
            Map<HttpKind, HttpClientAgent> http,
            NetClient tcp) {}

    /// @param namesServer whether to send SNI also for a name without a dot
    private record HttpKind(boolean isGrpc, boolean trustsAll, boolean namesServer) {
        HttpClientAgent create(Vertx vertx) {
            HttpClientOptions options =
                    new HttpClientOptions()
                            .setKeepAlive(isGrpc)
                            .setTrustAll(trustsAll)
                            .setVerifyHost(!trustsAll)
                            .setForceSni(namesServer);
            if (isGrpc) {
                options.setProtocolVersion(HttpVersion.HTTP_2)
                        .setHttp2ClearTextUpgrade(false)
                        .setUseAlpn(true)
                        .setAlpnVersions(List.of(HttpVersion.HTTP_2));
            }
            return vertx.createHttpClient(
                    options, new PoolOptions().setHttp1MaxSize(CheckProber.MAX_PENDING));
        }
    }

    private record Verdict(ConsulHealth status, String output) {}

    private final Supplier<Vertx> loops;
    private final Clock clock;
    private final OutboundPolicy policy;

    /// Created by the first probe, and closed with the loops. Guarded by this.
    private @Nullable Clients clients;

    public NetworkProber(Supplier<Vertx> loops, Clock clock, OutboundPolicy policy) {
        this.loops = loops;
        this.clock = clock;
        this.policy = policy;
    }

    private synchronized Clients clients() {
        if (clients == null) {
            Vertx vertx = loops.get();
            clients =
                    new Clients(
                            vertx,
                            new CachingHostResolver(vertx, clock),
                            new ConcurrentHashMap<>(),
                            vertx.createNetClient());
        }
        return clients;
    }

    static URI targetOf(ConsulCheck check) throws URISyntaxException {
        String address = check.definition().target().address();
        if (check.type().equals(ConsulCheck.HTTP)) {
            return requireHttp(new URI(address));
        }
        if (check.type().equals(ConsulCheck.GRPC)) {
            address = address.split("/", 2)[0];
        }
        if (!address.matches("[^/@?#]+:\\d+")) {
            throw new URISyntaxException(address, "expected host:port");
        }
        return new URI("tcp://" + address);
    }

    private static URI requireHttp(URI uri) throws URISyntaxException {
        if (!"http".equals(uri.getScheme()) && !"https".equals(uri.getScheme())) {
            throw new URISyntaxException(uri.toString(), "expected an http:// or https:// URL");
        }
        return uri;
    }

    @Override
    public void probe(ConsulCheck check, BiConsumer<ConsulHealth, String> done) {
        Probe probe = new Probe(clients(), check);
        probe.result
                .future()
                .onComplete(
                        verdict -> done.accept(verdict.status, verdict.output),
                        failure ->
                                done.accept(
                                        ConsulHealth.CRITICAL,
                                        Objects.requireNonNullElse(
                                                failure.getMessage(), failure.toString())));
        probe.clients.vertx.runOnContext(_ -> probe.start());
    }

    /// One run of a check. Its result closes all of its connections.
    private final class Probe {
        private final Clients clients;
        private final ConsulCheck check;
        private final ConsulCheck.Target target;
        private final int timeoutMs;
        private final Promise<Verdict> result = Promise.promise();
        private String firstHost = "";
        private int redirects;

        Probe(Clients clients, ConsulCheck check) {
            this.clients = clients;
            this.check = check;
            target = check.definition().target();
            timeoutMs = Math.clamp(check.definition().timeoutMs(), 1, Integer.MAX_VALUE);
        }

        void start() {
            // Creating a client can take seconds on a busy node, which is not the target's fault.
            if (check.type().equals(ConsulCheck.HTTP) || check.type().equals(ConsulCheck.GRPC)) {
                var _ = httpClient();
            }
            long timer =
                    clients.vertx.setTimer(
                            timeoutMs,
                            _ ->
                                    result.tryFail(
                                            "No response within " + GoDuration.format(timeoutMs)));
            result.future().onComplete(_ -> clients.vertx.cancelTimer(timer));
            try {
                URI uri = targetOf(check);
                UriAuthority authority = UriAuthority.of(uri);
                firstHost = authority.host();
                String method = target.method().isEmpty() ? "GET" : target.method();
                Future<Verdict> verdict =
                        switch (check.type()) {
                            case ConsulCheck.HTTP -> request(uri, method, target.body());
                            case ConsulCheck.GRPC -> call(authority);
                            default -> connect(authority);
                        };
                verdict.onComplete(result::tryComplete, result::tryFail);
            } catch (URISyntaxException malformed) {
                result.tryFail(malformed);
            }
        }

        private Future<SocketAddress> resolve(UriAuthority authority) {
            return clients.resolver
                    .resolve(authority.host())
                    .compose(
                            address ->
                                    policy.rejectionReason(
                                                    authority.host(),
                                                    address,
                                                    authority.port(),
                                                    false)
                                            .<Future<SocketAddress>>map(Future::failedFuture)
                                            .orElseGet(
                                                    () ->
                                                            Future.succeededFuture(
                                                                    SocketAddress.inetSocketAddress(
                                                                            authority.port(),
                                                                            address
                                                                                    .getHostAddress()))));
        }

        private String serverName(UriAuthority authority) {
            return target.tlsServerName().isEmpty() ? authority.host() : target.tlsServerName();
        }

        private HttpClientAgent httpClient() {
            return clients.http.computeIfAbsent(
                    new HttpKind(
                            target.isGrpc(),
                            target.skipsTlsVerification(),
                            !target.tlsServerName().isEmpty()),
                    kind -> kind.create(clients.vertx));
        }

        private Future<Verdict> connect(UriAuthority authority) {
            ConnectOptions options = new ConnectOptions().setTimeout(timeoutMs);
            if (target.usesTls()) {
                boolean trustsAll = target.skipsTlsVerification();
                options.setSsl(true)
                        .setHost(serverName(authority))
                        .setPort(authority.port())
                        .setSniServerName(
                                target.tlsServerName().isEmpty() ? null : target.tlsServerName())
                        .setSslOptions(
                                new ClientSSLOptions()
                                        .setTrustAll(trustsAll)
                                        .setHostnameVerificationAlgorithm(
                                                trustsAll ? "" : "HTTPS"));
            }
            return resolve(authority)
                    .compose(server -> clients.tcp.connect(options.setRemoteAddress(server)))
                    .onSuccess(socket -> socket.close())
                    .map(
                            new Verdict(
                                    ConsulHealth.PASSING,
                                    "%s connect %s: Success"
                                            .formatted(
                                                    target.usesTls() ? "TCP+TLS" : "TCP",
                                                    target.address())));
        }

        /// Bypasses the pool, in which probes of one server would share a connection.
        private Future<Verdict> call(UriAuthority authority) {
            HttpConnectOptions options =
                    new HttpConnectOptions()
                            .setHost(serverName(authority))
                            .setPort(authority.port())
                            .setSsl(target.usesTls())
                            .setConnectTimeout(timeoutMs);
            return resolve(authority)
                    .compose(server -> httpClient().connect(options.setServer(server)))
                    .compose(
                            connection -> {
                                connection.exceptionHandler(_ -> {});
                                result.future().onComplete(_ -> connection.close());
                                return GrpcHealthCall.check(connection, target.address());
                            })
                    .map(
                            new Verdict(
                                    ConsulHealth.PASSING,
                                    "gRPC check %s: success".formatted(target.address())));
        }

        private Future<Verdict> request(URI uri, String method, String body)
                throws URISyntaxException {
            UriAuthority authority = UriAuthority.of(uri);
            return resolve(authority)
                    .compose(
                            server ->
                                    httpClient()
                                            .request(
                                                    options(uri, authority, method)
                                                            .setServer(server)))
                    .compose(
                            request -> {
                                request.exceptionHandler(_ -> {})
                                        .connection()
                                        .exceptionHandler(_ -> {});
                                result.future().onComplete(_ -> request.connection().close());
                                return (body.isEmpty() ? request.send() : request.send(body))
                                        .compose(
                                                response ->
                                                        onResponse(
                                                                response.exceptionHandler(_ -> {}),
                                                                uri,
                                                                method,
                                                                body));
                            });
        }

        private RequestOptions options(URI uri, UriAuthority authority, String method) {
            MultiMap headers = MultiMap.caseInsensitiveMultiMap();
            // They may hold credentials, which a redirect must not take to another host.
            if (authority.host().equals(firstHost)) {
                target.headers().stream()
                        .map(header -> header.split(":", 2))
                        .forEach(header -> headers.add(header[0], header[1].strip()));
            }
            if (!authority.user().isEmpty()) {
                headers.set(
                        "Authorization",
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString(authority.user().getBytes(UTF_8)));
            }
            Map.of("User-Agent", "Consul Health Check", "Accept", "text/plain, text/*, */*")
                    .forEach(
                            (name, value) -> {
                                if (!headers.contains(name)) {
                                    headers.set(name, value);
                                }
                            });
            if (!target.tlsServerName().isEmpty() && !headers.contains("Host")) {
                headers.set("Host", uri.getRawAuthority().replaceFirst(".*@", ""));
            }
            String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
            return new RequestOptions()
                    .setMethod(HttpMethod.valueOf(method))
                    .setHost(serverName(authority))
                    .setPort(authority.port())
                    .setSsl(uri.getScheme().equals("https"))
                    .setURI(uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery())
                    .setHeaders(headers)
                    .setConnectTimeout(timeoutMs);
        }

        private Future<Verdict> onResponse(
                HttpClientResponse response, URI uri, String method, String body) {
            int status = response.statusCode();
            String location = response.getHeader("Location");
            if (REDIRECTS.contains(status)
                    && !target.ignoresRedirects()
                    && location != null
                    && ++redirects < MAX_REDIRECTS) {
                boolean keepsMethod = status >= 307 || method.equals("HEAD");
                try {
                    return request(
                            requireHttp(uri.resolve(new URI(location))),
                            keepsMethod ? method : "GET",
                            keepsMethod ? body : "");
                } catch (URISyntaxException malformed) {
                    return Future.failedFuture(malformed);
                }
            }
            ConsulHealth health =
                    status / 100 == 2
                            ? ConsulHealth.PASSING
                            : status == 429 ? ConsulHealth.WARNING : ConsulHealth.CRITICAL;
            return Future.succeededFuture(
                    new Verdict(
                            health,
                            "HTTP %s %s: %d"
                                    .formatted(
                                            method,
                                            target.address().replaceFirst("//[^/]*@", "//"),
                                            status)));
        }
    }
}
