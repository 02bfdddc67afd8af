package io.mainstay.client.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.mainstay.client.Credentials;
import io.mainstay.client.Tls;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.ServerFrame;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import javax.net.ssl.SSLException;

/// A [Transport] on grpc-java. Each connection attempt gets a new channel, so that the client
/// controls reconnects instead of gRPC.
public final class GrpcTransport implements Transport {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final MethodDescriptor<ClientFrame, ServerFrame> CONNECT =
            MethodDescriptor.<ClientFrame, ServerFrame>newBuilder()
                    .setType(MethodType.BIDI_STREAMING)
                    .setFullMethodName("mainstay.registry.v1.Registry/Connect")
                    .setRequestMarshaller(new MessageMarshaller<>(ClientFrame.parser()))
                    .setResponseMarshaller(new MessageMarshaller<>(ServerFrame.parser()))
                    .build();

    /// The full view of a large service arrives as one frame.
    private static final int MAX_FRAME_BYTES = 64 << 20;

    private static final int CONNECT_TIMEOUT_MS = 5_000;

    /// Spreads clients over the nodes behind one DNS name.
    private static final Map<String, ?> SHUFFLE_ADDRESSES =
            Map.of(
                    "loadBalancingConfig",
                    List.of(Map.of("pick_first", Map.of("shuffleAddressList", true))));

    private final Loop loop;
    private final Credentials credentials;
    private final @Nullable Tls tls;
    private final Set<GrpcStream> open = new HashSet<>();

    public GrpcTransport(Loop loop, Credentials credentials, @Nullable Tls tls) {
        this.loop = loop;
        this.credentials = credentials;
        this.tls = tls;
    }

    /// @throws SSLException if the trusted certificates cannot be loaded
    static NettyChannelBuilder channelBuilder(String address, Loop loop, @Nullable Tls tls)
            throws SSLException {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(target(address))
                        .executor(loop::execute)
                        .disableRetry()
                        .defaultServiceConfig(SHUFFLE_ADDRESSES)
                        .maxInboundMessageSize(MAX_FRAME_BYTES)
                        .withOption(
                                io.grpc.netty.shaded.io.netty.channel.ChannelOption
                                        .CONNECT_TIMEOUT_MILLIS,
                                CONNECT_TIMEOUT_MS);
        if (tls == null) {
            builder.usePlaintext();
        } else {
            try {
                SslContextBuilder ssl = GrpcSslContexts.forClient();
                Path trusted = tls.trusted();
                if (trusted != null) {
                    ssl.trustManager(trusted.toFile());
                }
                builder.sslContext(ssl.build());
            } catch (SSLException | IllegalArgumentException e) {
                throw new SSLException(
                        "Cannot load the trusted certificates: " + e.getMessage(), e);
            }
        }
        return builder;
    }

    static Metadata headers(String authorization) {
        Metadata headers = new Metadata();
        if (!authorization.isEmpty()) {
            headers.put(AUTHORIZATION, authorization);
        }
        return headers;
    }

    @Override
    public Stream open(String address, Listener listener) {
        NettyChannelBuilder builder;
        try {
            builder = channelBuilder(address, loop, tls);
        } catch (SSLException e) {
            loop.execute(() -> listener.ended(true, String.valueOf(e.getMessage())));
            return new NoOpStream();
        }
        // Read before the channel is created, because the application's token supplier may throw.
        String header = credentials.header();
        GrpcStream stream = new GrpcStream(builder.build(), listener);
        open.add(stream);
        stream.start(header);
        return stream;
    }

    /// Builds the gRPC target URI, escaping the brackets of an IPv6 address.
    static String target(String address) {
        try {
            return new URI("dns", "", "/" + address, null).toString();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("Invalid address '%s'.".formatted(address), e);
        }
    }

    @Override
    public void close() {
        Set.copyOf(open).forEach(GrpcStream::abandon);
    }

    /// Visible for tests.
    int openStreams() {
        return open.size();
    }

    private final class GrpcStream extends ClientCall.Listener<ServerFrame> implements Stream {
        private final ManagedChannel channel;
        private final ClientCall<ClientFrame, ServerFrame> call;
        private final Listener listener;
        private boolean closed;

        GrpcStream(ManagedChannel channel, Listener listener) {
            this.channel = channel;
            this.listener = listener;
            call = channel.newCall(CONNECT, CallOptions.DEFAULT);
        }

        void start(String header) {
            call.start(this, headers(header));
            call.request(1);
        }

        @Override
        public void send(ClientFrame frame) {
            if (!closed) {
                call.sendMessage(frame);
            }
        }

        @Override
        public void finish() {
            if (!closed) {
                call.halfClose();
            }
        }

        @Override
        public void abandon() {
            if (!closed) {
                closed = true;
                release();
            }
        }

        private void release() {
            open.remove(this);
            channel.shutdownNow();
        }

        @Override
        public void onMessage(ServerFrame frame) {
            if (!closed) {
                listener.received(frame);
                call.request(1);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (closed) {
                return;
            }
            closed = true;
            release();
            listener.ended(isRejection(status), errorMessage(status));
        }
    }

    static boolean isRejection(Status status) {
        return switch (status.getCode()) {
            case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT, UNIMPLEMENTED -> true;
            default -> false;
        };
    }

    static String errorMessage(Status status) {
        String text = status.getDescription();
        Throwable cause = status.getCause();
        while (cause != null && cause.getCause() != null) {
            cause = cause.getCause();
        }
        String reason = cause == null || cause.getMessage() == null ? "" : cause.getMessage();
        if (text == null) {
            return reason.isEmpty() ? "The node closed the stream: " + status.getCode() : reason;
        }
        return reason.isEmpty() || text.contains(reason) ? text : text + ": " + reason;
    }

    private static final class NoOpStream implements Stream {
        @Override
        public void send(ClientFrame frame) {}

        @Override
        public void finish() {}

        @Override
        public void abandon() {}
    }
}
