package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Barrier;
import io.mainstay.transactions.client.TransactionClient;
import io.mainstay.transactions.client.TransactionException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;

/// The HTTP endpoint that the node calls to compensate a saga step. Any client may be able to reach
/// it, so a compensation runs only for a step that ran, and with that step's [StepProof].
final class CompensationHandler {

    /// Followed by the name of the step.
    static final String PATH = "/mainstay/compensations/";

    /// The query parameter with the step's token.
    static final String TOKEN = "token";

    /// Above the node's limit for a whole transaction.
    private static final int MAX_PAYLOAD_BYTES = 2 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(CompensationHandler.class);

    private final SagaStepRegistry steps;
    private final BeanFactory beans;
    private final Supplier<TransactionClient> client;
    private final Supplier<TransactionalBarrierRunner> barrierRunner;
    private final SpringJsonCodec json;

    CompensationHandler(
            SagaStepRegistry steps,
            BeanFactory beans,
            Supplier<TransactionClient> client,
            Supplier<TransactionalBarrierRunner> barrierRunner,
            SpringJsonCodec json) {
        this.steps = steps;
        this.beans = beans;
        this.client = client;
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
        Barrier.Call call = barrier.call();
        if (!call.type().equals("tcc") || !call.op().equals("cancel")) {
            // The barrier checks that the step ran only for a compensating op.
            return textResponse(
                    HttpStatus.BAD_REQUEST,
                    "Not a compensation: expected trans_type=tcc and op=cancel");
        }
        byte[] payload = request.servletRequest().getInputStream().readNBytes(MAX_PAYLOAD_BYTES);
        StepProof proof =
                new StepProof(
                        name,
                        request.param(TOKEN).orElse(""),
                        new String(payload, StandardCharsets.UTF_8));
        try {
            TransactionalBarrierRunner runner = barrierRunner.get();
            runner.run(
                    barrier,
                    () -> {
                        if (!isAuthentic(runner, call, proof)) {
                            // Rolls the barrier row back, so that the node's own call still
                            // compensates.
                            throw new ForgedCallException();
                        }
                        step.compensate(beans, proof.payload(), json);
                        return null;
                    });
            return textResponse(HttpStatus.OK, "SUCCESS");
        } catch (ForgedCallException forged) {
            return textResponse(
                    HttpStatus.FORBIDDEN,
                    "The step, token or payload differs from what the saga registered");
        } catch (Throwable failed) {
            if (failed instanceof Error error) {
                throw error;
            }
            LOG.warn("Compensation of saga step {} failed; the node will retry", name, failed);
            return textResponse(
                    HttpStatus.INTERNAL_SERVER_ERROR, String.valueOf(failed.getMessage()));
        }
    }

    private boolean isAuthentic(
            TransactionalBarrierRunner runner, Barrier.Call call, StepProof proof)
            throws TransactionException {
        Optional<Boolean> matches = proof.matchesStored(runner.jdbc(), call);
        // A step of release 0.4.0 stored no proof, so only the node can confirm the call.
        return matches.isPresent()
                ? matches.get()
                : client.get().isCancelling(call, PATH + proof.step(), proof.payload());
    }

    private static final class ForgedCallException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    private static ServerResponse textResponse(HttpStatus status, String text) {
        return ServerResponse.status(status).contentType(MediaType.TEXT_PLAIN).body(text);
    }
}
