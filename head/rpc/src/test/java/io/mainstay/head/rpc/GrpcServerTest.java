package io.mainstay.head.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ConnectionLimiter;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;

class GrpcServerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// Allows 50 connections, 128 KiB before the login and 256 KiB after it.
    private final GrpcBudget budget =
            new GrpcBudget(
                    new ConnectionLimiter("gRPC", 50),
                    new ConnectionLimiter("unauthenticated gRPC", 25),
                    MemoryPool.withLimit(128 << 10),
                    MemoryPool.withLimit(256 << 10),
                    MemoryPool.withLimit((2 << 20) / 3));

    private final Queue<UnaryCall> waiting = new ConcurrentLinkedQueue<>();
    private final Queue<Status.Code> ended = new ConcurrentLinkedQueue<>();
    private final AtomicInteger streams = new AtomicInteger();
    private final AtomicInteger messages = new AtomicInteger();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final ServerMethodDefinition<byte[], byte[]> unary =
            UnaryCall.method(
                    "t", "Wait", Authenticator.allowAll(), (call, _, _) -> waiting.add(call));

    /// A method that reads messages and never logs in.
    private final MethodDescriptor<byte[], byte[]> stream =
            unary.getMethodDescriptor().toBuilder()
                    .setFullMethodName("t/Stream")
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .build();

    private final GrpcServer server =
            new GrpcServer(
                    budget,
                    ProtocolTraffic.untracked("test"),
                    new GrpcServer.CallLimits(1 << 20, 32 << 10, 200),
                    builder ->
                            builder.addService(
                                    ServerServiceDefinition.builder("t")
                                            .addMethod(unary)
                                            .addMethod(
                                                    stream.toBuilder()
                                                            .setFullMethodName("t/Invalid")
                                                            .setRequestMarshaller(
                                                                    new RejectingMarshaller())
                                                            .build(),
                                                    this::startStream)
                                            .addMethod(stream, this::startStream)
                                            .build()));
    private int port;

    private ServerCall.Listener<byte[]> startStream(
            ServerCall<byte[], byte[]> call, Metadata headers) {
        streams.incrementAndGet();
        call.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
                messages.incrementAndGet();
            }
        };
    }

    @BeforeEach
    void listen() throws Exception {
        server.listen("test", "127.0.0.1", 0, null, null);
        port = server.endpoints().getFirst().port();
    }

    @AfterEach
    void allMemoryIsReleased() throws Exception {
        try (server) {
            for (AutoCloseable client : clients) {
                client.close();
            }
            respondToAll();
            until(
                    () ->
                            budget.anonymous().usedBytes() == 0
                                    && budget.output().usedBytes() == 0
                                    && budget.loggedIn().usedBytes() == 0);
        }
    }

    private void respondToAll() {
        waiting.forEach(call -> call.execute(() -> call.respond(new byte[0])));
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(5)).atMost(TIMEOUT).until(condition);
    }

    private ManagedChannel connect() {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port)
                        .usePlaintext()
                        .disableRetry()
                        .build();
        clients.add(channel::shutdownNow);
        return channel;
    }

    private ClientCall<byte[], byte[]> start(
            ManagedChannel channel, MethodDescriptor<byte[], byte[]> method, int metadataBytes) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("padding", Metadata.ASCII_STRING_MARSHALLER),
                "x".repeat(metadataBytes));
        ClientCall<byte[], byte[]> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.add(status.getCode());
                    }
                },
                headers);
        call.request(1);
        return call;
    }

    @Test
    void openCallsEndAsUnavailableWhenTheServerStops() {
        ManagedChannel channel = connect();
        start(channel, stream, 1).sendMessage(new byte[1]);
        until(() -> messages.get() == 1);

        server.close();

        until(() -> !ended.isEmpty());
        assertThat(ended).containsExactly(Status.Code.UNAVAILABLE);
    }

    /// Makes calls, and returns how many reached the handler.
    private int call(ManagedChannel channel, int calls, int bytes) {
        int before = waiting.size();
        ended.clear();
        for (int i = 0; i < calls; i++) {
            var call = start(channel, unary.getMethodDescriptor(), 1);
            call.sendMessage(new byte[bytes]);
            call.halfClose();
        }
        until(() -> waiting.size() - before + ended.size() == calls);
        return waiting.size() - before;
    }

    /// Opens an HTTP/2 connection, and sends the bytes once the server has accepted it.
    private Socket sendRaw(String hex) throws IOException {
        Socket socket = new Socket("127.0.0.1", port);
        clients.add(socket);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        assertThat(socket.getInputStream().read()).isZero();
        String preface =
                HexFormat.of().formatHex("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8));
        socket.getOutputStream()
                .write(HexFormat.of().parseHex(preface + "000000040000000000" + hex));
        return socket;
    }

    /// Returns whether the server closes the connection before it responds to a ping.
    private static boolean isClosed(Socket socket) throws IOException {
        try {
            socket.getOutputStream()
                    .write(HexFormat.of().parseHex("000008060000000000" + "7e".repeat(8)));
            for (int matched = 0; matched < 8; ) {
                int next = socket.getInputStream().read();
                if (next < 0) {
                    return true;
                }
                matched = next == 0x7e ? matched + 1 : 0;
            }
            return false;
        } catch (SocketException reset) {
            return true;
        }
    }

    @Test
    void loggedInCallsAreBoundedAndAnotherClientStillWorks() {
        assertThat(call(connect(), 150, 10)).isBetween(40, 64);
        assertThat(ended).containsOnly(Status.Code.UNAVAILABLE);

        assertThat(call(connect(), 1, 10)).isOne();
        respondToAll();
        until(() -> Collections.frequency(ended, Status.Code.OK) == waiting.size());
        assertThat(call(connect(), 30, 10)).isEqualTo(30);
    }

    @Test
    void cancelledCallsCountUntilTheirHandlersRespond() {
        ManagedChannel first = connect();
        call(first, 150, 10);
        long bytes = budget.loggedIn().usedBytes();
        first.shutdownNow();
        until(() -> ended.size() == 150 && budget.loggedIn().usedBytes() > bytes);

        assertThat(call(connect(), 10, 10)).isOne();
    }

    @Test
    void onlyOneMessageMayExceedTheBudget() {
        ManagedChannel channel = connect();

        assertThat(call(channel, 1, 1 << 20)).isOne();
        assertThat(call(channel, 1, 10_000)).isZero();
        assertThat(call(connect(), 1, 10_000)).isZero();
        assertThat(ended).containsOnly(Status.Code.UNAVAILABLE);
    }

    @ParameterizedTest
    @CsvSource({"1, 20, 32", "30000, 3, 5"})
    void callsBeforeTheLoginAreBoundedWithTheirMetadata(int metadataBytes, int min, int max) {
        ManagedChannel channel = connect();
        for (int i = 0; i < 50; i++) {
            start(channel, stream, metadataBytes);
        }
        until(() -> streams.get() + ended.size() == 50);

        assertThat(streams).hasValueBetween(min, max);
        assertThat(call(connect(), 30, 10)).isEqualTo(30);
    }

    @Test
    void receivedMessagesOfAStreamNoLongerCount() {
        var call = start(connect(), stream, 1);
        for (int i = 0; i < 2_000; i++) {
            call.sendMessage(new byte[i]);
        }

        until(() -> messages.get() == 2_000 && budget.anonymous().usedBytes() == 0);
        assertThat(ended).isEmpty();
    }

    /// An incomplete frame header, an incomplete payload, and a header block without its end.
    @ParameterizedTest
    @ValueSource(strings = {"0040", "00400001040000000183", "00000101000000000183"})
    void incompleteFramesAreBounded(String hex) throws IOException {
        MemoryPool used = budget.anonymous();
        while (used.usedBytes() < 2 * budget.anonymous().limitBytes()) {
            long before = used.usedBytes();
            sendRaw(hex);
            until(() -> used.usedBytes() > before);
        }
        long full = used.usedBytes();

        sendRaw(hex).getInputStream().readAllBytes();

        assertThat(used.usedBytes()).isEqualTo(full);
        assertThat(call(connect(), 1, 10)).isOne();
    }

    @Test
    void idleConnectionsMakeRoomAndThoseWithACallStay() throws IOException {
        call(connect(), 1, 10);
        Socket oldest = sendRaw("");
        assertThat(isClosed(oldest)).isFalse();
        for (int i = 0; i < 200; i++) {
            sendRaw("");
        }

        assertThat(isClosed(oldest)).isTrue();
        respondToAll();
        until(() -> !ended.isEmpty());
        assertThat(ended).containsExactly(Status.Code.OK);
    }

    @Test
    void connectionsWithoutALoginGetHalfOfTheLimit() throws IOException {
        Socket oldest = sendRaw("");
        for (int i = 0; i < 25; i++) {
            sendRaw("");
        }

        until(() -> isClosed(oldest));
    }

    /// Returns a HEADERS frame that starts a call on stream 1.
    private static String headers(String path, String... namesAndValues) throws Exception {
        var headers =
                new DefaultHttp2Headers()
                        .method("POST")
                        .scheme("http")
                        .path(path)
                        .add("content-type", "application/grpc")
                        .add("te", "trailers");
        for (int i = 0; i < namesAndValues.length; i += 2) {
            headers.add(namesAndValues[i], namesAndValues[i + 1]);
        }
        ByteBuf block = Unpooled.buffer();
        try (var encoder = new DefaultHttp2HeadersEncoder()) {
            encoder.encodeHeaders(1, headers, block);
        }
        return "%06x010400000001%s".formatted(block.readableBytes(), ByteBufUtil.hexDump(block));
    }

    @Test
    void theAuthorityCountsAsMetadata() throws Exception {
        assertThat(isClosed(sendRaw(headers("/t/Stream", ":authority", "x".repeat(15_000)))))
                .isFalse();

        assertThat(budget.anonymous().usedBytes()).isGreaterThan(10_000);
    }

    @Test
    void responsesThatWaitForFlowControlAreBounded() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            sockets.add(sendRaw(headers("/t/Wait") + "000005000100000001" + "0000000000"));
            until(() -> !waiting.isEmpty());
            UnaryCall call = waiting.remove();
            call.execute(() -> call.respond(new byte[1 << 20]));
            until(() -> budget.output().usedBytes() > budget.output().limitBytes());
        }

        until(() -> isClosed(sockets.getLast()));
        assertThat(isClosed(sockets.getFirst())).isFalse();
        call(connect(), 1, 10);
        respondToAll();
        until(() -> ended.contains(Status.Code.OK));
    }

    @Test
    void streamErrorsAreNotLogged() throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(output, new SimpleFormatter());
        var log = java.util.logging.Logger.getLogger("io.grpc");
        log.addHandler(handler);
        try {
            // Opens stream 3, and sends data on stream 1, which that has closed.
            assertThat(isClosed(sendRaw("000003010400000003838486" + "00000100000000000100")))
                    .isFalse();
            assertThat(isClosed(sendRaw(headers("/t/Stream", "grpc-timeout", "x")))).isFalse();
            // A message above the size limit.
            assertThat(
                            isClosed(
                                    sendRaw(
                                            headers("/t/Stream")
                                                    + "000005000000000001"
                                                    + "007fffffff")))
                    .isFalse();
            // A message that is not valid gzip.
            assertThat(
                            isClosed(
                                    sendRaw(
                                            headers("/t/Stream", "grpc-encoding", "gzip")
                                                    + "000007000000000001"
                                                    + "01000000020000")))
                    .isFalse();
            // A message that its marshaller rejects.
            assertThat(
                            isClosed(
                                    sendRaw(
                                            headers("/t/Invalid")
                                                    + "000005000000000001"
                                                    + "0000000000")))
                    .isFalse();
        } finally {
            log.removeHandler(handler);
        }

        handler.flush();
        assertThat(output.toString(UTF_8)).isEmpty();
    }

    private static final class RejectingMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return InputStream.nullInputStream();
        }

        @Override
        public byte[] parse(InputStream input) {
            throw Status.INTERNAL.asRuntimeException();
        }
    }
}
