package io.mainstay.head.nacos.transport;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosMessage;
import io.mainstay.head.nacos.wire.NacosPayload;
import io.mainstay.head.rpc.BytesMarshaller;
import io.mainstay.head.rpc.GrpcCallAccount;
import io.mainstay.head.rpc.UnaryCall;

import java.util.List;

/// Defines Nacos's two gRPC methods, and dispatches requests by their type.
final class NacosGrpcRouter {
    static final String ERROR_RESPONSE = "ErrorResponse";

    // The codes of an ErrorResponse.
    private static final int SERVER_UNAVAILABLE = 300;
    private static final int UNKNOWN_CONNECTION = 301;
    private static final int UNKNOWN_REQUEST = 302;

    private static final NacosMessage HEALTHY =
            NacosMessage.response("HealthCheckResponse", _ -> {});

    private final NacosRoutes routes;
    private final NacosConnections connections;

    NacosGrpcRouter(NacosRoutes routes, NacosConnections connections) {
        this.routes = routes;
        this.connections = connections;
    }

    List<ServerServiceDefinition> services() {
        MethodDescriptor<byte[], byte[]> stream =
                MethodDescriptor.newBuilder(BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .setFullMethodName("BiRequestStream/requestBiStream")
                        .build();
        return List.of(
                ServerServiceDefinition.builder("Request")
                        .addMethod(
                                UnaryCall.methodWithoutLogin("Request", "request", this::onRequest))
                        .build(),
                ServerServiceDefinition.builder("BiRequestStream")
                        .addMethod(
                                stream,
                                (call, _) ->
                                        connections
                                                .of(call.getAttributes(), GrpcCallAccount.current())
                                                .openStream(call))
                        .build());
    }

    private void onRequest(UnaryCall call, byte[] request) {
        NacosPayload payload;
        String type;
        try {
            payload = new NacosPayload(request);
            type = payload.type();
        } catch (NacosException malformed) {
            call.end(Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()));
            return;
        }
        if (type.equals("ServerCheckRequest")) {
            checkServer(call);
        } else {
            NacosConnection connection = connections.of(call.attributes(), call.account());
            connection.afterSetup(() -> dispatch(call, connection, type, payload));
        }
    }

    private void checkServer(UnaryCall call) {
        if (connections.isStopping()) {
            NacosGrpcCall.fail(call, ERROR_RESPONSE, SERVER_UNAVAILABLE, "The node is stopping");
            return;
        }
        NacosConnection connection = connections.of(call.attributes(), call.account());
        connection.onServerCheck();
        String id = connection.id();
        call.respond(
                NacosMessage.response(
                                "ServerCheckResponse",
                                out ->
                                        out.writeStringProperty("connectionId", id)
                                                .writeBooleanProperty(
                                                        "supportAbilityNegotiation", true))
                        .bytes());
    }

    private void dispatch(
            UnaryCall call, NacosConnection connection, String type, NacosPayload payload) {
        connection.onActivity();
        NacosRoutes.GrpcRoute route = routes.findGrpc(type);
        if (!connection.isRegistered()) {
            NacosGrpcCall.fail(
                    call, ERROR_RESPONSE, UNKNOWN_CONNECTION, "Connection is unregistered.");
        } else if (type.equals("HealthCheckRequest")) {
            call.respond(HEALTHY.bytes());
        } else if (route == null) {
            NacosGrpcCall.fail(
                    call, ERROR_RESPONSE, UNKNOWN_REQUEST, "Unsupported request type " + type);
        } else {
            try {
                NacosGrpcCall request =
                        new NacosGrpcCall(
                                call,
                                connection,
                                connection.authenticate(call, payload),
                                payload,
                                route.responseType());
                request.runOrFail(() -> route.handler().accept(request));
            } catch (NacosException rejected) {
                NacosGrpcCall.fail(
                        call,
                        route.responseType(),
                        rejected.kind().status(),
                        rejected.getMessage());
            }
        }
    }
}
