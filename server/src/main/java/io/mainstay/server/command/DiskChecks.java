package io.mainstay.server.command;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The `doctor` checks of the data directory's disk. They delete every file that they write.
final class DiskChecks {

    static final double SLOW_SYNC_MS = 20;
    private static final int SYNCS = 32;
    private static final int BLOCK_BYTES = 4_096;

    private DiskChecks() {}

    /// @param directory the node's data directory, which may not exist yet
    static List<DoctorFinding> checkAll(Path directory, long watermarkBytes, long segmentBytes) {
        Path existing = nearestExisting(directory.toAbsolutePath());
        List<DoctorFinding> findings = new ArrayList<>();
        findings.add(checkWritable(directory, existing));
        try {
            findings.add(
                    checkSpace(
                            Files.getFileStore(existing).getUsableSpace(),
                            watermarkBytes,
                            segmentBytes));
            if (Files.isWritable(existing)) {
                findings.add(checkSyncLatency(medianSyncMs(existing)));
            }
        } catch (IOException e) {
            findings.add(
                    DoctorFinding.bad(
                            "disk",
                            "the disk of " + existing + " cannot be used: " + e.getMessage(),
                            "Check the file system, or choose another data.dir."));
        }
        return findings;
    }

    static DoctorFinding checkWritable(Path directory, Path existing) {
        return Files.isDirectory(existing) && Files.isWritable(existing)
                ? DoctorFinding.ok("data-dir", directory + " is writable")
                : DoctorFinding.bad(
                        "data-dir",
                        directory + " is not writable",
                        "Make the node's user its owner, or choose another data.dir.");
    }

    static DoctorFinding checkSpace(long freeBytes, long watermarkBytes, long segmentBytes) {
        String free = (freeBytes >> 20) + " MiB free";
        if (freeBytes <= watermarkBytes) {
            return DoctorFinding.bad(
                    "disk-space",
                    free + ": below the watermark, so writes are rejected",
                    "Free disk space, or lower disk.watermark-bytes.");
        }
        return freeBytes - watermarkBytes < 4 * segmentBytes
                ? DoctorFinding.warn(
                        "disk-space",
                        free + ": room for only a few journal segments above the watermark",
                        "Free space on the disk of data.dir.")
                : DoctorFinding.ok("disk-space", free);
    }

    static DoctorFinding checkSyncLatency(double medianMs) {
        String cause = "a synced write takes %.2f ms".formatted(medianMs);
        return medianMs <= SLOW_SYNC_MS
                ? DoctorFinding.ok("disk-sync", cause)
                : DoctorFinding.warn(
                        "disk-sync",
                        cause + "; every change waits for one",
                        "Put data.dir on a local SSD.");
    }

    /// Measures the median time of synced writes to a file whose blocks are already allocated.
    private static double medianSyncMs(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, ".mainstay-doctor", ".tmp");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(BLOCK_BYTES), 0);
            channel.force(true);
            double[] millis = new double[SYNCS];
            for (int i = 0; i < SYNCS; i++) {
                long start = System.nanoTime();
                channel.write(ByteBuffer.allocate(BLOCK_BYTES), 0);
                channel.force(false);
                millis[i] = (System.nanoTime() - start) / 1e6;
            }
            Arrays.sort(millis);
            return millis[SYNCS / 2];
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private static Path nearestExisting(Path directory) {
        Path at = directory;
        while (!Files.exists(at) && at.getParent() != null) {
            at = at.getParent();
        }
        return at;
    }
}
