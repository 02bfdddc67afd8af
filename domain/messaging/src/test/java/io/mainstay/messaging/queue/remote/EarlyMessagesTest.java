package io.mainstay.messaging.queue.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.ingress.CommandLog;
import io.mainstay.messaging.queue.leader.LocalSession;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/// Another node's messages come to a leader that hears of their queue later.
class EarlyMessagesTest {

    private static final int GROUP = 7;

    private final List<Proposal> proposed = new ArrayList<>();
    private final List<ByteBuffer> told = new ArrayList<>();
    private long newestKnown;
    private long nowMs;
    private final Postponed postponed = new Postponed(() -> nowMs);
    private final ServedSession session =
            new ServedSession(
                    new Leader(), GROUP, null, Runnable::run, postponed, told::add, () -> {});

    private final class Leader implements ServedSessions.Doors {
        @Override
        public boolean leads(int group) {
            return true;
        }

        @Override
        public LocalSession leader(int group, Executor executor) {
            throw new Check.InvariantViolation("nobody consumes here");
        }

        @Override
        public CommandLog log(int group) {
            return new CommandLog() {
                @Override
                public void propose(Proposal proposal) {
                    proposed.add(proposal);
                }

                @Override
                public void proposeFreeing(Proposal proposal) {
                    propose(proposal);
                }
            };
        }

        @Override
        public boolean knows(int group, long newestQueue, long revision) {
            return newestQueue <= newestKnown;
        }

        @Override
        public @Nullable QueueView queue(long id) {
            return null;
        }
    }

    private void publish(long number, long queue) {
        session.asked(
                new Ask.Propose(
                        number,
                        1,
                        number,
                        queue,
                        0,
                        Durability.QUORUM_FSYNC,
                        ByteBuffer.allocate(0)));
    }

    @Test
    void theyWaitThereInTheirOrder() {
        newestKnown = 1;
        publish(1, 1);
        publish(2, 2);
        publish(3, 1);
        assertThat(proposed).hasSize(1);
        assertThat(postponed.isEmpty()).isFalse();
        newestKnown = 2;
        postponed.tryAgain();
        assertThat(proposed).hasSize(3);
        assertThat(postponed.isEmpty()).isTrue();
        assertThat(told).isEmpty();
    }

    @Test
    void theyAreRefusedWhenTheQueueDoesNotCome() {
        publish(1, 2);
        publish(2, 2);
        nowMs = 60_000;
        postponed.tryAgain();
        assertThat(proposed).isEmpty();
        assertThat(postponed.isEmpty()).isTrue();
        assertThat(told).hasSize(2);
    }
}
