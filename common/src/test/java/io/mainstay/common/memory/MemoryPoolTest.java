package io.mainstay.common.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

class MemoryPoolTest {

    private static final int MIB = 1 << 20;

    private final MemoryPool pool = MemoryPool.withLimit(MIB);
    private final List<String> woken = new ArrayList<>();

    @Test
    void requestsAreRejectedOnlyUntilThereIsRoom() {
        MemoryAccount first = new MemoryAccount(pool);
        MemoryAccount second = new MemoryAccount(pool);
        assertThat(first.tryAddOrBeAlone(MIB)).isTrue();
        assertThat(second.tryAddOrBeAlone(MIB)).isFalse();

        first.releaseAll();
        first.releaseAll();

        assertThat(second.tryAddOrBeAlone(MIB)).isTrue();
        assertThat(first.tryAddOrBeAlone(MIB)).isFalse();
        assertThat(pool.usedBytes()).isEqualTo(MIB);
    }

    @Test
    void aPartTakesWhatTheOthersLeaveAndAlwaysItsGuarantee() {
        MemoryPool greedy = pool.partOf("greedy");
        MemoryPool modest = pool.partOf("modest");
        assertThat(greedy.tryAdd(MIB)).isTrue();
        assertThat(greedy.tryAdd(1)).isFalse();
        assertThat(modest.tryAdd(MIB / 8)).isTrue();
        assertThat(modest.hasRoomOrWait(1, () -> woken.add("modest"))).isFalse();
        assertThat(pool.usedBytes()).isEqualTo(MIB + MIB / 8);

        greedy.release(MIB / 2);
        pool.maintain();
        assertThat(woken).containsExactly("modest");
        assertThat(modest.limitBytes()).isEqualTo(MIB / 2);
        assertThat(greedy.limitBytes()).isEqualTo(MIB - MIB / 8);
    }

    @Test
    void onlyTheSoleHolderMayExceedTheLimit() {
        MemoryAccount sole = new MemoryAccount(pool);
        assertThat(sole.tryAdd(2 * MIB)).isFalse();
        assertThat(sole.tryAddOrBeAlone(2 * MIB)).isTrue();
        assertThat(sole.tryAddOrBeAlone(MIB)).isTrue();

        pool.add(1);

        assertThat(sole.tryAddOrBeAlone(1)).isFalse();
    }

    @Test
    void aClosedAccountHoldsNothingAndIsNotWoken() {
        MemoryAccount closed = new MemoryAccount(pool, () -> woken.add("closed"));
        MemoryAccount other = new MemoryAccount(pool, () -> woken.add("other"));
        assertThat(closed.addOrWait(2 * MIB)).isTrue();
        assertThat(closed.addOrWait(1)).isFalse();
        assertThat(other.addOrWait(1)).isFalse();

        closed.close();
        closed.add(1);
        closed.release(1);

        assertThat(closed.addOrWait(1)).isFalse();
        assertThat(woken).containsExactly("other");
        assertThat(pool.usedBytes()).isZero();
    }

    @Test
    void aReleaseWakesTheOldestWaitersThatItHasRoomFor() {
        pool.add(2 * MIB);
        for (String name : List.of("a", "b", "c")) {
            pool.whenRoom(() -> woken.add(name), MIB / 2);
        }

        pool.release(MIB);
        assertThat(woken).isEmpty();
        pool.release(MIB);
        assertThat(woken).containsExactly("a", "b");
        pool.wakeWaiters();
        assertThat(woken).containsExactly("a", "b", "c");
    }

    @Test
    void resizesAddUpToWithinOneStep() {
        Random random = new Random(1);
        long size = 0;
        for (int i = 0; i < 1_000; i++) {
            long next = random.nextInt(MIB);
            pool.resize(size, next);
            size = next;
            assertThat(size - pool.usedBytes()).isBetween(0L, 65_535L);
        }
        pool.resize(size, 0);
        assertThat(pool.usedBytes()).isZero();
    }

    @Test
    void concurrentWaitersMissNoRelease() throws Exception {
        Callable<Boolean> client =
                () -> {
                    Semaphore room = new Semaphore(0);
                    MemoryAccount account = new MemoryAccount(pool, room::release);
                    for (int i = 0; i < 5_000; i++) {
                        while (!account.addOrWait(MIB)) {
                            assertThat(room.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
                        }
                        assertThat(pool.usedBytes()).isEqualTo(MIB);
                        account.releaseAll();
                    }
                    return true;
                };
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Boolean> done :
                    threads.invokeAll(IntStream.range(0, 4).mapToObj(_ -> client).toList())) {
                assertThat(done.get()).isTrue();
            }
        }
    }
}
