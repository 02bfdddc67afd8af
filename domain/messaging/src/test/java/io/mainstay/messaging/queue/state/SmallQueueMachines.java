package io.mainstay.messaging.queue.state;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.timer.Timers;

/// Creates state machines whose delayed exchanges write and merge runs after a few messages, and
/// whose queues have almost no heap for their indexes.
public final class SmallQueueMachines {

    private SmallQueueMachines() {}

    public static QueueMachine machine(BlockStore store) {
        return new QueueMachine(
                store, new QueueMemory(MemoryPool.withLimit(4 << 10)), new Timers.Sizing(8, 4));
    }

    /// Clears the reservations, which record how far deliveries may have progressed.
    public static void forgetReservations(QueueMachine machine) {
        for (QueueState queue : machine.queues()) {
            queue.levels.values().forEach(lane -> lane.reserved = 0);
        }
    }

    /// Counts the messages of all priority levels one by one.
    public static long countedMessages(QueueState queue) {
        long count = 0;
        for (PriorityLevel lane : queue.levels.tailMap(0).values()) {
            for (long n = lane.nextLive(lane.floor); n < lane.tail; n = lane.nextLive(n + 1)) {
                count++;
            }
        }
        return count;
    }
}
