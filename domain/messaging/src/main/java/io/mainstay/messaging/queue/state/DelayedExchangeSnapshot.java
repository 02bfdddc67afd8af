package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.timer.Timers;
import io.mainstay.messaging.queue.state.QueueSnapshot.Writer;

import java.util.TreeMap;
import java.util.function.LongFunction;

/// The snapshot format of delayed exchanges, ordered by id. It follows the queues and chunked
/// bodies in a [QueueSnapshot].
///
/// ```
/// count | for each: id, messages, bytes, stored bytes, messages with a large body, their timers
/// ```
/// All numbers are longs.
final class DelayedExchangeSnapshot {

    private DelayedExchangeSnapshot() {}

    static void write(TreeMap<Long, DelayedExchangeState> delays, Writer out, boolean byHandle) {
        out.put(delays.size());
        for (DelayedExchangeState state : delays.values()) {
            out.put(state.id);
            out.put(state.messages());
            out.put(state.bytes());
            out.put(state.storedBytes());
            out.put(state.largeMessages());
            state.timers.write(out::put, byHandle);
        }
    }

    static void read(
            StoredInput in,
            TreeMap<Long, DelayedExchangeState> delays,
            Timers.Sizing shape,
            LongFunction<BlockStore> stores,
            ChunkedBodyIndex large) {
        for (long left = in.getLong(); left > 0; left--) {
            long id = in.getLong();
            long messages = in.getLong();
            long bytes = in.getLong();
            long stored = in.getLong();
            long largeMessages = in.getLong();
            DelayedExchangeState state =
                    new DelayedExchangeState(id, Timers.read(in, stores.apply(id), shape), large);
            state.restoreCounts(messages, bytes, stored, largeMessages);
            delays.put(id, state);
        }
    }
}
