package io.mainstay.messaging.queue.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.leader.ResumeState;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;

class RecentAcksTest {

    private static final int[] PRIORITIES = {0, 128, 255};

    /// @param percent the share of the queue's messages that this consumer gets
    @ParameterizedTest
    @CsvSource({"100, 30000", "99, 30000", "50, 30000", "1, 30000", "50, 500"})
    void reportsEveryAutomaticAckThatMayBeUnloggedAndNoOther(int percent, int messages) {
        Random random = new Random(percent);
        ClientUnacked client = new ClientUnacked();
        Set<Long> acked = new HashSet<>();
        Set<Long> unlogged = new HashSet<>();
        for (int priority : PRIORITIES) {
            for (int number = 0; number < messages; number++) {
                long sequence = MessageSequence.of(priority, number);
                if (random.nextInt(100) < percent) {
                    client.onDelivered(sequence, true);
                    acked.add(sequence);
                    if (number >= messages - ResumeState.UNLOGGED_ACK_WINDOW) {
                        unlogged.add(sequence);
                    }
                }
            }
        }

        long[] ranges = client.recentAckRanges();
        Set<Long> reported = new HashSet<>();
        for (int i = 0; i < ranges.length; i += 2) {
            LongStream.rangeClosed(ranges[i], ranges[i + 1]).forEach(reported::add);
        }
        assertThat(unlogged.stream().filter(sequence -> !reported.contains(sequence))).isEmpty();
        assertThat(reported.stream().filter(sequence -> !acked.contains(sequence))).isEmpty();
    }
}
