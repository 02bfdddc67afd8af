package io.mainstay.head.dtm;

import io.mainstay.head.web.ConnectRule;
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
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Calls branches over HTTP, as dtm does: plainly, by JSON-RPC or by gRPC, see [Protocol]. Addresses are `http://`, `https://`, or `lb://service/path` for a service of the
/// registry; `jsonrpc+` may stand in front of each. Those of gRPC are `grpc://host:port/package.Service/Method`.
final class HttpBranches implements BranchCaller, AutoCloseable {

    /// Calls under way to one address; others wait for their turn, without a limit of time.
    private static final int AT_ONCE = 100;

    private static final Predicate<String> METHOD =
            Pattern.compile("/[^/]+/[^/]+").asMatchPredicate();

    private static final int CONNECT_MS = 3_000;

    /// Shorter than what servers usually keep an idle connection for.
    private static final int IDLE_SECONDS = 4;

    private final Vertx vertx;
    private final ConnectRule rule;
    private final Instances instances;
    private final HostNames names;
    private final Uris uris = new Uris();
    private final HttpClientAgent client;

    /// Speaks HTTP/2 without TLS.
    private final HttpClientAgent grpc;

    HttpBranches(Vertx vertx, ConnectRule rule, Instances instances, HostNames names) {
        this.vertx = vertx;
        this.rule = rule;
        this.instances = instances;
        this.names = names;
        this.client =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setConnectTimeout(CONNECT_MS)
                                .setKeepAliveTimeout(IDLE_SECONDS),
                        new PoolOptions().setHttp1MaxSize(AT_ONCE));
        this.grpc =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setProtocolVersion(HttpVersion.HTTP_2)
                                .setHttp2ClearTextUpgrade(false)
                                .setConnectTimeout(CONNECT_MS)
                                .setHttp2KeepAliveTimeout(IDLE_SECONDS));
    }

    @Override
    public Optional<String> objection(String target) {
        try {
            String address = address(target);
            URI uri = uris.of(address);
            if (!address.startsWith("lb://")) {
                Place.of(uri);
            }
            return Protocol.ofAddress(target) == Protocol.GRPC
                            && !METHOD.test(String.valueOf(uri.getPath()))
                    ? Optional.of(target + " names no method, as grpc://host:port/shop.Stock/Take")
                    : Optional.empty();
        } catch (URISyntaxException malformed) {
            return Optional.of(
                    "the address %s cannot be read: %s".formatted(target, malformed.getReason()));
        }
    }

    /// Without what says how it is spoken to.
    private static String address(String target) {
        String address = Protocol.told(target);
        return Protocol.ofAddress(target) == Protocol.GRPC ? "http://" + address : address;
    }

    @Override
    public void call(BranchCall call, Consumer<CallResult> done) {
        String target = address(call.target());
        if (target.startsWith("lb://")) {
            String rest = target.substring("lb://".length());
            int end = rest.indexOf('/');
            String service = end < 0 ? rest : rest.substring(0, end);
            Optional<String> instance = instances.next(service);
            if (instance.isEmpty()) {
                done.accept(CallResult.unknown("no instance of %s is up".formatted(service)));
                return;
            }
            target = instance.get() + (end < 0 ? "" : rest.substring(end));
        }
        URI uri;
        Place place;
        try {
            uri = uris.of(target);
            place = Place.of(uri);
        } catch (URISyntaxException malformed) {
            done.accept(
                    CallResult.unknown("the address cannot be read: " + malformed.getMessage()));
            return;
        }
        AtomicBoolean answered = new AtomicBoolean();
        Consumer<CallResult> once =
                result -> {
                    if (answered.compareAndSet(false, true)) {
                        done.accept(result);
                    }
                };
        names.resolve(place.host())
                .onFailure(_ -> once.accept(CallResult.unknown(place.host() + " is not known")))
                .onSuccess(address -> call(call, uri, place, address, once));
    }

    private static boolean isSecure(URI uri) {
        return uri.getScheme().equals("https");
    }

    private void call(
            BranchCall call, URI uri, Place place, InetAddress address, Consumer<CallResult> done) {
        Optional<String> objection = rule.objection(place.host(), address, place.port());
        if (objection.isPresent()) {
            done.accept(CallResult.unknown(objection.get()));
            return;
        }
        RequestOptions options =
                new RequestOptions()
                        .setServer(
                                SocketAddress.inetSocketAddress(
                                        place.port(), address.getHostAddress()))
                        .setHost(place.host())
                        .setPort(place.port())
                        .setSsl(isSecure(uri));
        Speech speech = Speech.of(Protocol.ofAddress(call.target()));
        Buffer body;
        try {
            body = speech.ask(call, uri, options);
        } catch (BadTransException unspeakable) {
            done.accept(CallResult.unknown(String.valueOf(unspeakable.getMessage())));
            return;
        }
        if (!place.user().isEmpty()) {
            options.putHeader(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(place.user().getBytes(StandardCharsets.UTF_8)));
        }
        call.headers().forEach(options::putHeader);
        Supplier<Future<CallResult>> exchange =
                () ->
                        (speech instanceof GrpcSpeech ? grpc : client)
                                .request(options)
                                .compose(request -> send(call, speech, body, request));
        exchange.get()
                .recover(
                        failure ->
                                // Mostly an idle connection that its server closed at this moment.
                                // Branches expect that a call comes twice.
                                failure instanceof HttpClosedException
                                        ? exchange.get()
                                        : Future.failedFuture(failure))
                .onSuccess(done::accept)
                .onFailure(failure -> done.accept(CallResult.unknown(told(failure))));
    }

    private static String told(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.getClass().getSimpleName() : message;
    }

    /// The call's time begins here, when it has a connection.
    private Future<CallResult> send(
            BranchCall call, Speech speech, Buffer body, HttpClientRequest request) {
        long timer =
                vertx.setTimer(
                        call.requestMs(),
                        _ ->
                                request.reset(
                                        0,
                                        new TimeoutFailure(
                                                "no answer within %d ms"
                                                        .formatted(call.requestMs()))));
        return request.send(body).compose(speech::answer).onComplete(_ -> vertx.cancelTimer(timer));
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
