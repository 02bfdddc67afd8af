package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Barrier;
import io.mainstay.transactions.client.Tcc;
import io.mainstay.transactions.client.TransactionClient;
import io.mainstay.transactions.client.TransactionException;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Supplier;

/// Intercepts methods annotated with [Saga] and [Compensate].
///
/// Each step is registered with the node before it runs, so it is compensated even if a process
/// crashes. The node stores the saga as a TCC transaction whose branches have no confirm phase.
final class SagaAdvice {

    private final Supplier<TransactionClient> client;
    private final Supplier<TransactionalBarrierRunner> barrierRunner;
    private final SagaStepRegistry steps;
    private final SpringJsonCodec json;
    private final String address;
    private final ThreadLocal<@Nullable Tcc> current = new ThreadLocal<>();

    /// @param address the application's compensation URL, to which step names are appended
    SagaAdvice(
            Supplier<TransactionClient> client,
            Supplier<TransactionalBarrierRunner> barrierRunner,
            SagaStepRegistry steps,
            SpringJsonCodec json,
            String address) {
        this.client = client;
        this.barrierRunner = barrierRunner;
        this.steps = steps;
        this.json = json;
        this.address = address;
    }

    private static Method method(MethodInvocation call) {
        Object target = call.getThis();
        return target == null
                ? call.getMethod()
                : AopUtils.getMostSpecificMethod(call.getMethod(), target.getClass());
    }

    @Nullable Object aroundSaga(MethodInvocation call) throws Throwable {
        if (current.get() != null) {
            return call.proceed();
        }
        Saga saga = AnnotatedElementUtils.findMergedAnnotation(method(call), Saga.class);
        Duration timeout = Duration.ofSeconds(saga == null ? 0 : saga.timeoutSeconds());
        Tcc transaction;
        try {
            transaction = client.get().tcc(timeout);
        } catch (TransactionException e) {
            throw new SagaException("Cannot begin the saga: " + e.getMessage(), e);
        }
        current.set(transaction);
        Object result;
        try {
            result = call.proceed();
        } catch (Throwable failed) {
            abort(transaction, failed);
            throw failed;
        } finally {
            current.remove();
        }
        try {
            transaction.confirm();
        } catch (TransactionException.Undecided e) {
            throw new SagaException(
                    "Outcome of saga %s is unknown: all steps succeeded, but the node did not confirm the commit. If it did not commit, it will compensate the steps"
                            .formatted(transaction.gid()),
                    e);
        } catch (TransactionException e) {
            throw new SagaException(
                    "Saga %s timed out and is being compensated".formatted(transaction.gid()), e);
        }
        return result;
    }

    private static void abort(Tcc transaction, Throwable reason) {
        try {
            transaction.close();
        } catch (TransactionException e) {
            // The node aborts the saga anyway when it times out.
            reason.addSuppressed(e);
        }
    }

    @Nullable Object aroundStep(MethodInvocation call) throws Throwable {
        Tcc transaction = current.get();
        SagaStep step = transaction == null ? null : steps.findByAction(method(call));
        if (transaction == null || step == null) {
            return call.proceed();
        }
        StepProof proof =
                new StepProof(
                        step.name(),
                        UUID.randomUUID().toString(),
                        step.payload(call.getArguments(), json));
        String url = address + step.name() + "?" + CompensationHandler.TOKEN + "=" + proof.token();
        Barrier.Call branch;
        try {
            branch = transaction.register("", url, proof.payload());
        } catch (TransactionException e) {
            throw new SagaException(
                    "Saga step %s was not started: %s".formatted(step.name(), e.getMessage()), e);
        }
        TransactionalBarrierRunner runner = barrierRunner.get();
        TransactionalBarrierRunner.Result result =
                runner.run(
                        Barrier.of(branch),
                        () -> {
                            proof.store(runner.jdbc(), branch);
                            return call.proceed();
                        });
        if (!result.done()) {
            throw new SagaException(
                    "Saga %s is already being compensated; step %s was not run"
                            .formatted(transaction.gid(), step.name()));
        }
        return result.value();
    }
}
