package io.mainstay.kernel.group.log;

import io.mainstay.kernel.group.LargePayload;
import io.mainstay.kernel.group.LogEntryCodec;
import io.mainstay.kernel.group.Proposal;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// Splits the large proposal at the head of a leader's queue into chunks, see
/// [io.mainstay.kernel.group.LargeCommands].
///
/// The proposal stays in the queue until its last entry is appended. That keeps other proposals
/// from getting between the chunks. A thread that rejects the queued proposals may reject this one
/// too: without its last entry it has no effect.
///
/// Confined to the driver thread.
public final class LargeCommandWriter {

    /// Max chunks that are appended but not applied. The log keeps those in the heap. They also
    /// share the link to a follower with the heartbeats of all raft groups, which time out after a
    /// second.
    private static final int MAX_UNAPPLIED_CHUNKS = 2;

    private final int chunkBytes;

    /// Offsets of the latest chunks, oldest first.
    private final ArrayDeque<Long> unapplied = new ArrayDeque<>();

    private @Nullable Proposal current;
    private int term;
    private int position;

    public LargeCommandWriter(int chunkBytes) {
        this.chunkBytes = chunkBytes;
    }

    /// Whether chunks must be appended in this term before the proposal's own entry. The payload
    /// starts over if the term has changed.
    public boolean hasChunks(Proposal proposal, int leadingTerm) {
        LargePayload payload = proposal.payload();
        if (payload == null) {
            return false;
        }
        if (proposal != current || leadingTerm != term) {
            reset();
            current = proposal;
            term = leadingTerm;
        }
        return position < payload.length();
    }

    /// Whether the next chunk has to wait until earlier ones are applied.
    public boolean isThrottled(long appliedOffset) {
        while (!unapplied.isEmpty() && unapplied.getFirst() <= appliedOffset) {
            unapplied.removeFirst();
        }
        return unapplied.size() >= MAX_UNAPPLIED_CHUNKS;
    }

    public ByteBuffer nextChunk(LargePayload payload, long timeMs) {
        return LogEntryCodec.encodeChunk(
                timeMs, payload.isStored(), position, payload.slice(position, chunkBytes));
    }

    public void onAppended(long offset) {
        position += chunkBytes;
        unapplied.add(offset);
    }

    /// Called when the proposal has left the queue.
    public void reset() {
        current = null;
        position = 0;
        unapplied.clear();
    }
}
