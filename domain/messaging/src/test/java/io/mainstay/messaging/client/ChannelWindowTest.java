package io.mainstay.messaging.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests the node-wide limit on the unacked deliveries of all channels.
class ChannelWindowTest {

    private static final int MAX = 5 * ChannelWindow.MIN_PER_CHANNEL;

    private final MemoryPool nodeLimit =
            MemoryPool.withLimit((long) MAX * ChannelWindow.DELIVERY_BYTES);
    private final AtomicInteger opened = new AtomicInteger();

    private ChannelWindow window() {
        return new ChannelWindow(new ConnectionWindow(opened::incrementAndGet), nodeLimit);
    }

    /// Takes capacity until it is denied. Every delivery counts as written immediately.
    private static int fill(ChannelWindow window, ConnectionWindow connection) {
        int taken = 0;
        while (taken < 2 * MAX && window.tryAcquire(0)) {
            connection.onWritten(ConnectionWindow.cost(0));
            taken++;
        }
        return taken;
    }

    private ConnectionWindow connection() {
        return new ConnectionWindow(opened::incrementAndGet);
    }

    @Test
    void unlimitedChannelStopsAtTheNodeLimitAndOthersKeepTheirMinimum() {
        ConnectionWindow one = connection();
        ChannelWindow greedy = new ChannelWindow(one, nodeLimit);
        assertThat(fill(greedy, one)).isEqualTo(MAX);
        ConnectionWindow two = connection();
        ChannelWindow other = new ChannelWindow(two, nodeLimit);
        assertThat(fill(other, two)).isEqualTo(ChannelWindow.MIN_PER_CHANNEL);

        assertThat(greedy.onSettled(1)).as("there is still too much").isFalse();
        assertThat(greedy.tryAcquire(0)).isFalse();
        assertThat(opened).hasValue(0);
        greedy.onSettled(ChannelWindow.MIN_PER_CHANNEL + ChannelWindow.STEP);
        assertThat(opened).as("both hear that there is room").hasValue(2);
        assertThat(other.tryAcquire(0)).isTrue();
        assertThat(greedy.tryAcquire(0)).isTrue();
    }

    @Test
    void manyChannelsTakeLittleMoreThanTwiceTheLimit() {
        int taken = 0;
        int last = 0;
        for (int i = 0; i < 100; i++) {
            ConnectionWindow connection = connection();
            last = fill(new ChannelWindow(connection, nodeLimit), connection);
            taken += last;
        }
        assertThat(last).isEqualTo(ChannelWindow.STEP);
        assertThat(taken).isLessThanOrEqualTo(2 * MAX + 100 * ChannelWindow.STEP);
    }

    @Test
    void fetchedMessagesShareTheNodeLimit() {
        ChannelWindow window = window();
        int fetched = 0;
        for (; fetched < 2 * MAX && window.mayFetch(); fetched++) {
            window.countFetched(1);
        }
        assertThat(fetched).isEqualTo(MAX);
        window.countFetched(-1);
        assertThat(window.mayFetch()).isTrue();
        window.close();
        window.countFetched(-100);
        assertThat(nodeLimit.usedBytes()).isZero();
    }

    @Test
    void closedChannelReleasesItsUnackedCount() {
        ConnectionWindow one = connection();
        ChannelWindow greedy = new ChannelWindow(one, nodeLimit);
        fill(greedy, one);
        ConnectionWindow two = connection();
        ChannelWindow other = new ChannelWindow(two, nodeLimit);
        fill(other, two);
        greedy.close();
        assertThat(opened).hasValue(1);
        assertThat(greedy.tryAcquire(0)).isFalse();
        greedy.onSettled(MAX);
        other.onSettled(ChannelWindow.MIN_PER_CHANNEL);
        assertThat(nodeLimit.usedBytes()).isZero();
        assertThat(fill(other, two)).isEqualTo(MAX);
    }

    @Test
    void concurrentUpdatesAddUp() throws InterruptedException {
        int threads = 4;
        CountDownLatch left = new CountDownLatch(threads);
        ChannelWindow window = window();
        for (int i = 0; i < threads; i++) {
            Thread.ofPlatform()
                    .start(
                            () -> {
                                for (int n = 0; n < 200_000; n++) {
                                    if (window.tryAcquire(0)) {
                                        window.release(0);
                                    }
                                }
                                left.countDown();
                            });
        }
        left.await();
        assertThat(nodeLimit.usedBytes()).isZero();
    }
}
