package io.mainstay.head.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.api.TransactionPolicy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Seata clients treat any response to a commit as a success, unless its status says otherwise.
@Timeout(60)
class CommitRetryTest {

    private final AtomicInteger proposals = new AtomicInteger();

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /// Commits while the first proposals have an unknown outcome and take 8 s of virtual time each.
    @SuppressWarnings("unchecked")
    private String commit(int unknownOutcomes) throws Exception {
        GlobalTransactionCoordinator transactions =
                fake(
                        GlobalTransactionCoordinator.class,
                        (_, method, args) -> {
                            if (method.getName().equals("submit")) {
                                ((Consumer<Result<GlobalTransaction>>) args[1])
                                        .accept(
                                                proposals.incrementAndGet() <= unknownOutcomes
                                                        ? new Result.Unknown<>("no leader")
                                                        : new Result.Rejected<>(
                                                                Result.Kind.NOT_FOUND,
                                                                "not found"));
                            }
                            return TransactionPolicy.DEFAULT;
                        });
        SeataCalls calls =
                new SeataCalls(
                        transactions,
                        fake(RowLocks.class, (_, _, _) -> 0),
                        fake(Clock.class, (_, _, _) -> proposals.get() * 8_000_000_000L),
                        new SagaRecovery(transactions));
        CompletableFuture<String> end = new CompletableFuture<>();
        try (ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor()) {
            calls.handle(
                    new SeataRequest.Commit("n:1:7"),
                    new SeataClient(
                            "2.5.0",
                            "shop",
                            "g",
                            "c:2",
                            "n:1",
                            Set.of(),
                            false,
                            loop,
                            () -> end.complete("closed"),
                            () -> {},
                            ClientTraffic.UNTRACKED),
                    response -> end.complete("status " + response[response.length - 1]));
            return end.get();
        }
    }

    @Test
    void aCommitIsRetriedUntilItsOutcomeIsKnown() throws Exception {
        assertThat(commit(2)).isEqualTo("status " + GlobalStatus.FINISHED);
        assertThat(proposals).hasValue(3);
    }

    @Test
    void aCommitWhoseOutcomeStaysUnknownGetsNoResponse() throws Exception {
        assertThat(commit(100)).isEqualTo("closed");
    }
}
