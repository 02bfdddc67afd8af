package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.tier.PayloadTier;
import io.mainstay.messaging.queue.command.QueueCommand;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

class QueueTieringTest {

    private final Map<Long, Long> localFrom = new TreeMap<>();
    private final QueueMachine machine = new QueueMachine();

    private void apply(QueueCommand command) {
        machine.apply(0, 0, command);
    }

    private Set<Long> localPayloads() {
        Set<Long> addresses = new TreeSet<>();
        machine.forEachPayload(0, 10_000, (address, _) -> addresses.add(address));
        return addresses;
    }

    @Test
    void aSharedChunkedMessageStaysLocalUntilAllItsQueuesHaveEvictedIt() {
        machine.setTier(
                new PayloadTier() {
                    @Override
                    public long localFrom(long owner) {
                        return localFrom.getOrDefault(owner, 0L);
                    }

                    @Override
                    public LongStream remoteOwners() {
                        return localFrom.keySet().stream().mapToLong(Long::longValue);
                    }
                });
        LongStream.of(1, 2, 3).forEach(queue -> apply(new QueueCommand.Open(queue, -1, -1)));
        apply(new QueueCommand.Chunk(7, 8, 100, 100));
        apply(new QueueCommand.Chunk(7, 8, 200, 100));
        assertThat(machine.lowestUnassignedAddress()).isEqualTo(100);
        apply(new QueueCommand.PublishChunked(7, 8, 2, 300, 10, 200, -1, new long[] {1, 0, 2, 0}));
        assertThat(machine.lowestUnassignedAddress()).isEqualTo(Long.MAX_VALUE);
        assertThat(machine.lowestAddressOf(1)).isEqualTo(100);

        localFrom.put(1L, 400L);
        localFrom.put(3L, 400L);
        assertThat(localPayloads()).containsExactly(100L, 200L, 300L);
        localFrom.put(2L, 200L);
        assertThat(localPayloads()).containsExactly(200L, 300L);
        localFrom.put(2L, 400L);
        assertThat(localPayloads()).isEmpty();
    }

    @Test
    void uploadsStopBelowAnUncommittedPublish() {
        apply(
                new QueueCommand.Held(
                        7, 8, new QueueCommand.Publish(50, 10, 5, -1, new long[] {1, 0})));
        assertThat(machine.lowestUnassignedAddress()).isEqualTo(50);
    }
}
