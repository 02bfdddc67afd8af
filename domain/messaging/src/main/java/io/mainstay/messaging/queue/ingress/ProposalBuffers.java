package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.Proposal;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// Buffers for proposals of all groups of a node, used again while the processor's cache still has them: a fresh one of the heap must be cleared first, is cold,
/// and brings the next collection nearer. Thread-safe.
public final class ProposalBuffers {

    /// Room of those that hold a few messages.
    private static final int SMALL_BYTES = 16 << 10;

    /// As many as the groups of a busy node have under way; those beyond are left to the collector. 8 MiB in all.
    private static final int MOST_LARGE = 8;

    /// Likewise, 1 MiB in all.
    private static final int MOST_SMALL = 64;

    private final Kept small = new Kept(SMALL_BYTES, MOST_SMALL);
    private final Kept large = new Kept(Proposal.MAX_BUFFER_BYTES, MOST_LARGE);

    /// The one that was given back last, or a new one.
    ///
    /// @param bytes of commands that it has room for at least, with their headers; the larger size has room for any proposal
    ByteBuffer take(int bytes) {
        return (bytes <= SMALL_BYTES - Proposal.ENTRY_HEADER_BYTES ? small : large).take();
    }

    /// Nobody reads it any more.
    void giveBack(ByteBuffer buffer) {
        (buffer.capacity() == SMALL_BYTES ? small : large).giveBack(buffer);
    }

    private static final class Kept {
        private final int bytes;
        private final int most;
        private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();

        Kept(int bytes, int most) {
            this.bytes = bytes;
            this.most = most;
        }

        ByteBuffer take() {
            ByteBuffer kept = poll();
            return kept == null ? ByteBuffer.allocate(bytes) : kept;
        }

        private synchronized @Nullable ByteBuffer poll() {
            return free.pollLast();
        }

        synchronized void giveBack(ByteBuffer buffer) {
            if (free.size() < most) {
                free.addLast(buffer);
            }
        }
    }
}
