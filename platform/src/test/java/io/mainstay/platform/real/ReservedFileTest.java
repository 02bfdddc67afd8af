package io.mainstay.platform.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.Disk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

class ReservedFileTest {

    private static final int BYTES = 1 << 20;

    @TempDir Path directory;

    @Test
    void reservedFileHasItsSizeAndReadsAsZeros() throws IOException {
        try (Disk.File file = new FileDisk(directory).open("a file", true)) {
            // Some file systems do not support this.
            boolean allocated = file.reserve(BYTES);
            assertThat(file.size()).isEqualTo(allocated ? BYTES : 0);
            file.write(ByteBuffer.wrap(new byte[] {7}), BYTES - 1);
            file.sync();
            ByteBuffer all = ByteBuffer.allocate(BYTES);
            assertThat(file.read(all, 0)).isEqualTo(BYTES);
            byte[] expected = new byte[BYTES];
            expected[BYTES - 1] = 7;
            assertThat(all.array()).isEqualTo(expected);
        }
    }

    @Test
    void failedReservationLeavesTheFileUnchanged() throws IOException {
        try (Disk.File file = new FileDisk(directory).open("a file", true)) {
            // No file can be this long, so the call fails at once. Requesting just more than the
            // free space would briefly take space that other processes need.
            assertThat(file.reserve(Long.MAX_VALUE)).isFalse();
            assertThat(file.size()).isZero();
        }
    }
}
