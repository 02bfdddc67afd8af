package io.mainstay.head.nacos.transport;

import io.mainstay.access.api.Principal;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.nacos.wire.NacosJson;
import io.mainstay.head.nacos.wire.NacosMessage;
import io.mainstay.head.nacos.wire.NacosPayload;
import io.mainstay.head.rpc.UnaryCall;

/// An authenticated request on the gRPC port.
public final class NacosGrpcCall extends NacosCall {
    private final UnaryCall call;
    private final NacosConnection connection;
    private final NacosPayload payload;
    private final NacosFields fields;
    private final String responseType;

    NacosGrpcCall(
            UnaryCall call,
            NacosConnection connection,
            Principal principal,
            NacosPayload payload,
            String responseType) {
        super(principal);
        this.call = call;
        this.connection = connection;
        this.payload = payload;
        this.fields = payload.body();
        this.responseType = responseType;
    }

    public NacosConnection connection() {
        return connection;
    }

    @Override
    public NacosFields fields() {
        return fields;
    }

    @Override
    public String header(String name) {
        return payload.header(name);
    }

    @Override
    public String clientIp() {
        return connection.clientIp();
    }

    @Override
    public String remoteIp() {
        return connection.remoteIp();
    }

    @Override
    public void execute(Runnable task) {
        call.execute(() -> runOrFail(task));
    }

    public void respond(NacosMessage response) {
        call.respond(response.bytes());
    }

    /// Responds with success and these fields.
    public void respond(NacosJson.Writer responseFields) {
        respond(NacosMessage.response(responseType, responseFields));
    }

    /// Uses the request's own response type, because clients treat an `ErrorResponse` as a broken connection.
    @Override
    public void fail(NacosException error) {
        fail(call, responseType, error.kind().status(), error.getMessage());
    }

    static void fail(UnaryCall call, String responseType, int errorCode, String message) {
        call.traffic().onError();
        call.respond(NacosMessage.error(responseType, errorCode, message).bytes());
    }
}
