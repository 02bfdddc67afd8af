package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tests HTTP/2 and gRPC proxying with the official gRPC client and server.
class GrpcProxyingTest {

    private static final MethodDescriptor.Marshaller<String> TEXT =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(String value) {
                    return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
                }

                @Override
                public String parse(InputStream stream) {
                    try {
                        return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            };

    private static MethodDescriptor<String, String> method(MethodType type, String name) {
        return MethodDescriptor.newBuilder(TEXT, TEXT)
                .setType(type)
                .setFullMethodName("shop.Orders/" + name)
                .build();
    }

    private static final MethodDescriptor<String, String> ONE = method(MethodType.UNARY, "One");
    private static final MethodDescriptor<String, String> MANY =
            method(MethodType.SERVER_STREAMING, "Many");
    private static final MethodDescriptor<String, String> TALK =
            method(MethodType.BIDI_STREAMING, "Talk");

    @TempDir Path directory;
    private GatewayFixture gateway;
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void open() throws IOException {
        gateway = new GatewayFixture(directory);
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress("127.0.0.1", ReservedLoopbackPorts.reserve()))
                        .addService(
                                ServerServiceDefinition.builder("shop.Orders")
                                        .addMethod(
                                                ONE,
                                                ServerCalls.asyncUnaryCall(GrpcProxyingTest::one))
                                        .addMethod(
                                                MANY,
                                                ServerCalls.asyncServerStreamingCall(
                                                        GrpcProxyingTest::many))
                                        .addMethod(
                                                TALK,
                                                ServerCalls.asyncBidiStreamingCall(
                                                        GrpcProxyingTest::talk))
                                        .build())
                        .build()
                        .start();
        gateway.route("grpc", "http://127.0.0.1:" + server.getPort(), "Path=/shop.Orders/**");
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", gateway.port()).usePlaintext().build();
    }

    @AfterEach
    void close() throws InterruptedException {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        server.shutdownNow();
        gateway.close();
    }

    private static void one(String request, StreamObserver<String> reply) {
        if (request.equals("bad")) {
            Metadata trailers = new Metadata();
            trailers.put(Metadata.Key.of("why", Metadata.ASCII_STRING_MARSHALLER), "because");
            reply.onError(Status.FAILED_PRECONDITION.withDescription("no").asException(trailers));
            return;
        }
        reply.onNext("got " + request.length());
        reply.onCompleted();
    }

    private static void many(String request, StreamObserver<String> replies) {
        for (int i = 0; i < Integer.parseInt(request); i++) {
            replies.onNext("x".repeat(1_000) + i);
        }
        replies.onCompleted();
    }

    private static StreamObserver<String> talk(StreamObserver<String> replies) {
        return new StreamObserver<>() {
            @Override
            public void onNext(String value) {
                replies.onNext("re " + value);
            }

            @Override
            public void onError(Throwable gone) {
                replies.onError(gone);
            }

            @Override
            public void onCompleted() {
                replies.onCompleted();
            }
        };
    }

    @Test
    void callsOfEveryKindPass() throws Exception {
        assertThat(ClientCalls.blockingUnaryCall(channel, ONE, CallOptions.DEFAULT, "a"))
                .isEqualTo("got 1");
        assertThat(
                        ClientCalls.blockingUnaryCall(
                                channel, ONE, CallOptions.DEFAULT, "a".repeat(3_000_000)))
                .isEqualTo("got 3000000");
        Iterator<String> many =
                ClientCalls.blockingServerStreamingCall(channel, MANY, CallOptions.DEFAULT, "3000");
        int count = 0;
        while (many.hasNext()) {
            assertThat(many.next()).endsWith("x" + count++);
        }
        assertThat(count).isEqualTo(3_000);
        assertThat(conversation()).containsExactly("re 0", "re 1", "re 2");
    }

    private List<String> conversation() throws Exception {
        List<String> heard = new ArrayList<>();
        CompletableFuture<List<String>> all = new CompletableFuture<>();
        List<StreamObserver<String>> out = new ArrayList<>();
        out.add(
                ClientCalls.asyncBidiStreamingCall(
                        channel.newCall(TALK, CallOptions.DEFAULT),
                        new StreamObserver<>() {
                            @Override
                            public void onNext(String value) {
                                heard.add(value);
                                if (heard.size() == 3) {
                                    out.getFirst().onCompleted();
                                } else {
                                    out.getFirst().onNext("" + heard.size());
                                }
                            }

                            @Override
                            public void onError(Throwable failed) {
                                all.completeExceptionally(failed);
                            }

                            @Override
                            public void onCompleted() {
                                all.complete(heard);
                            }
                        }));
        out.getFirst().onNext("0");
        return all.get(60, TimeUnit.SECONDS);
    }

    @Test
    void aFailureKeepsItsStatusAndItsTrailers() {
        var trailers = new java.util.concurrent.atomic.AtomicReference<Metadata>();
        var heads = new java.util.concurrent.atomic.AtomicReference<Metadata>();
        var told =
                io.grpc.ClientInterceptors.intercept(
                        channel, MetadataUtils.newCaptureMetadataInterceptor(heads, trailers));
        assertThatThrownBy(
                        () -> ClientCalls.blockingUnaryCall(told, ONE, CallOptions.DEFAULT, "bad"))
                .hasMessage("FAILED_PRECONDITION: no");
        assertThat(trailers.get().get(Metadata.Key.of("why", Metadata.ASCII_STRING_MARSHALLER)))
                .isEqualTo("because");
    }

    @Test
    void downServiceIsReportedAndReconnectedAfterRestart() throws Exception {
        int port = server.getPort();
        server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        assertThatThrownBy(
                        () -> ClientCalls.blockingUnaryCall(channel, ONE, CallOptions.DEFAULT, "a"))
                .hasMessageContaining("502");
        server =
                NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
                        .addService(
                                ServerServiceDefinition.builder("shop.Orders")
                                        .addMethod(
                                                ONE,
                                                ServerCalls.asyncUnaryCall(GrpcProxyingTest::one))
                                        .build())
                        .build()
                        .start();
        assertThat(ClientCalls.blockingUnaryCall(channel, ONE, CallOptions.DEFAULT, "a"))
                .isEqualTo("got 1");
    }
}
