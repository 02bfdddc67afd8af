package io.mainstay.platform.real;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;

/// Reports which bytes of a file are in the page cache. Thread-safe.
///
/// The JDK reports this only for a mapping, so the first query maps the file. The mapping is never
/// read, since a disk failure or a truncated file would then crash the process.
final class PageCacheProbe implements AutoCloseable {

    private final FileChannel channel;
    private @Nullable Arena arena;
    private volatile @Nullable MemorySegment mapped;

    PageCacheProbe(FileChannel channel) {
        this.channel = channel;
    }

    /// Whether the range is cached. Always false beyond the file's size at the first query.
    boolean isCached(long position, int bytes) {
        MemorySegment pages = mapped;
        if (pages == null) {
            pages = map();
        }
        try {
            return position + bytes <= pages.byteSize()
                    && pages.asSlice(position, bytes).isLoaded();
        } catch (IllegalStateException closed) {
            return false;
        }
    }

    @SuppressWarnings("MustBeClosedChecker") // close() closes the arena
    private synchronized MemorySegment map() {
        MemorySegment pages = mapped;
        if (pages == null) {
            Arena own = Arena.ofShared();
            arena = own;
            try {
                pages = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), own);
            } catch (IOException | UnsupportedOperationException unknown) {
                pages = MemorySegment.NULL;
            }
            mapped = pages;
        }
        return pages;
    }

    @Override
    public synchronized void close() {
        mapped = MemorySegment.NULL;
        if (arena != null) {
            arena.close();
            arena = null;
        }
    }
}
