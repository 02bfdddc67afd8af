package io.mainstay.common.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.ResponseScheduler.Client;
import io.mainstay.common.memory.ResponseScheduler.Permit;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

class ResponseSchedulerTest {
    /// Three responses fill the shared part, and one the reserve.
    private static final int BYTES = 200;

    private final MemoryPool pool = MemoryPool.withLimit(1_000);
    private final ResponseScheduler scheduler = new ResponseScheduler(pool);
    private long nowNanos;

    private Client client() {
        return scheduler.newClient(BYTES, () -> nowNanos);
    }

    private static Permit acquire(Client client) {
        Permit permit = client.newPermit();
        permit.tryAcquire(BYTES);
        return permit;
    }

    /// One message wakes the long polls of these clients and of 50 more.
    private List<Permit> wakeCrowd(Client... middle) {
        List<Client> all =
                Stream.of(
                                Stream.generate(this::client).limit(25),
                                Stream.of(middle),
                                Stream.generate(this::client).limit(25))
                        .flatMap(part -> part)
                        .toList();
        nowNanos += TimeUnit.SECONDS.toNanos(5);
        return all.stream().map(ResponseSchedulerTest::acquire).toList();
    }

    @Test
    void activeClientNeverWaitsForASilentCrowd() {
        List<Permit> crowd = wakeCrowd();
        assertThat(crowd).filteredOn(Permit::isHeld).hasSize(3);
        Client reader = client();
        for (Permit stalled : crowd) {
            try (Permit permit = acquire(reader)) {
                assertThat(permit.isHeld()).isTrue();
            }
            stalled.close();
        }
    }

    @Test
    void clientThatHasReadNeverWaitsForAnActiveCrowd() {
        Client reader = client();
        acquire(reader).close();
        for (int i = 0; i < 50; i++) {
            reader.onRequest();
            nowNanos += TimeUnit.SECONDS.toNanos(5);
            acquire(client());
            try (Permit permit = acquire(reader)) {
                assertThat(permit.isHeld()).isTrue();
            }
        }
    }

    @Test
    void anyRequestTakesAClientOutOfTheCrowd() {
        Client reader = client();
        var granted = wakeCrowd(reader).get(25).granted();
        assertThat(granted).isNotDone();
        reader.onRequest();
        assertThat(granted).isCompletedWithValue(true);
    }

    @Test
    void roomGoesToTheOldestAndToTheLastActiveWaiter() {
        List<Permit> crowd = Stream.generate(() -> acquire(client())).limit(50).toList();
        crowd.subList(0, 2).forEach(Permit::close);
        assertThat(crowd)
                .filteredOn(Permit::isHeld)
                .containsExactly(crowd.get(2), crowd.get(3), crowd.get(4), crowd.getLast());
    }

    @Test
    void clientThatWaitsForItselfBlocksNobody() {
        Client client = client();
        Permit first = acquire(client);
        Permit second = acquire(client);
        assertThat(second.isHeld()).isFalse();
        assertThat(client.blocksOthers()).isFalse();
        first.close();
        assertThat(second.isHeld()).isTrue();
        wakeCrowd();
        assertThat(client.blocksOthers()).isTrue();
    }

    @Test
    void closedPermitLeavesTheQueueForGood() {
        List<Permit> crowd = wakeCrowd();
        var granted = crowd.getLast().granted();
        crowd.reversed().forEach(Permit::close);
        assertThat(granted).isCompletedWithValue(false);
        assertThat(crowd.getLast().tryAcquire(BYTES)).isFalse();
        assertThat(wakeCrowd()).filteredOn(Permit::isHeld).hasSize(3);
    }

    @Test
    void fullPoolAdmitsOneResponseAtATime() {
        pool.add(pool.limitBytes());
        assertThat(wakeCrowd()).filteredOn(Permit::isHeld).hasSize(1);
    }
}
