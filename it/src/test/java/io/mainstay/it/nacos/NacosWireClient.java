package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.mainstay.head.rpc.BytesMarshaller;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Sends single gRPC messages, for what stock clients hide. JSON arguments use `'` for `"`, and a received
/// message has its type in the field `@`.
public final class NacosWireClient implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 60;

    private final ManagedChannel channel;
    private final String token;
    private final BlockingQueue<JsonNode> pushes = new LinkedBlockingQueue<>();
    private StreamObserver<byte[]> stream;

    /// @param address `host:port` of the HTTP port
    public NacosWireClient(String address, String token) {
        URI uri = URI.create("http://" + address);
        this.channel =
                NettyChannelBuilder.forAddress(uri.getHost(), uri.getPort() + 1000)
                        .usePlaintext()
                        .build();
        this.token = token;
    }

    public NacosWireClient setUp() throws InterruptedException {
        return setUp("config");
    }

    /// @param module `config` or `naming`
    NacosWireClient setUp(String module) throws InterruptedException {
        stream =
                ClientCalls.asyncBidiStreamingCall(
                        newCall(
                                "BiRequestStream/requestBiStream",
                                MethodDescriptor.MethodType.BIDI_STREAMING),
                        new StreamObserver<>() {
                            @Override
                            public void onNext(byte[] message) {
                                pushes.add(decode(message));
                            }

                            @Override
                            public void onError(Throwable cause) {
                                onCompleted();
                            }

                            @Override
                            public void onCompleted() {
                                pushes.add(
                                        JsonMapper.shared().createObjectNode().put("@", "closed"));
                            }
                        });
        stream.onNext(
                encode(
                        "ConnectionSetupRequest",
                        "{'clientVersion':'Nacos-Java-Client:v3.1.1','labels':{'source':'sdk','module':'%s'},'abilityTable':{}}"
                                .formatted(module)));
        awaitPush("SetupAckRequest");
        return this;
    }

    /// @param type `closed` for the end of the stream
    public JsonNode awaitPush(String type) throws InterruptedException {
        JsonNode push =
                Objects.requireNonNull(pushes.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), type);
        assertThat(push.path("@").asString()).isEqualTo(type);
        return push;
    }

    void ack(JsonNode push) {
        stream.onNext(
                encode(
                        "ConfigChangeNotifyResponse",
                        "{'resultCode':200,'requestId':" + push.path("requestId") + "}"));
    }

    public JsonNode call(String type, String json) throws Exception {
        return start(type, json).call();
    }

    /// Sends a request, and returns the wait for its response.
    Callable<JsonNode> start(String type, String json) {
        var response =
                ClientCalls.futureUnaryCall(
                        newCall("Request/request", MethodDescriptor.MethodType.UNARY),
                        encode(type, json));
        return () -> decode(response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    private ClientCall<byte[], byte[]> newCall(String name, MethodDescriptor.MethodType type) {
        return channel.newCall(
                MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
                        .setType(type)
                        .setFullMethodName(name)
                        .build(),
                CallOptions.DEFAULT);
    }

    private byte[] encode(String type, String json) {
        ByteString metadata =
                text(3, type)
                        .concat(field(7, text(1, "accessToken").concat(text(2, token))))
                        .concat(text(8, "127.0.0.1"));
        return field(2, metadata).concat(field(3, text(2, json.replace('\'', '"')))).toByteArray();
    }

    private static ByteString text(int number, String value) {
        return field(number, ByteString.copyFromUtf8(value));
    }

    private static ByteString field(int number, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(number, value)
                .build()
                .toByteString();
    }

    private static JsonNode decode(byte[] payload) {
        return ((ObjectNode) JsonMapper.shared().readTree(nested(payload, 3, 2)))
                .put("@", nested(payload, 2, 3));
    }

    private static String nested(byte[] payload, int outer, int inner) {
        try {
            ByteString message =
                    UnknownFieldSet.parseFrom(payload)
                            .getField(outer)
                            .getLengthDelimitedList()
                            .getFirst();
            return UnknownFieldSet.parseFrom(message)
                    .getField(inner)
                    .getLengthDelimitedList()
                    .getFirst()
                    .toStringUtf8();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
