package io.mainstay.messaging.queue.bodies;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.queue.state.QueueEntry;
import io.mainstay.messaging.queue.state.QueueMachine;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// The bytes of messages that the queues of one raft group hold.
public final class MessageLoader {

    private static final long[] NO_CHUNKS = new long[0];

    private final RaftGroup group;
    private final QueueMachine machine;
    private final Consumer<Runnable> readExecutor;

    /// @param readExecutor runs work that reads from the disk
    public MessageLoader(RaftGroup group, QueueMachine machine, Consumer<Runnable> readExecutor) {
        this.group = group;
        this.machine = machine;
        this.readExecutor = readExecutor;
    }

    /// A message that is still in memory, or `null`. Any thread.
    public @Nullable ByteBuffer cached(QueueEntry entry) {
        return entry.isChunked() ? null : group.payloads().cached(entry.address(), entry.bytes());
    }

    /// Where the body of a large message lies; nothing for others. Apply thread.
    public long[] chunksOf(QueueEntry entry) {
        return entry.isChunked() ? machine.chunksOf(entry) : NO_CHUNKS;
    }

    /// Runs work that [loads][#load]. Any thread.
    public void executeRead(Runnable work) {
        readExecutor.accept(work);
    }

    /// Reader thread.
    ///
    /// @param chunks what [#chunksOf] gave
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
