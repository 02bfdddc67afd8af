package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.Proposal;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// A pool of proposal buffers, shared by all groups of a node. Buffers are reused while they are
/// still in the CPU cache. A new heap buffer must be zeroed, is cold, and adds GC pressure.
/// Thread-safe.
public final class ProposalBufferPool {

    /// A larger array would take two regions of G1.
    private static final int LARGE_BYTES = (1 << 20) - 64;

    /// The size of the commands, with their headers, that fit a large buffer.
    static final int MAX_BATCH_BYTES = LARGE_BYTES - Proposal.ENTRY_HEADER_BYTES;

    /// The capacity of a small buffer, which holds a few messages.
    private static final int SMALL_BYTES = 16 << 10;

    /// The limit for large buffers: as many as a busy node has in flight, 8 MiB in total. Surplus
    /// buffers are left to the garbage collector.
    private static final int MAX_LARGE = 8;

    /// The same limit for small buffers, 1 MiB in total.
    private static final int MAX_SMALL = 64;

    private final SizeClass small = new SizeClass(SMALL_BYTES, MAX_SMALL);
    private final SizeClass large = new SizeClass(LARGE_BYTES, MAX_LARGE);

    /// Returns the most recently released buffer, or a new one.
    ///
    /// @param bytes the minimum capacity for commands, including their headers
    ByteBuffer acquire(int bytes) {
        if (bytes > MAX_BATCH_BYTES) {
            return ByteBuffer.allocate(Proposal.MAX_BUFFER_BYTES);
        }
        return (bytes <= SMALL_BYTES - Proposal.ENTRY_HEADER_BYTES ? small : large).acquire();
    }

    /// Returns a buffer to the pool, which ignores other sizes than its own. No thread may read it afterwards.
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
            if (free.size() < max && buffer.capacity() == bytes) {
                free.addLast(buffer);
            }
        }
    }
}
