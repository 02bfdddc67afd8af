package io.mainstay.client.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.mainstay.client.ClientOptions;
import io.mainstay.configuration.v1.WatchRequest;
import io.mainstay.configuration.v1.WatchResponse;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

/// A [DocumentTransport] on grpc-java. Confined to the event loop.
public final class GrpcDocumentTransport implements DocumentTransport {
    private static final MethodDescriptor<WatchRequest, WatchResponse> WATCH =
            MethodDescriptor.newBuilder(
                            new MessageMarshaller<>(WatchRequest.parser()),
                            new MessageMarshaller<>(WatchResponse.parser()))
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("mainstay.configuration.v1.Documents/Watch")
                    .build();

    /// The time allowed beyond a request's wait. It detects a frozen or unreachable node.
    private static final long TIMEOUT_MS = 10_000;

    private final Loop loop;
    private final ClientOptions options;
    private @Nullable ManagedChannel channel;
    private String channelAddress = "";
    private @Nullable ClientCall<WatchRequest, WatchResponse> current;

    public GrpcDocumentTransport(Loop loop, ClientOptions options) {
        this.loop = loop;
        this.options = options;
    }

    @Override
    public void watch(String address, WatchRequest request, Listener listener) {
        if (current != null) {
            current.cancel("Replaced by a newer request", null);
        }
        try {
            Metadata headers = GrpcTransport.headers(options.credentials().header());
            ClientCall<WatchRequest, WatchResponse> call =
                    channel(address)
                            .newCall(
                                    WATCH,
                                    CallOptions.DEFAULT.withDeadlineAfter(
                                            request.getWaitMs() + TIMEOUT_MS,
                                            TimeUnit.MILLISECONDS));
            current = call;
            call.start(new ResponseReader(call, listener), headers);
            call.request(1);
            call.sendMessage(request);
            call.halfClose();
        } catch (SSLException | RuntimeException e) {
            // The application's token supplier may throw.
            close();
            loop.execute(
                    () ->
                            listener.onFailure(
                                    e instanceof SSLException, String.valueOf(e.getMessage())));
        }
    }

    private ManagedChannel channel(String address) throws SSLException {
        if (channel == null || !address.equals(channelAddress)) {
            close();
            channelAddress = address;
            channel = GrpcTransport.channelBuilder(address, loop, options.tls()).build();
        }
        return channel;
    }

    @Override
    public void close() {
        current = null;
        if (channel != null) {
            channel.shutdownNow();
            channel = null;
        }
    }

    private final class ResponseReader extends ClientCall.Listener<WatchResponse> {
        private final ClientCall<?, ?> call;
        private final Listener listener;
        private @Nullable WatchResponse response;

        ResponseReader(ClientCall<?, ?> call, Listener listener) {
            this.call = call;
            this.listener = listener;
        }

        @Override
        public void onMessage(WatchResponse message) {
            response = message;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (current != call) {
                return;
            }
            current = null;
            if (status.isOk() && response != null) {
                listener.onResponse(response);
            } else {
                // During a rolling upgrade, only some nodes have the method.
                listener.onFailure(
                        GrpcTransport.isRejection(status)
                                && status.getCode() != Status.Code.UNIMPLEMENTED,
                        GrpcTransport.errorMessage(status));
            }
        }
    }
}
