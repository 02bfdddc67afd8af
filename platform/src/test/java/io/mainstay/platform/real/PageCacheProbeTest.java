package io.mainstay.platform.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.Disk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

class PageCacheProbeTest {

    private static final int BYTES = 64 << 10;

    @TempDir Path directory;

    @Test
    void recentlyWrittenBytesAreCachedWhileTheyAreInTheFile() throws IOException {
        Disk.File file = new FileDisk(directory).open("segment", true);
        try (file) {
            file.write(ByteBuffer.allocate(BYTES), 0);
            Thread.currentThread().interrupt();
            assertThat(file.isInMemory(5_000, 20_000)).isTrue();
            assertThat(Thread.interrupted()).isTrue();
            assertThat(file.isInMemory(BYTES - 1, 2)).isFalse();
            file.truncate(0);
            assertThat(file.isInMemory(5_000, 20_000)).isFalse();
        }
        assertThat(file.isInMemory(0, 1)).isFalse();
    }
}
