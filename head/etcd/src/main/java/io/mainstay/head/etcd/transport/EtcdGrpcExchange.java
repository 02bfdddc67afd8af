package io.mainstay.head.etcd.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.etcd.call.EtcdCall;
import io.mainstay.head.etcd.call.EtcdErrors;
import io.mainstay.head.etcd.call.EtcdExchange;
import io.mainstay.head.etcd.call.EtcdMethod;
import io.mainstay.head.etcd.call.EtcdNode;
import io.mainstay.head.etcd.call.EtcdTokenAuthenticator;
import io.mainstay.head.rpc.GrpcCallAccount;
import io.mainstay.head.rpc.GrpcLogin;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/// The parts that unary and streaming gRPC calls share: metadata, login and decoding.
abstract class EtcdGrpcExchange implements EtcdExchange {

    private static final Map<String, Metadata.Key<String>> KEYS = new ConcurrentHashMap<>();

    private final EtcdNode node;
    private final EtcdMethod method;
    private final ServerCall<?, ?> grpc;
    private final Metadata headers;
    private final GrpcCallAccount account;
    private @Nullable EtcdCall call;
    private boolean isCancelled;

    EtcdGrpcExchange(
            EtcdNode node,
            EtcdMethod method,
            ServerCall<?, ?> grpc,
            Metadata headers,
            GrpcCallAccount account) {
        this.node = node;
        this.method = method;
        this.grpc = grpc;
        this.headers = headers;
        this.account = account;
    }

    final void start() {
        if (method.action() == null) {
            open(Principal.ANONYMOUS);
            return;
        }
        String token = header("token");
        AuthCredentials credentials =
                EtcdTokenAuthenticator.parse(token == null ? header("authorization") : token);
        Runnable release = account.hold();
        GrpcLogin.authenticate(
                node.authenticator(),
                grpc,
                headers,
                credentials,
                result -> {
                    release.run();
                    account.runOnLoop(() -> onLogin(result, credentials != null));
                });
    }

    private void onLogin(AuthResult result, boolean hasCredentials) {
        switch (result) {
            case AuthResult.Granted(Principal user) -> {
                account.traffic().identify(user, header("user-agent"));
                account.onLogin();
                open(user);
            }
            case AuthResult.Denied _ ->
                    end(hasCredentials ? EtcdErrors.INVALID_TOKEN : EtcdErrors.USER_EMPTY);
            case AuthResult.NeedsFullCheck _, AuthResult.Unavailable _ ->
                    end(EtcdErrors.LOGIN_UNAVAILABLE);
        }
    }

    private void open(Principal user) {
        if (isCancelled) {
            end(Status.CANCELLED);
        } else {
            call = new EtcdCall(node, method, this, user);
            call.start();
        }
    }

    final void ifOpen(Consumer<EtcdCall> action) {
        if (call != null) {
            action.accept(call);
        }
    }

    final void receive(byte[] request) {
        ifOpen(open -> open.onMessage(() -> decode(request)));
    }

    private Message decode(byte[] request) {
        try {
            return method.prototype().getParserForType().parseFrom(request);
        } catch (InvalidProtocolBufferException malformed) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("Malformed request: " + malformed.getMessage())
                    .asRuntimeException();
        }
    }

    final void cancel() {
        isCancelled = true;
        ifOpen(open -> open.end(Status.CANCELLED));
    }

    @Override
    public final ScheduledExecutorService loop() {
        return account.loop();
    }

    @Override
    public final @Nullable String header(String name) {
        return headers.get(
                KEYS.computeIfAbsent(
                        name, key -> Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER)));
    }

    @Override
    public final @Nullable SocketAddress localAddress() {
        return grpc.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
    }

    @Override
    public final boolean isTls() {
        return grpc.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null;
    }

    @Override
    public final ClientLogin login() {
        return GrpcLogin.of(node.authenticator(), grpc);
    }

    @Override
    public final boolean isWritable() {
        return grpc.isReady();
    }

    @Override
    public final Runnable hold() {
        return account.hold();
    }
}
