package io.mainstay.platform.real;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;

/// Says which bytes of a file the operating system has in memory. The JDK tells that of a mapping only, so there is one from the first question on. It is never read: a disk
/// that fails or a file that is cut would end the process. Thread-safe.
final class PageCacheProbe implements AutoCloseable {

    private final FileChannel channel;
    private @Nullable Arena arena;
    private volatile @Nullable MemorySegment mapped;

    PageCacheProbe(FileChannel channel) {
        this.channel = channel;
    }

    /// False also for what the file did not have at the first question.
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
