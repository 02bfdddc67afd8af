package io.mainstay.kernel.group.payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.kernel.group.segment.SegmentStores;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.platform.sim.SimDisk;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

import java.io.IOException;

/// Tests the addresses of payloads after a journal replay.
class JournalPayloadStoreTest {

    private static final int ENTRY_BYTES = 100;

    private final JournalPayloadStore payloads =
            new JournalPayloadStore(
                    1,
                    null,
                    new PayloadCache(
                            MemoryPool.withLimit(64 << 20), PayloadCache.DEFAULT_EXTENTS_PER_RUN),
                    new SegmentStores(new SimDisk(0), _ -> {}).open(1));

    JournalPayloadStoreTest() throws IOException {}

    private void replay(long offset) {
        MemoryRecords records =
                MemoryRecords.withRecords(
                        offset, Compression.NONE, new SimpleRecord(new byte[ENTRY_BYTES]));
        payloads.onReplay(RecordType.BATCH, offset, offset, 1_000 * (offset + 1), records.buffer());
    }

    @Test
    void addressesAreDerivedFromTheSnapshot() {
        replay(0);
        replay(1);
        replay(2);
        payloads.onRestored(2, 700);
        assertThat(payloads.oldestPosition(-1)).isNotNegative();
        assertThatThrownBy(() -> payloads.read(400, 10)).isInstanceOf(IOException.class);
        // The snapshot's entries end at this address.
        assertThatThrownBy(() -> payloads.read(700, 10)).isInstanceOf(IOException.class);
    }

    /// A power cut lost the end of the log after another replica's snapshot was already durable.
    @Test
    void logThatEndsBeforeItsSnapshotYieldsNoAddresses() {
        replay(0);
        replay(1);
        payloads.onRestored(5, 700);
        assertThat(payloads.oldestPosition(-1)).isEqualTo(-1);
        assertThatThrownBy(() -> payloads.read(650, 10))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no payload at address 650");
    }
}
