package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Barrier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

import java.util.function.Supplier;

/// The HTTP endpoint that the node calls to compensate a saga step.
final class CompensationHandler {

    /// Followed by the name of the step.
    static final String PATH = "/mainstay/compensations/";

    private static final Logger LOG = LoggerFactory.getLogger(CompensationHandler.class);

    private final SagaStepRegistry steps;
    private final BeanFactory beans;
    private final Supplier<TransactionalBarrierRunner> barrierRunner;
    private final SpringJsonCodec json;

    CompensationHandler(
            SagaStepRegistry steps,
            BeanFactory beans,
            Supplier<TransactionalBarrierRunner> barrierRunner,
            SpringJsonCodec json) {
        this.steps = steps;
        this.beans = beans;
        this.barrierRunner = barrierRunner;
        this.json = json;
    }

    ServerResponse handle(ServerRequest request) throws Exception {
        String name = request.pathVariable("step");
        SagaStep step = steps.findByName(name);
        if (step == null) {
            return textResponse(
                    HttpStatus.NOT_FOUND, "Unknown saga step in this version of the application");
        }
        Barrier barrier;
        try {
            barrier = Barrier.of(request.uri().getRawQuery());
        } catch (IllegalArgumentException e) {
            return textResponse(HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
        }
        String payload = request.body(String.class);
        try {
            barrierRunner
                    .get()
                    .run(
                            barrier,
                            () -> {
                                step.compensate(beans, payload, json);
                                return null;
                            });
            return textResponse(HttpStatus.OK, "SUCCESS");
        } catch (Throwable failed) {
            if (failed instanceof Error error) {
                throw error;
            }
            LOG.warn("Compensation of saga step {} failed; the node will retry", name, failed);
            return textResponse(
                    HttpStatus.INTERNAL_SERVER_ERROR, String.valueOf(failed.getMessage()));
        }
    }

    private static ServerResponse textResponse(HttpStatus status, String text) {
        return ServerResponse.status(status).contentType(MediaType.TEXT_PLAIN).body(text);
    }
}
