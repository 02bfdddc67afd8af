package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.Proposal;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// Buffers for proposals of all groups of a node, used again while the processor's cache still has them: a fresh one of the heap must be cleared first, is cold,
/// and brings the next collection nearer. Thread-safe.
public final class ProposalBufferPool {

    /// Room of those that hold a few messages.
    private static final int SMALL_BYTES = 16 << 10;

    /// As many as the groups of a busy node have under way; those beyond are left to the collector. 8 MiB in all.
    private static final int MAX_LARGE = 8;

    /// Likewise, 1 MiB in all.
    private static final int MAX_SMALL = 64;

    private final SizeClass small = new SizeClass(SMALL_BYTES, MAX_SMALL);
    private final SizeClass large = new SizeClass(Proposal.MAX_BUFFER_BYTES, MAX_LARGE);

    /// The one that was given back last, or a new one.
    ///
    /// @param bytes of commands that it has room for at least, with their headers; the larger size has room for any proposal
    ByteBuffer acquire(int bytes) {
        return (bytes <= SMALL_BYTES - Proposal.ENTRY_HEADER_BYTES ? small : large).acquire();
    }

    /// Nobody reads it any more.
    void release(ByteBuffer buffer) {
        (buffer.capacity() == SMALL_BYTES ? small : large).release(buffer);
    }

    private static final class SizeClass {
        private final int bytes;
        private final int max;
        private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();

        SizeClass(int bytes, int max) {
            this.bytes = bytes;
            this.max = max;
        }

        ByteBuffer acquire() {
            ByteBuffer pooled = poll();
            return pooled == null ? ByteBuffer.allocate(bytes) : pooled;
        }

        private synchronized @Nullable ByteBuffer poll() {
            return free.pollLast();
        }

        synchronized void release(ByteBuffer buffer) {
            if (free.size() < max) {
                free.addLast(buffer);
            }
        }
    }
}
