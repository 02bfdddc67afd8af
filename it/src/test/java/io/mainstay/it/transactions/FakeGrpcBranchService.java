package io.mainstay.it.transactions;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;

import io.grpc.CallOptions;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// A gRPC service, built on the stock library, that accepts any method and records its calls.
final class FakeGrpcBranchService implements AutoCloseable {

    /// @param method the full name, such as `shop.Stock/Take`
    /// @param op the transaction operation from the headers
    record Call(String gid, String branch, String method, String op, String message) {}

    private static final MethodDescriptor.Marshaller<byte[]> BYTES =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(byte[] value) {
                    return new ByteArrayInputStream(value);
                }

                @Override
                public byte[] parse(InputStream stream) {
                    try {
                        return stream.readAllBytes();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            };

    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final Map<String, Status> statuses = new ConcurrentHashMap<>();
    private final Server server;

    FakeGrpcBranchService() throws IOException {
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .fallbackHandlerRegistry(
                                new HandlerRegistry() {
                                    @Override
                                    public ServerMethodDefinition<byte[], byte[]> lookupMethod(
                                            String name, @Nullable String authority) {
                                        return ServerMethodDefinition.create(
                                                method(name), handler(name));
                                    }
                                })
                        .build()
                        .start();
    }

    private static MethodDescriptor<byte[], byte[]> method(String name) {
        return MethodDescriptor.newBuilder(BYTES, BYTES)
                .setType(MethodType.UNARY)
                .setFullMethodName(name)
                .build();
    }

    private ServerCallHandler<byte[], byte[]> handler(String name) {
        return (call, headers) ->
                ServerCalls.asyncUnaryCall(
                                (byte[] message, StreamObserver<byte[]> reply) -> {
                                    calls.add(
                                            new Call(
                                                    header(headers, "dtm-gid"),
                                                    header(headers, "dtm-branch_id"),
                                                    name,
                                                    header(headers, "dtm-op"),
                                                    ByteString.copyFrom(message).toStringUtf8()));
                                    Status status = statuses.getOrDefault(name, Status.OK);
                                    if (status.isOk()) {
                                        reply.onNext(new byte[0]);
                                        reply.onCompleted();
                                    } else {
                                        reply.onError(status.asRuntimeException());
                                    }
                                })
                        .startCall(call, headers);
    }

    private static String header(Metadata headers, String name) {
        return String.valueOf(headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));
    }

    /// Sets the status for later calls of the method.
    void respond(String method, Status status) {
        statuses.put(method, status);
    }

    /// Returns the method's address in the form that dtm clients send.
    String address(String method) {
        return "127.0.0.1:" + server.getPort() + "/" + method;
    }

    /// Returns the calls of one transaction, in order.
    List<Call> callsOf(String gid) {
        return calls.stream().filter(call -> call.gid().equals(gid)).toList();
    }

    /// Calls a method of dtm's service and returns the fields of its response.
    ///
    /// @throws io.grpc.StatusRuntimeException if the call is rejected
    static UnknownFieldSet call(ManagedChannel dtm, String name, byte[] message)
            throws IOException {
        return UnknownFieldSet.parseFrom(
                ClientCalls.blockingUnaryCall(
                        dtm, method("dtmgimp.Dtm/" + name), CallOptions.DEFAULT, message));
    }

    /// Encodes a protobuf message whose fields are strings or nested messages.
    static byte[] message(Map<Integer, List<byte[]>> fields) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        fields.forEach(
                (number, values) -> {
                    Field.Builder field = Field.newBuilder();
                    values.forEach(value -> field.addLengthDelimited(ByteString.copyFrom(value)));
                    message.addField(number, field.build());
                });
        return message.build().toByteArray();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
