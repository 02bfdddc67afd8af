package io.mainstay.messaging.queue.bodies;

import io.mainstay.kernel.group.PayloadStore;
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

    /// Whether reading a queue's message needs the object store. Any thread.
    public boolean isRemote(long queue, QueueEntry entry, long[] chunks) {
        return (chunks.length == 0 ? entry.address() : chunks[0]) < machine.tier().localFrom(queue);
    }

    /// Like [#executeRead(Runnable)]. Reads of [remote][#isRemote] messages have their own threads.
    public void executeRead(boolean remote, Runnable work) {
        if (remote) {
            machine.tier().executeRemoteRead(work);
        } else {
            executeRead(work);
        }
    }

    /// Reads a queue's message from either tier. Reader thread only.
    ///
    /// @throws io.mainstay.kernel.tier.RemoteReadException if the caller must retry
    public ByteBuffer load(long queue, QueueEntry entry, long[] chunks) throws IOException {
        return load(machine.tier().payloads(queue, group), entry, chunks);
    }

    /// Reads a message that is in no queue, and appends its chunks, if any. Reader thread only.
    ///
    /// @param chunks the result of [#chunksOf]
    public ByteBuffer load(QueueEntry entry, long[] chunks) throws IOException {
        return load(group.payloads(), entry, chunks);
    }

    private static ByteBuffer load(PayloadStore payloads, QueueEntry entry, long[] chunks)
            throws IOException {
        ByteBuffer first = payloads.read(entry.address(), entry.bytes());
        if (chunks.length == 0) {
            return first;
        }
        ByteBuffer whole = ByteBuffer.allocate(entry.bytes() + entry.bodyBytes());
        whole.put(first.duplicate());
        for (int i = 0; i < chunks.length; i += 2) {
            whole.put(payloads.read(chunks[i], (int) chunks[i + 1]));
        }
        return whole.flip();
    }
}
