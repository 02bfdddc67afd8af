package io.mainstay.kernel.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.journal.Journal.JournalFailedException;
import io.mainstay.platform.real.RealPlatform;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs the scenario of [FailedSyncTest] on Linux and ext4 instead of the simulated disk.
class FailedDeviceTest {

    private static final JournalConfig CONFIG = new JournalConfig(4 << 20, 0);
    private static final int LARGE = 3 << 20;

    @TempDir Path directory;

    private final List<Long> written = new ArrayList<>();

    @Test
    void recordsAcknowledgedAfterARestartSurviveAReboot() throws Exception {
        try (FailingDevice device = FailingDevice.create(directory)) {
            SegmentedJournal journal = open(device, new ArrayList<>());
            append(journal, 1_000);
            journal.sync();
            device.fail();
            append(journal, LARGE);
            assertThatThrownBy(journal::sync).isInstanceOf(JournalFailedException.class);
            journal.close();
            device.repair();

            List<Long> seen = new ArrayList<>();
            SegmentedJournal again = open(device, seen);
            assertThat(seen).describedAs("served from memory").isEqualTo(written);
            append(again, 1_000);
            again.sync();
            again.close();
            device.reboot();

            seen.clear();
            open(device, seen).close();
            assertThat(seen).isEqualTo(written);
        }
    }

    private static SegmentedJournal open(FailingDevice device, List<Long> seen) throws IOException {
        SegmentedJournal journal =
                SegmentedJournal.open(CONFIG, RealPlatform.at(device.directory().resolve("data")));
        journal.replay(
                (type, group, baseOffset, lastOffset, epoch, recordEnd, payload) -> {
                    if (type == RecordType.BATCH) {
                        seen.add(baseOffset);
                    }
                });
        return journal;
    }

    private void append(SegmentedJournal journal, int bytes) {
        long offset = written.size();
        ByteBuffer payload = ByteBuffer.allocate(bytes);
        for (int at = 0; at < bytes; at += Long.BYTES) {
            payload.putLong(at, offset + 1);
        }
        journal.append(RecordType.BATCH, 1, offset, offset, 1, payload, false);
        journal.flush();
        written.add(offset);
    }
}
