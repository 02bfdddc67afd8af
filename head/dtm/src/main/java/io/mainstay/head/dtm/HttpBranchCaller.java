package io.mainstay.head.dtm;

import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.head.web.CachingHostResolver;
import io.mainstay.head.web.UriAuthority;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.CallResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Calls branches as dtm does: with plain HTTP, JSON-RPC or gRPC; see [BranchProtocol].
///
/// An address begins with `http://`, `https://`, or `lb://service/path` for a service in the
/// registry, each optionally prefixed with `jsonrpc+`. A gRPC address is
/// `grpc://host:port/package.Service/Method`.
final class HttpBranchCaller implements BranchCaller, AutoCloseable {

    /// The limit per address. Further calls queue without a timeout.
    private static final int MAX_CONCURRENT_CALLS = 100;

    private static final Predicate<String> METHOD =
            Pattern.compile("/[^/]+/[^/]+").asMatchPredicate();

    private static final int CONNECT_MS = 3_000;

    /// Shorter than the usual keep-alive timeout of servers.
    private static final int IDLE_SECONDS = 4;

    private final Vertx vertx;
    private final OutboundPolicy policy;

    /// The loopback targets that the operator allows: `host` or `host:port`.
    private final List<String> localTargets;

    private final BranchLoadBalancer balancer;
    private final CachingHostResolver resolver;
    private final BranchUriCache uriCache = new BranchUriCache();
    private final HttpClientAgent client;

    /// Uses HTTP/2 without TLS.
    private final HttpClientAgent grpc;

    HttpBranchCaller(
            Vertx vertx,
            OutboundPolicy policy,
            List<String> localTargets,
            BranchLoadBalancer balancer,
            CachingHostResolver resolver) {
        this.vertx = vertx;
        this.policy = policy;
        this.localTargets = localTargets;
        this.balancer = balancer;
        this.resolver = resolver;
        this.client =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setConnectTimeout(CONNECT_MS)
                                .setKeepAliveTimeout(IDLE_SECONDS),
                        new PoolOptions().setHttp1MaxSize(MAX_CONCURRENT_CALLS));
        this.grpc =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setProtocolVersion(HttpVersion.HTTP_2)
                                .setHttp2ClearTextUpgrade(false)
                                .setConnectTimeout(CONNECT_MS)
                                .setHttp2KeepAliveTimeout(IDLE_SECONDS));
    }

    @Override
    public Optional<String> validateTarget(String target) {
        try {
            String address = httpAddress(target);
            URI uri = uriCache.parse(address);
            if (!address.startsWith("lb://")) {
                UriAuthority.of(uri);
            }
            return BranchProtocol.ofAddress(target) == BranchProtocol.GRPC
                            && !METHOD.test(String.valueOf(uri.getPath()))
                    ? Optional.of(
                            target
                                    + " has no gRPC method; use an address such as grpc://host:port/shop.Stock/Take")
                    : Optional.empty();
        } catch (URISyntaxException malformed) {
            return Optional.of("Invalid address %s: %s".formatted(target, malformed.getReason()));
        }
    }

    /// Returns the URL to request, without the protocol prefix.
    private static String httpAddress(String target) {
        String address = BranchProtocol.toClientAddress(target);
        return BranchProtocol.ofAddress(target) == BranchProtocol.GRPC
                ? "http://" + address
                : address;
    }

    @Override
    public void call(BranchCall call, Consumer<CallResult> done) {
        String target = httpAddress(call.target());
        if (target.startsWith("lb://")) {
            String rest = target.substring("lb://".length());
            int end = rest.indexOf('/');
            String service = end < 0 ? rest : rest.substring(0, end);
            String path = end < 0 ? "" : rest.substring(end);
            balancer.load(
                    call.namespace(),
                    service,
                    loaded -> {
                        if (!loaded.isApplied()) {
                            done.accept(CallResult.unknown(loaded.message()));
                            return;
                        }
                        balancer.next(call.namespace(), service)
                                .ifPresentOrElse(
                                        instance -> callAt(instance + path, call, done),
                                        () ->
                                                done.accept(
                                                        CallResult.unknown(
                                                                "no instance of service %s is up"
                                                                        .formatted(service))));
                    });
        } else {
            callAt(target, call, done);
        }
    }

    private void callAt(String target, BranchCall call, Consumer<CallResult> done) {
        URI uri;
        UriAuthority authority;
        try {
            uri = uriCache.parse(target);
            authority = UriAuthority.of(uri);
        } catch (URISyntaxException malformed) {
            done.accept(CallResult.unknown("invalid address: " + malformed.getMessage()));
            return;
        }
        AtomicBoolean isCompleted = new AtomicBoolean();
        Consumer<CallResult> once =
                result -> {
                    if (isCompleted.compareAndSet(false, true)) {
                        done.accept(result);
                    }
                };
        resolver.resolve(authority.host())
                .onFailure(
                        _ ->
                                once.accept(
                                        CallResult.unknown(
                                                authority.host() + " cannot be resolved")))
                .onSuccess(address -> call(call, uri, authority, address, once));
    }

    private boolean isLocalTarget(UriAuthority authority) {
        for (String target : localTargets) {
            if (target.equalsIgnoreCase(authority.host())
                    || target.equalsIgnoreCase(authority.host() + ":" + authority.port())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSecure(URI uri) {
        return uri.getScheme().equals("https");
    }

    private void call(
            BranchCall call,
            URI uri,
            UriAuthority authority,
            InetAddress address,
            Consumer<CallResult> done) {
        Optional<String> problem =
                policy.rejectionReason(
                        authority.host(), address, authority.port(), isLocalTarget(authority));
        if (problem.isPresent()) {
            done.accept(CallResult.unknown(problem.get()));
            return;
        }
        RequestOptions options =
                new RequestOptions()
                        .setServer(
                                SocketAddress.inetSocketAddress(
                                        authority.port(), address.getHostAddress()))
                        .setHost(authority.host())
                        .setPort(authority.port())
                        .setSsl(isSecure(uri));
        BranchCodec codec = BranchCodec.of(BranchProtocol.ofAddress(call.target()));
        Buffer body;
        try {
            body = codec.encodeRequest(call, uri, options);
        } catch (InvalidDtmRequestException unencodable) {
            done.accept(CallResult.unknown(String.valueOf(unencodable.getMessage())));
            return;
        }
        if (!authority.user().isEmpty()) {
            options.putHeader(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(
                                            authority.user().getBytes(StandardCharsets.UTF_8)));
        }
        call.headers().forEach(options::putHeader);
        Supplier<Future<CallResult>> exchange =
                () ->
                        (codec instanceof GrpcBranchCodec ? grpc : client)
                                .request(options)
                                .compose(request -> send(call, codec, body, request));
        exchange.get()
                .recover(
                        failure ->
                                // Usually the server has just closed an idle connection. A retry is
                                // safe, because branches must tolerate duplicate calls.
                                failure instanceof HttpClosedException
                                        ? exchange.get()
                                        : Future.failedFuture(failure))
                .onSuccess(done::accept)
                .onFailure(failure -> done.accept(CallResult.unknown(describe(failure))));
    }

    private static String describe(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.getClass().getSimpleName() : message;
    }

    /// Sends the request. The call's timeout starts here, once it has a connection.
    private Future<CallResult> send(
            BranchCall call, BranchCodec codec, Buffer body, HttpClientRequest request) {
        long timer =
                vertx.setTimer(
                        call.requestMs(),
                        _ ->
                                request.reset(
                                        0,
                                        new TimeoutFailure(
                                                "no response within %d ms"
                                                        .formatted(call.requestMs()))));
        return request.send(body)
                .compose(codec::decodeResponse)
                .onComplete(_ -> vertx.cancelTimer(timer));
    }

    private static final class TimeoutFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TimeoutFailure(String message) {
            super(message, null, false, false);
        }
    }

    @Override
    public void close() {
        client.close();
        grpc.close();
    }
}
