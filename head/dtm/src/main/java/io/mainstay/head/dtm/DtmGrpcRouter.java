package io.mainstay.head.dtm;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.head.web.UnauthenticatedCallGuard;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Function;

/// Routes a call of dtm's gRPC service to its handler: finds the method, authenticates and
/// authorizes the client, and decodes the message.
final class DtmGrpcRouter implements Handler<HttpServerRequest> {

    static final String SERVICE = "/dtmgimp.Dtm/";

    /// The prefix of a gRPC message: a compression flag and the length.
    private static final int PREFIX_BYTES = 5;

    private interface RequestDecoder {
        byte[] json(ProtobufMessage message) throws InvalidDtmRequestException;
    }

    private record Method(
            Action action,
            DtmTransactionHandler.Operation call,
            RequestDecoder decoder,
            Function<Map<String, Object>, Buffer> encoder) {}

    private final Map<String, Method> methods;
    private final HttpAuthGate gate;
    private final UnauthenticatedCallGuard guard = new UnauthenticatedCallGuard();
    private final int maxBytes;

    DtmGrpcRouter(
            DtmTransactionHandler handler,
            MessageTopicCalls topics,
            Authenticator authenticator,
            int maxBytes) {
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
        this.gate =
                new HttpAuthGate(
                        authenticator,
                        (request, status, message) ->
                                DtmGrpcExchange.sendError(
                                        request,
                                        status == 401
                                                ? DtmGrpcExchange.UNAUTHENTICATED
                                                : DtmGrpcExchange.UNAVAILABLE,
                                        message));
        this.maxBytes = maxBytes;
    }

    private static Method withEmptyResponse(
            DtmTransactionHandler.Operation call, RequestDecoder decoder) {
        return new Method(Action.WRITE, call, decoder, _ -> Buffer.buffer());
    }

    @Override
    public void handle(HttpServerRequest request) {
        if (request.version() != HttpVersion.HTTP_2) {
            HttpResponses.reject(request, 505, "This port accepts only gRPC over HTTP/2.");
            return;
        }
        if (!guard.admit(request)) {
            return;
        }
        String path = String.valueOf(request.path());
        Method method =
                path.startsWith(SERVICE) ? methods.get(path.substring(SERVICE.length())) : null;
        if (method == null) {
            DtmGrpcExchange.sendError(
                    request, DtmGrpcExchange.UNIMPLEMENTED, "Unknown method " + path);
        } else {
            gate.authenticate(request, principal -> dispatch(request, method, principal));
        }
    }

    private void dispatch(HttpServerRequest request, Method method, Principal principal) {
        guard.onLogin(request);
        if (!Authorizer.authorize(principal, method.action(), DtmRoute.transactionsOf(principal))
                .isAllowed()) {
            DtmGrpcExchange.sendError(
                    request,
                    DtmGrpcExchange.PERMISSION_DENIED,
                    "User '%s' is not authorized to call %s"
                            .formatted(principal.displayName(), request.path()));
            return;
        }
        DtmGrpcExchange exchange = new DtmGrpcExchange(request, principal, method.encoder());
        RequestBodyReader.read(
                request,
                maxBytes,
                body -> {
                    try {
                        method.call().run(exchange, method.decoder().json(message(body)));
                    } catch (InvalidDtmRequestException invalid) {
                        exchange.reject(invalid);
                    }
                });
    }

    private static ProtobufMessage message(byte[] body) throws InvalidDtmRequestException {
        ByteBuffer in = ByteBuffer.wrap(body);
        if (in.remaining() < PREFIX_BYTES || in.get() != 0 || in.getInt() != in.remaining()) {
            throw new InvalidDtmRequestException(
                    "The request must contain exactly one uncompressed message");
        }
        return ProtobufMessage.read(in.slice());
    }
}
