package io.mainstay.head.nacos.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.mainstay.head.nacos.wire.NacosPayload;
import io.mainstay.head.nacos.wire.TestPayloads;
import io.mainstay.head.rpc.BytesMarshaller;

import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// One gRPC connection to a [TestNacosServer]. Like old clients, it does not wait for its setup.
public final class TestGrpcClient implements AutoCloseable {
    private final ManagedChannel channel;
    private final BlockingQueue<NacosPayload> pushes = new LinkedBlockingQueue<>();
    private final ClientCall<byte[], byte[]> stream;

    TestGrpcClient(String host, int port) {
        channel = NettyChannelBuilder.forAddress(host, port).usePlaintext().build();
        stream = start("BiRequestStream/requestBiStream", pushes);
        stream.sendMessage(TestPayloads.encode("ConnectionSetupRequest", Map.of(), "{}"));
    }

    public NacosPayload request(String type, String json) throws InterruptedException {
        return request(type, TestNacosServer.TOKEN, json);
    }

    NacosPayload request(String type, String token, String json) throws InterruptedException {
        BlockingQueue<NacosPayload> responses = new LinkedBlockingQueue<>();
        ClientCall<byte[], byte[]> call = start("Request/request", responses);
        call.sendMessage(TestPayloads.encode(type, Map.of("accessToken", token), json));
        call.halfClose();
        return take(responses);
    }

    /// Waits for the next push, and acks it.
    public NacosPayload nextPush() throws InterruptedException {
        NacosPayload push = take(pushes);
        String ack = "{\"requestId\":\"%s\"}".formatted(push.body().string("requestId"));
        stream.sendMessage(TestPayloads.encode("Response", Map.of(), ack));
        return push;
    }

    private static NacosPayload take(BlockingQueue<NacosPayload> messages)
            throws InterruptedException {
        NacosPayload message = messages.poll(1, TimeUnit.MINUTES);
        assertThat(message).as("a message from the server").isNotNull();
        return message;
    }

    private ClientCall<byte[], byte[]> start(String name, BlockingQueue<NacosPayload> received) {
        var method =
                MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .setFullMethodName(name)
                        .build();
        ClientCall<byte[], byte[]> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] message) {
                        received.add(new NacosPayload(message));
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        return call;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
