package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.log.SnapshotManifests;
import io.mainstay.kernel.journal.RecordType;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.raft.ValidOffsetAndEpoch;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;
import org.junit.jupiter.api.Test;

import java.util.Optional;

class LogStartReplayTest {
    @Test
    void logWithoutItsStartRecordSendsALaggingFollowerToTheSnapshot() {
        OffsetAndEpoch snapshot = new OffsetAndEpoch(465, 3);
        // A replay writes nothing, so it needs no journal.
        JournalRaftLog log = new JournalRaftLog(1, null, new OneSnapshot(snapshot));
        MemoryRecords batch =
                MemoryRecords.withRecords(465L, Compression.NONE, 3, new SimpleRecord(new byte[1]));
        log.onReplay(RecordType.BATCH, 465, 465, 3, 1_000, batch.buffer());
        log.onReplayFinished();

        assertThat(log.validateOffsetAndEpoch(429, 3))
                .isEqualTo(ValidOffsetAndEpoch.snapshot(snapshot));
        assertThat(log.validateOffsetAndEpoch(465, 3).kind())
                .isEqualTo(ValidOffsetAndEpoch.Kind.VALID);
        assertThat(log.endOffset().offset()).isEqualTo(466);
    }

    private record OneSnapshot(OffsetAndEpoch snapshot) implements SnapshotManifests {
        @Override
        public boolean has(OffsetAndEpoch id) {
            return snapshot.equals(id);
        }

        @Override
        public Optional<OffsetAndEpoch> latest() {
            return Optional.of(snapshot);
        }

        @Override
        public Optional<OffsetAndEpoch> earliestFrom(long offset) {
            return latest().filter(id -> id.offset() >= offset);
        }

        @Override
        public RawSnapshotWriter writer(OffsetAndEpoch id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public RawSnapshotWriter receiver(OffsetAndEpoch id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<RawSnapshotReader> reader(OffsetAndEpoch id) {
            throw new UnsupportedOperationException();
        }
    }
}
