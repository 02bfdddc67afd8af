package io.mainstay.kernel.group;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.kernel.group.PayloadStore.Chunk;

import java.util.ArrayList;
import java.util.List;

/// Limits and layout of commands that do not fit one entry. One instance for each node;
/// thread-safe.
///
/// A large command is a small *head* and a *payload*. The leader appends the payload as consecutive
/// entries (*chunks*) and then one last entry with the head, with no other entry of the group in
/// between ([io.mainstay.kernel.group.log.LargeCommandWriter]). Only the last entry changes state,
/// so the command is atomic: chunks without it are skipped
/// ([io.mainstay.kernel.group.engine.LargeCommandReader]).
///
/// ```
/// | header | chunk 0 | header | chunk 1 | header | rest | header | head |
///          ^ address of the payload
/// ```
/// All chunks but the last have the same size, so the address and the length of a payload locate
/// every chunk without an index.
public final class LargeCommands {

    /// Max bytes of a payload: 64 MiB.
    public static final int MAX_BYTES = 64 << 20;

    /// Max bytes of a head.
    public static final int MAX_HEAD_BYTES = 64 << 10;

    /// The [FormatLevel] that a cluster needs for large commands.
    public static final int LEVEL = FormatLevel.V0_3;

    /// Payload bytes in one entry. Part of the stored format.
    static final int CHUNK_BYTES = 1 << 20;

    private final int chunkBytes;
    private final MemoryPool memory;

    /// @param chunkBytes the same on every node of a cluster; only tests use another value than
    ///     [#CHUNK_BYTES]
    LargeCommands(int chunkBytes, MemoryPool memory) {
        this.chunkBytes = chunkBytes;
        this.memory = memory;
    }

    public static LargeCommands in(MemoryTree tree) {
        return new LargeCommands(CHUNK_BYTES, tree.pool(PoolKind.LARGE_COMMANDS));
    }

    public int chunkBytes() {
        return chunkBytes;
    }

    /// Reserves heap for a payload. A single payload is always admitted, whatever its size.
    public boolean reserve(int bytes) {
        return memory.tryAdd(bytes, 0);
    }

    /// Counts a payload that is in the heap already, even beyond the limit.
    void reserveAnyway(int bytes) {
        memory.add(bytes);
    }

    public void release(int bytes) {
        memory.release(bytes);
    }

    long reservedBytes() {
        return memory.usedBytes();
    }

    /// The outcome for a payload that [#reserve] did not admit.
    public ProposalOutcome.Rejected overloaded(int bytes) {
        return new ProposalOutcome.Rejected(
                ProposalOutcome.Reason.OVERLOADED,
                "Write of %d bytes rejected: large writes in flight take %d of %d bytes; retry"
                        .formatted(bytes, memory.usedBytes(), memory.limitBytes()));
    }

    /// Whether a payload of that length spans several entries.
    public boolean isChunked(int bytes) {
        return bytes > chunkBytes;
    }

    /// See [PayloadStore#chunks].
    public List<Chunk> chunks(long address, int bytes) {
        List<Chunk> chunks = new ArrayList<>();
        long next = address;
        for (int left = bytes; left > 0; left -= chunkBytes) {
            chunks.add(new Chunk(next, Math.min(left, chunkBytes)));
            next += chunkBytes + LogEntryCodec.HEADER_BYTES;
        }
        return chunks;
    }
}
