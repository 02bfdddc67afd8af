package io.mainstay.head.dtm;

import io.grpc.Status;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.rpc.UnaryCall;
import io.vertx.core.buffer.Buffer;

import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/// One call to a method of dtm's gRPC service.
///
/// @param encoder encodes the response message
record DtmGrpcExchange(
        UnaryCall call, Principal principal, Function<Map<String, Object>, Buffer> encoder)
        implements DtmExchange {

    @Override
    public ClientTraffic traffic() {
        return call.traffic();
    }

    @Override
    public BranchProtocol protocol() {
        return BranchProtocol.GRPC;
    }

    @Override
    public <T> Consumer<T> onLoop(Consumer<T> callback) {
        return outcome -> call.execute(() -> callback.accept(outcome));
    }

    @Override
    public void respond(Map<String, Object> value) {
        call.respond(encoder.apply(value).getBytes());
    }

    @Override
    public void respondWithError(int status, String result, String message) {
        Status code =
                switch (status) {
                    case 400 -> Status.INVALID_ARGUMENT;
                    case 409 -> Status.ABORTED;
                    case 425 -> Status.FAILED_PRECONDITION;
                    case 503 -> Status.UNAVAILABLE;
                    default -> Status.INTERNAL;
                };
        call.end(code.withDescription(message));
    }
}
