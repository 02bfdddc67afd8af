package io.mainstay.messaging.queue.bodies;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.queue.state.QueueEntry;
import io.mainstay.messaging.queue.state.QueueMachine;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Loads the bytes of the messages in the queues of one raft group.
public final class MessageLoader {

    private static final long[] NO_CHUNKS = new long[0];

    private final RaftGroup group;
    private final QueueMachine machine;
    private final Consumer<Runnable> readExecutor;

    /// @param readExecutor runs tasks that read from disk
    public MessageLoader(RaftGroup group, QueueMachine machine, Consumer<Runnable> readExecutor) {
        this.group = group;
        this.machine = machine;
        this.readExecutor = readExecutor;
    }

    /// Returns the message if it is still in memory, else `null`. Any thread.
    public @Nullable ByteBuffer cached(QueueEntry entry) {
        return entry.isChunked() ? null : group.payloads().cached(entry.address(), entry.bytes());
    }

    /// Returns the chunk locations of a large message's body; empty for other messages. Apply
    /// thread only.
    public long[] chunksOf(QueueEntry entry) {
        return entry.isChunked() ? machine.chunksOf(entry) : NO_CHUNKS;
    }

    /// Runs a task that calls [#load] on a reader thread. Callable from any thread.
    public void executeRead(Runnable work) {
        readExecutor.accept(work);
    }

    /// Reads a message and appends its chunks, if any. Reader thread only.
    ///
    /// @param chunks the result of [#chunksOf]
    public ByteBuffer load(QueueEntry entry, long[] chunks) throws IOException {
        ByteBuffer first = group.payloads().read(entry.address(), entry.bytes());
        if (chunks.length == 0) {
            return first;
        }
        ByteBuffer whole = ByteBuffer.allocate(entry.bytes() + entry.bodyBytes());
        whole.put(first.duplicate());
        for (int i = 0; i < chunks.length; i += 2) {
            whole.put(group.payloads().read(chunks[i], (int) chunks[i + 1]));
        }
        return whole.flip();
    }
}
