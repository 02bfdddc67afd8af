package io.mainstay.head.etcd.transport;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.mainstay.head.etcd.call.EtcdErrors;
import io.mainstay.head.etcd.call.EtcdMethod;
import io.mainstay.head.etcd.call.EtcdNode;
import io.mainstay.head.rpc.BytesMarshaller;
import io.mainstay.head.rpc.UnaryCall;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the handler of a gRPC method.
public final class EtcdGrpcRouter extends HandlerRegistry {

    private final Map<String, ServerMethodDefinition<byte[], byte[]>> byName = new HashMap<>();

    public EtcdGrpcRouter(EtcdNode node, List<EtcdMethod> methods) {
        for (EtcdMethod method : methods) {
            String[] parts = method.name().split("/", 2);
            byName.put(
                    method.name(),
                    method.isStream()
                            ? stream(
                                    method.name(),
                                    (call, headers) ->
                                            EtcdStreamExchange.serve(node, method, call, headers))
                            : UnaryCall.methodWithoutLogin(
                                    parts[0],
                                    parts[1],
                                    (call, request) ->
                                            EtcdUnaryExchange.serve(node, method, call, request)));
        }
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        var method = byName.get(name);
        return method != null
                ? method
                : stream(
                        name,
                        (call, _) -> {
                            call.close(EtcdErrors.unsupported(name), new Metadata());
                            return new ServerCall.Listener<>() {};
                        });
    }

    private static ServerMethodDefinition<byte[], byte[]> stream(
            String name, ServerCallHandler<byte[], byte[]> handler) {
        return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .setFullMethodName(name)
                        .build(),
                handler);
    }
}
