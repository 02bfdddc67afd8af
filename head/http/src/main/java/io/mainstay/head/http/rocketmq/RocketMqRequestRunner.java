package io.mainstay.head.http.rocketmq;

import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.rocketmq.admin.AdminSession;
import io.mainstay.rocketmq.admin.BrokerAdmin;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.broker.Broker;
import io.mainstay.rocketmq.broker.BrokerSession;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/// Runs a request on the [BrokerAdmin] as its caller, and maps failures to HTTP.
record RocketMqRequestRunner(AdminContext context) {

    /// @param work runs on another thread
    <T> void run(AdminRequest request, Function<AdminSession, T> work, Consumer<T> respond) {
        Broker broker = context.find(Broker.class);
        if (broker == null) {
            request.respondError(503, "rocketmq", "RocketMQ is not available on this node", "");
            return;
        }

        try {
            BrokerSession session =
                    broker.session(
                            request.principal().withHome(request.namespace()),
                            request.clientHost());
            CompletableFuture<Runnable> response =
                    context.get(BrokerAdmin.class)
                            .run(session, work)
                            .handle(
                                    (value, failure) ->
                                            failure == null
                                                    ? () -> respond.accept(value)
                                                    : () ->
                                                            fail(
                                                                    request,
                                                                    Objects.requireNonNull(
                                                                            BrokerException.causeOf(
                                                                                    failure))));
            request.whenDone(response, Runnable::run);
        } catch (BrokerException e) {
            fail(request, e);
        } catch (BadRequestException invalid) {
            request.reject(invalid);
        }
    }

    void run(AdminRequest request, Function<AdminSession, Record> work) {
        run(request, work, body -> request.respond(200, body));
    }

    private static void fail(AdminRequest request, BrokerException failure) {
        int status =
                switch (failure.reason()) {
                    case DENIED -> 403;
                    case NO_TOPIC, NO_MESSAGE -> 404;
                    case UNAVAILABLE, UNKNOWN -> 503;
                    default -> 400;
                };
        BrokerException.Reason code =
                switch (failure.reason()) {
                    case INVALID_TOPIC, INVALID_GROUP -> BrokerException.Reason.INVALID;
                    default -> failure.reason();
                };
        request.respondError(status, code.name(), String.valueOf(failure.getMessage()), "");
    }
}
