package io.mainstay.head.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.RowLocks;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

class MergedRequestTest {

    private static <T> T unused(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> null));
    }

    @Test
    void emptyMergedRequestGetsAnEmptyResponse() {
        GlobalTransactionCoordinator transactions = unused(GlobalTransactionCoordinator.class);
        SeataCalls calls =
                new SeataCalls(
                        transactions,
                        unused(RowLocks.class),
                        new SimClock(0),
                        new SagaRecovery(transactions));
        List<byte[]> responses = new ArrayList<>();
        try (ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor()) {
            SeataClient client =
                    new SeataClient(
                            "2.5.0",
                            "shop",
                            "g",
                            "c:2",
                            "n:1",
                            Set.of(),
                            false,
                            loop,
                            () -> {},
                            () -> {},
                            ClientTraffic.UNTRACKED);
            calls.handle(new SeataRequest.Merged(List.of()), client, responses::add);
        }
        assertThat(responses).containsExactly(SeataResponses.merged(List.of()));
    }
}
