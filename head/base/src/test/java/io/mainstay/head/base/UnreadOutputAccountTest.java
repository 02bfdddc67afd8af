package io.mainstay.head.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.ResponseScheduler;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.Queue;

class UnreadOutputAccountTest {
    private static final int LIMIT = 1 << 20;

    private final MemoryPool budget = MemoryPool.withLimit(LIMIT);
    private final Queue<Runnable> timers = new ArrayDeque<>();

    private final class Client implements UnreadOutputAccount.Output {
        private long bytes;
        private boolean isClosed;
        private long sentBytes;
        private boolean blocksOthers;

        Client(long bytes) {
            this.bytes = bytes;
            new UnreadOutputAccount(budget, this).onFlushed();
        }

        @Override
        public long unreadBytes() {
            return isClosed ? 0 : bytes;
        }

        @Override
        public long sentBytes() {
            return sentBytes;
        }

        @Override
        public boolean blocksOthers() {
            return blocksOthers;
        }

        @Override
        public void runInASecond(Runnable task) {
            timers.add(task);
        }

        @Override
        public void abort() {
            isClosed = true;
        }

        @Override
        public String client() {
            return "test";
        }
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            for (int due = timers.size(); due > 0; due--) {
                timers.remove().run();
            }
        }
    }

    @Test
    void aSingleResponseMayExceedTheLimitAndIsReleasedOnceRead() {
        Client large = new Client(2 * LIMIT);
        passSeconds(100);
        assertThat(large.isClosed).isFalse();
        assertThat(new Client(0).isClosed).isFalse();
        assertThat(new Client(1).isClosed).isTrue();

        large.bytes = 0;
        passSeconds(1);
        assertThat(budget.usedBytes()).isZero();
        assertThat(timers).isEmpty();
    }

    @Test
    void aClientThatBlocksOthersIsClosedOnceItStopsReading() {
        Client client = new Client(LIMIT);
        client.blocksOthers = true;
        for (int second = 0; second < UnreadOutputAccount.STALL_SECONDS; second++) {
            client.sentBytes += UnreadOutputAccount.SMALL_BYTES;
            passSeconds(1);
        }
        assertThat(client.isClosed).isFalse();

        passSeconds(ResponseScheduler.STALL_SECONDS);
        assertThat(client.isClosed).isTrue();
    }

    @Test
    void onlySmallOutputIsAcceptedAtTheLimit() {
        assertThat(new Client(LIMIT + 1).isClosed).isFalse();
        assertThat(new Client(UnreadOutputAccount.SMALL_BYTES + 1).isClosed).isTrue();
        assertThat(new Client(UnreadOutputAccount.SMALL_BYTES).isClosed).isFalse();
    }

    @Test
    void aStalledClientMakesRoomAndASlowOneStays() {
        Client slow = new Client(LIMIT);
        Client stalled = new Client(LIMIT);
        passSeconds(UnreadOutputAccount.STALL_SECONDS - 1);
        assertThat(stalled.isClosed).isFalse();

        slow.bytes--;
        passSeconds(1);
        assertThat(stalled.isClosed).isTrue();
        assertThat(slow.isClosed).isFalse();
    }
}
