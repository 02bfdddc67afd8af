package io.mainstay.head.rpc;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.mainstay.access.api.Principal;
import io.mainstay.common.Requester;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.base.traffic.ClientTraffic;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// A gRPC call with one request and one response. It counts against the node's memory limits until
/// its handler responds, even if the client cancels it. Confined to the connection's event loop.
public final class UnaryCall {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryCall.class);
    private static final long REQUEST_TIMEOUT_SECONDS = 30;
    private static final Status NOT_ONE_MESSAGE =
            Status.INVALID_ARGUMENT.withDescription("The request must contain exactly one message");

    /// Handles the request of an authenticated client, and must end the call in bounded time.
    public interface Handler {
        void handle(UnaryCall call, Principal principal, byte[] request);
    }

    private final ServerCall<byte[], byte[]> call;
    private final Metadata headers;
    private final GrpcCallAccount account = GrpcCallAccount.current();
    private final ResponseScheduler.Permit responsePermit = account.responses().newPermit();
    private Runnable releaseHold = () -> {};
    private Runnable onCancel = () -> {};
    private boolean hasSentHeaders;
    private boolean isEnded;

    /// Also read by the raft driver threads.
    private volatile boolean isCancelled;

    private UnaryCall(ServerCall<byte[], byte[]> call, Metadata headers) {
        this.headers = headers;
        account.keepInput();
        account.responses().onRequest();
        this.call = call;
    }

    /// Defines a method for a [GrpcServer].
    public static ServerMethodDefinition<byte[], byte[]> method(
            String service, String name, Authenticator authenticator, Handler handler) {
        return define(service, name, call -> call.start(authenticator, handler));
    }

    /// Defines a method whose credentials are inside its request, so that the handler must authenticate.
    public static ServerMethodDefinition<byte[], byte[]> methodWithoutLogin(
            String service, String name, BiConsumer<UnaryCall, byte[]> handler) {
        return define(
                service,
                name,
                call -> {
                    RequestReader reader =
                            call
                            .new RequestReader((_, _, request) -> handler.accept(call, request));
                    reader.onAuthenticated(new AuthResult.Granted(Principal.ANONYMOUS));
                    return reader;
                });
    }

    /// Lets a method [#send] a bounded number of messages before it responds.
    public static ServerMethodDefinition<byte[], byte[]> withStreamedResponse(
            ServerMethodDefinition<byte[], byte[]> method) {
        return ServerMethodDefinition.create(
                method.getMethodDescriptor().toBuilder()
                        .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                        .build(),
                method.getServerCallHandler());
    }

    private static ServerMethodDefinition<byte[], byte[]> define(
            String service, String name, Function<UnaryCall, RequestReader> start) {
        return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName(MethodDescriptor.generateFullMethodName(service, name))
                        .build(),
                (call, headers) -> start.apply(new UnaryCall(call, headers)));
    }

    private RequestReader start(Authenticator authenticator, Handler handler) {
        RequestReader reader = new RequestReader(handler);
        Runnable release = account.hold();
        GrpcLogin.authenticate(
                authenticator,
                call,
                headers,
                result -> {
                    if (result instanceof AuthResult.Granted(Principal user)) {
                        traffic().identify(user, headers.get(GrpcLogin.USER_AGENT));
                        account.onLogin();
                    }
                    release.run();
                    execute(() -> reader.onAuthenticated(result));
                });
        return reader;
    }

    /// Runs a task on the call's event loop, and fails the call if it throws. Callable from any thread.
    public void execute(Runnable task) {
        try {
            account.loop().execute(() -> runSafely(task));
        } catch (RejectedExecutionException stopped) {
            LOG.debug("Dropped a gRPC response: the server has stopped", stopped);
        }
    }

    private void runSafely(Runnable task) {
        try {
            Requester requester = () -> isCancelled;
            requester.run(task);
        } catch (RuntimeException error) {
            LOG.error("Failed to handle {}", call.getMethodDescriptor().getFullMethodName(), error);
            end(Status.INTERNAL);
        }
    }

    /// Returns the attributes of the call's connection.
    public Attributes attributes() {
        return call.getAttributes();
    }

    public GrpcCallAccount account() {
        return account;
    }

    /// Returns the user of the client's certificate or address, or `null`.
    public @Nullable Principal implicitUser(Authenticator authenticator) {
        return GrpcLogin.implicitUser(authenticator, login(authenticator), headers);
    }

    public ClientLogin login(Authenticator authenticator) {
        return GrpcLogin.of(authenticator, call);
    }

    public ClientTraffic traffic() {
        return account.traffic();
    }

    /// Returns gRPC's call, for a protocol with its own authentication.
    public ServerCall<?, ?> serverCall() {
        return call;
    }

    public Metadata headers() {
        return headers;
    }

    /// Returns the permit to acquire before a large response is loaded. It closes with the stream.
    public ResponseScheduler.Permit responsePermit() {
        return responsePermit;
    }

    /// Whether the call was ended or cancelled.
    public boolean isEnded() {
        return isEnded;
    }

    /// Runs a task when the client cancels, or now if it has. The handler must still end the call.
    public void onCancel(Runnable task) {
        onCancel = task;
        if (isEnded) {
            task.run();
        }
    }

    /// Sends one message of a [streamed response][#withStreamedResponse].
    public void send(byte[] message) {
        if (!isEnded) {
            if (!hasSentHeaders) {
                hasSentHeaders = true;
                call.sendHeaders(new Metadata());
            }
            call.sendMessage(message);
        }
    }

    public void respond(byte[] response) {
        send(response);
        end(Status.OK);
    }

    /// Ends the call, unless it has ended.
    public void end(Status status) {
        releaseHold.run();
        if (!isEnded) {
            isEnded = true;
            call.close(status, new Metadata());
        }
    }

    private final class RequestReader extends ServerCall.Listener<byte[]> {
        private final Handler handler;
        private final ScheduledFuture<?> timeout;
        private @Nullable Principal principal;
        private byte @Nullable [] request;

        RequestReader(Handler handler) {
            this.handler = handler;
            this.timeout =
                    account.loop()
                            .schedule(this::onTimeout, REQUEST_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }

        private void onTimeout() {
            end(
                    Status.DEADLINE_EXCEEDED.withDescription(
                            "The request was not received within %d s"
                                    .formatted(REQUEST_TIMEOUT_SECONDS)));
        }

        void onAuthenticated(AuthResult result) {
            switch (result) {
                case AuthResult.Granted(Principal user) -> {
                    principal = user;
                    // One more than allowed, to detect it.
                    call.request(2);
                }
                case AuthResult.Denied _ ->
                        end(
                                Status.UNAUTHENTICATED.withDescription(
                                        "Authentication required: send valid credentials in the 'authorization' metadata."));
                case AuthResult.NeedsFullCheck _, AuthResult.Unavailable _ ->
                        end(
                                Status.UNAVAILABLE.withDescription(
                                        "Too many pending password checks or failed logins; retry in a second."));
            }
        }

        @Override
        public void onMessage(byte[] message) {
            if (request != null) {
                end(NOT_ONE_MESSAGE);
            }
            request = message;
        }

        @Override
        public void onHalfClose() {
            timeout.cancel(false);
            Principal user = principal;
            byte[] message = request;
            request = null;
            if (user == null || message == null) {
                end(NOT_ONE_MESSAGE);
            } else if (!isEnded) {
                releaseHold = account.hold();
                runSafely(() -> handler.handle(UnaryCall.this, user, message));
            }
        }

        @Override
        public void onCancel() {
            isEnded = true;
            isCancelled = true;
            timeout.cancel(false);
            onCancel.run();
            responsePermit.close();
        }

        @Override
        public void onComplete() {
            responsePermit.close();
            timeout.cancel(false);
        }
    }
}
