package io.mainstay.head.dtm;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.rpc.UnaryCall;
import io.vertx.core.buffer.Buffer;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Function;

/// Defines dtm's gRPC service: each method authorizes the client, decodes the message and calls its handler.
final class DtmGrpcRouter {
    private static final String SERVICE = "dtmgimp.Dtm";

    private interface RequestDecoder {
        byte[] json(ProtobufMessage message) throws InvalidDtmRequestException;
    }

    private record Method(
            Action action,
            DtmTransactionHandler.Operation call,
            RequestDecoder decoder,
            Function<Map<String, Object>, Buffer> encoder) {}

    private final Map<String, Method> methods;
    private final Authenticator authenticator;

    DtmGrpcRouter(
            DtmTransactionHandler handler, MessageTopicCalls topics, Authenticator authenticator) {
        this.methods =
                Map.of(
                        "NewGid",
                        new Method(
                                Action.WRITE,
                                (exchange, _) -> handler.newGid(exchange),
                                _ -> new byte[0],
                                DtmGrpcConverter::gid),
                        "Prepare",
                        withEmptyResponse(handler::prepare, DtmGrpcConverter::transaction),
                        "Submit",
                        withEmptyResponse(handler::submit, DtmGrpcConverter::transaction),
                        "Abort",
                        withEmptyResponse(handler::abort, DtmGrpcConverter::transaction),
                        "PrepareWorkflow",
                        new Method(
                                Action.WRITE,
                                handler::prepareWorkflow,
                                DtmGrpcConverter::transaction,
                                DtmGrpcConverter::progress),
                        "RegisterBranch",
                        withEmptyResponse(handler::register, DtmGrpcConverter::branch),
                        "Subscribe",
                        withEmptyResponse(topics::subscribe, DtmGrpcConverter::topic),
                        "Unsubscribe",
                        withEmptyResponse(topics::unsubscribe, DtmGrpcConverter::topic),
                        "DeleteTopic",
                        new Method(
                                Action.OPERATE,
                                topics::delete,
                                DtmGrpcConverter::topic,
                                _ -> Buffer.buffer()));
        this.authenticator = authenticator;
    }

    private static Method withEmptyResponse(
            DtmTransactionHandler.Operation call, RequestDecoder decoder) {
        return new Method(Action.WRITE, call, decoder, _ -> Buffer.buffer());
    }

    ServerServiceDefinition service() {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(SERVICE);
        methods.forEach(
                (name, method) ->
                        service.addMethod(
                                UnaryCall.method(
                                        SERVICE,
                                        name,
                                        authenticator,
                                        (call, principal, request) ->
                                                dispatch(name, method, call, principal, request))));
        return service.build();
    }

    private static void dispatch(
            String name, Method method, UnaryCall call, Principal principal, byte[] request) {
        if (!Authorizer.authorize(principal, method.action(), DtmRoute.transactionsOf(principal))
                .isAllowed()) {
            call.end(
                    Status.PERMISSION_DENIED.withDescription(
                            "User '%s' is not authorized to call /%s/%s"
                                    .formatted(principal.displayName(), SERVICE, name)));
            return;
        }
        DtmGrpcExchange exchange = new DtmGrpcExchange(call, principal, method.encoder());
        try {
            method.call()
                    .run(
                            exchange,
                            method.decoder().json(ProtobufMessage.read(ByteBuffer.wrap(request))));
        } catch (InvalidDtmRequestException invalid) {
            exchange.reject(invalid);
        }
    }
}
