package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A queue's settlements (acked, rejected or expired messages) that are not in the raft log yet, as
/// ranges of message sequence numbers. Consecutive numbers are merged as they are added.
final class PendingSettlements {

    private long[] ranges = new long[16];
    private int size;

    void add(long sequence) {
        if (size > 0 && ranges[size - 1] == sequence - 1) {
            ranges[size - 1] = sequence;
        } else {
            add(sequence, sequence);
        }
    }

    void add(long first, long last) {
        if (size == ranges.length) {
            ranges = Arrays.copyOf(ranges, size * 2);
        }
        ranges[size++] = first;
        ranges[size++] = last;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /// Returns whether the batch is large enough to log without lingering.
    boolean shouldFlush() {
        return size >= QueueCommandCodec.MAX_LONGS / 2;
    }

    /// Removes all settlements and returns them as commands.
    List<QueueCommand> drain(long queue) {
        List<QueueCommand> commands = new ArrayList<>();
        int max = QueueCommandCodec.MAX_LONGS & ~1;
        for (int from = 0; from < size; from += max) {
            commands.add(
                    new QueueCommand.Settle(
                            queue, Arrays.copyOfRange(ranges, from, Math.min(size, from + max))));
        }
        size = 0;
        return commands;
    }

    /// Adds back the settlements of a command that could not be logged.
    void restore(QueueCommand.Settle settle) {
        long[] more = settle.ranges();
        for (int i = 0; i < more.length; i += 2) {
            add(more[i], more[i + 1]);
        }
    }
}
