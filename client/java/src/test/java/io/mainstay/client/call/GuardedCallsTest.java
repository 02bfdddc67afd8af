package io.mainstay.client.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

class GuardedCallsTest {

    private static final String RETRIES =
            "{\"retries\":2,\"statuses\":\"5\",\"methods\":\"GET\",\"retryPercent\":%d}";

    private final AtomicReference<CallPolicy> policy = new AtomicReference<>(CallPolicy.NONE);
    private final AtomicInteger attempts = new AtomicInteger();
    private final GuardedCalls calls = new GuardedCalls(service -> policy.get());

    private int call(String method, int status) throws IOException {
        return calls.call(
                "orders",
                method,
                () -> {
                    attempts.incrementAndGet();
                    if (status == 0) {
                        throw new IOException("refused");
                    }
                    return status;
                },
                Integer::intValue);
    }

    @Test
    void retryableCallsAreRetriedAndPolicyChangesApplyImmediately() throws Exception {
        assertThat(call("GET", 503)).isEqualTo(503);
        assertThat(attempts).hasValue(1);
        policy.set(CallPolicy.of(RETRIES.formatted(0)));
        assertThat(call("GET", 503)).isEqualTo(503);
        assertThat(attempts).hasValue(4);
        assertThatThrownBy(() -> call("GET", 0)).hasMessage("refused");
        assertThat(attempts).hasValue(7);
        assertThat(call("POST", 503)).isEqualTo(503);
        assertThat(call("GET", 404)).isEqualTo(404);
        assertThat(attempts).hasValue(9);
    }

    @Test
    void attemptNumberAndDeadlineArePropagated() throws Exception {
        policy.set(
                CallPolicy.of(
                        "{\"retries\":2,\"statuses\":\"5\",\"methods\":\"GET\",\"totalMs\":60000}"));
        assertThat(headersPerAttempt()).hasSize(3).allMatch(one -> timeLeftMs(one) <= 60_000);
        assertThat(headersPerAttempt())
                .extracting(one -> one.get(ServedRequest.ATTEMPT))
                .containsExactly(null, "2", "3");
        try (ServedRequest.Scope scope = served("50000", "2").serve()) {
            assertThat(headersPerAttempt())
                    .singleElement()
                    .matches(one -> one.get(ServedRequest.ATTEMPT).equals("2"))
                    .matches(one -> timeLeftMs(one) <= 50_000);
        }
        assertThat(ServedRequest.current()).isSameAs(ServedRequest.NONE);
        assertThat(served("soon", "-1")).isSameAs(ServedRequest.NONE);
        assertThat(GuardedCalls.headers()).isEmpty();
        try (ServedRequest.Scope scope = served("1", null).serve()) {
            while (ServedRequest.current().leftMs() > 0) {
                Thread.onSpinWait();
            }
            assertThatThrownBy(() -> call("GET", 200))
                    .isInstanceOf(CallRefusedException.class)
                    .hasMessage(
                            "orders was not called: the deadline of the incoming request has passed");
        }
    }

    private static ServedRequest served(String leftMs, String attempt) {
        return ServedRequest.of(name -> name.equals(ServedRequest.TIME_LEFT) ? leftMs : attempt);
    }

    private static long timeLeftMs(Map<String, String> headers) {
        return Long.parseLong(headers.get(ServedRequest.TIME_LEFT));
    }

    /// Calls a failing service and returns the headers of each attempt.
    private List<Map<String, String>> headersPerAttempt() throws IOException {
        List<Map<String, String>> sentHeaders = new ArrayList<>();
        calls.call(
                "orders",
                "GET",
                () -> {
                    sentHeaders.add(GuardedCalls.headers());
                    return 503;
                },
                Integer::intValue);
        return sentHeaders;
    }

    @Test
    void retriesHaveABudget() throws Exception {
        policy.set(CallPolicy.of(RETRIES.formatted(10)));
        for (int i = 0; i < 100; i++) {
            call("GET", 503);
        }
        assertThat(attempts.get()).isBetween(110, 125);
    }

    @Test
    void circuitBreakerOpensForFailingService() throws Exception {
        policy.set(
                CallPolicy.of("{\"window\":4,\"least\":4,\"failurePercent\":50,\"openMs\":60000}"));
        for (int i = 0; i < 4; i++) {
            call("GET", i % 2 == 0 ? 200 : 500);
        }
        assertThatThrownBy(() -> call("GET", 200)).isInstanceOf(CallRefusedException.class);
        assertThat(attempts).hasValue(4);
        policy.set(CallPolicy.of("{\"window\":4,\"least\":4,\"failurePercent\":50}"));
        assertThatThrownBy(() -> call("GET", 200)).isInstanceOf(CallRefusedException.class);
        policy.set(CallPolicy.NONE);
        assertThat(call("GET", 200)).isEqualTo(200);
    }

    @Test
    void bulkheadLimitsConcurrentCalls() throws Exception {
        policy.set(CallPolicy.of("{\"mostRunning\":1,\"mostWaiting\":0}"));
        CountDownLatch inside = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        var slow =
                CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return calls.call(
                                        "orders",
                                        "GET",
                                        () -> {
                                            inside.countDown();
                                            await(end);
                                            return 200;
                                        },
                                        Integer::intValue);
                            } catch (IOException refused) {
                                return 0;
                            }
                        });
        inside.await();
        assertThatThrownBy(() -> call("GET", 200)).hasMessageContaining("1 calls to orders");
        end.countDown();
        assertThat(slow.get()).isEqualTo(200);
        assertThat(call("GET", 200)).isEqualTo(200);
    }

    @Test
    void hungCallIsAbandonedAndKeepsItsPermitUntilItReturns() throws Exception {
        policy.set(CallPolicy.of("{\"answerMs\":1,\"mostRunning\":1}"));
        CountDownLatch end = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        CountDownLatch begun = new CountDownLatch(1);
        ExecutorService threads = Executors.newCachedThreadPool();
        // An attempt that is abandoned before it starts would not run at all.
        GuardedCalls abandoning =
                new GuardedCalls(
                        service -> policy.get(),
                        task -> {
                            threads.execute(task);
                            awaitUninterruptibly(begun);
                        });
        try {
            assertThatThrownBy(
                            () ->
                                    abandoning.call(
                                            "orders",
                                            "GET",
                                            () -> {
                                                begun.countDown();
                                                // Like a socket read, this ignores interrupts.
                                                awaitUninterruptibly(end);
                                                return (AutoCloseable) closed::countDown;
                                            },
                                            response -> 200))
                    .isInstanceOf(CallTimeoutException.class)
                    .hasMessage("orders did not respond within 1 ms");
            assertThatThrownBy(() -> abandoning.call("orders", "GET", () -> 200, Integer::intValue))
                    .isInstanceOf(CallRefusedException.class);
            end.countDown();
            // The late response is closed.
            closed.await();
            policy.set(CallPolicy.of("{\"mostRunning\":1,\"mostWaiting\":1,\"waitMs\":60000}"));
            assertThat(abandoning.call("orders", "GET", () -> 200, Integer::intValue))
                    .isEqualTo(200);
        } finally {
            end.countDown();
            threads.shutdown();
        }
    }

    @Test
    void trialWithUnknownOutcomeAllowsAnotherTrial() throws Exception {
        String breaker = "{\"window\":1,\"least\":1,\"failurePercent\":50,\"openMs\":0}";
        policy.set(CallPolicy.of(breaker));
        call("GET", 500);
        assertThatThrownBy(
                        () ->
                                calls.call(
                                        "orders",
                                        "GET",
                                        () -> {
                                            throw new IllegalStateException("a bug");
                                        },
                                        (Integer status) -> status))
                .hasMessage("a bug");
        assertThat(call("GET", 200)).isEqualTo(200);
    }

    @Test
    void fallbackIsReturnedOnFailure() throws Exception {
        policy.set(
                CallPolicy.of(
                        "{\"failures\":\"503\",\"fallbackStatus\":200,\"fallbackBody\":\"c29ycnk=\"}"));
        assertThat(callWithFallback(0)).isEqualTo("sorry");
        assertThat(callWithFallback(503)).isEqualTo("sorry");
        assertThat(callWithFallback(500)).isEqualTo("500");
    }

    private String callWithFallback(int status) throws IOException {
        return calls.call(
                "orders",
                "GET",
                () -> Integer.toString(call("GET", status)),
                Integer::parseInt,
                CallPolicy.Fallback::body);
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        while (latch.getCount() > 0) {
            try {
                latch.await();
            } catch (InterruptedException ignored) {
                // Keep waiting.
            }
        }
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException stopped) {
            throw new IOException(stopped);
        }
    }
}
