package io.mainstay.messaging.queue.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;

/// Needs real threads, because the simulation does not interleave within a tick.
class LeaderChannelTest implements SessionLink, QueueClusterView, LeaderChannel.Listener {
    private static final int ROUNDS = 300_000;

    /// A forgotten channel would neither reopen nor time out.
    @Test
    void aChannelThatDisconnectsDuringATickKeepsWaitingForALeader() throws Exception {
        RemoteSessionManager manager = new RemoteSessionManager(this, this, 1, () -> 0, 60_000);
        LeaderChannel channel = new LeaderChannel(manager, 1, Runnable::run, this);
        AtomicBoolean done = new AtomicBoolean();
        Thread ticker =
                Thread.ofPlatform()
                        .start(
                                () -> {
                                    while (!done.get()) {
                                        manager.tick();
                                    }
                                });
        try {
            for (int round = 0; round < ROUNDS; round++) {
                channel.retryOpen();
                channel.onDisconnected();
                synchronized (channel) {
                    assertThat(channel.isOpen() || manager.hasPendingWork())
                            .as("open or waiting in round %d", round)
                            .isTrue();
                }
            }
        } finally {
            done.set(true);
            ticker.join();
        }
    }

    @Override
    public void sendRequest(int node, ByteBuffer frame) {}

    @Override
    public void sendResponse(int node, ByteBuffer frame) {}

    @Override
    public Leader leader(int group) {
        return new Leader(2, 1);
    }

    @Override
    public boolean isReachable(int node) {
        return true;
    }

    @Override
    public long revision() {
        return 0;
    }

    @Override
    public boolean hasQueue(long id) {
        return true;
    }

    @Override
    public void onOpened() {}

    @Override
    public void onResponse(SessionResponse response) {}

    @Override
    public void onBatchEnd() {}
}
