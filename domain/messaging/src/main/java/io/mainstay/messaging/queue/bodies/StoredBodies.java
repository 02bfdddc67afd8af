package io.mainstay.messaging.queue.bodies;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.queue.state.Entry;
import io.mainstay.messaging.queue.state.QueueMachine;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// The bytes of messages that the queues of one raft group hold.
public final class StoredBodies {

    private static final long[] NO_PIECES = new long[0];

    private final RaftGroup group;
    private final QueueMachine machine;
    private final Consumer<Runnable> readers;

    /// @param readers runs work that reads from the disk
    public StoredBodies(RaftGroup group, QueueMachine machine, Consumer<Runnable> readers) {
        this.group = group;
        this.machine = machine;
        this.readers = readers;
    }

    /// A message that is still in memory, or `null`. Any thread.
    public @Nullable ByteBuffer cached(Entry entry) {
        return entry.isLarge() ? null : group.payloads().cached(entry.address(), entry.bytes());
    }

    /// Where the body of a large message lies; nothing for others. Apply thread.
    public long[] piecesOf(Entry entry) {
        return entry.isLarge() ? machine.piecesOf(entry) : NO_PIECES;
    }

    /// Runs work that [loads][#load]. Any thread.
    public void read(Runnable work) {
        readers.accept(work);
    }

    /// Reader thread.
    ///
    /// @param pieces what [#piecesOf] gave
    public ByteBuffer load(Entry entry, long[] pieces) throws IOException {
        ByteBuffer first = group.payloads().read(entry.address(), entry.bytes());
        if (pieces.length == 0) {
            return first;
        }
        ByteBuffer whole = ByteBuffer.allocate(entry.bytes() + entry.bodyBytes());
        whole.put(first.duplicate());
        for (int i = 0; i < pieces.length; i += 2) {
            whole.put(group.payloads().read(pieces[i], (int) pieces[i + 1]));
        }
        return whole.flip();
    }
}
