package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.journal.UncheckedRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;

/// The [PayloadStore] that domains use. Joins the chunks of large payloads, and delegates to the
/// group's current store, which is replaced whenever the group is rebuilt after a failure.
public record ChunkJoiningPayloadStore(Supplier<PayloadStore> delegate, LargeCommands layout)
        implements PayloadStore {

    @Override
    public @Nullable ByteBuffer cached(long address, int bytes) {
        return layout.isChunked(bytes) ? null : delegate.get().cached(address, bytes);
    }

    @Override
    public ByteBuffer read(long address, int bytes) throws IOException {
        if (!layout.isChunked(bytes)) {
            return delegate.get().read(address, bytes);
        }
        ByteBuffer joined = ByteBuffer.allocate(bytes);
        for (Chunk chunk : chunks(address, bytes)) {
            joined.put(delegate.get().read(chunk.address(), chunk.bytes()).duplicate());
        }
        return joined.flip();
    }

    @Override
    public List<Chunk> chunks(long address, int bytes) {
        return layout.chunks(address, bytes);
    }

    @Override
    public @Nullable UncheckedRange unchecked(long address, int bytes) {
        return layout.isChunked(bytes) ? null : delegate.get().unchecked(address, bytes);
    }
}
