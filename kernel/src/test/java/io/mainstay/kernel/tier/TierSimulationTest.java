package io.mainstay.kernel.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// Runs tiered storage under power cuts, replica moves and faults of the object store.
class TierSimulationTest {

    private static FaultMix faults() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.replicaMoveMs = 1_500;
                    mix.chaosMs = 8_000;
                    mix.chunkBytes = TierWorkload.CHUNK_BYTES;
                });
    }

    @Test
    void noPayloadIsLostAndNoObjectIsOrphaned() {
        TierWorkload.Counts counts = new TierWorkload.Counts();
        SimulationRunner.run(
                "kernel TierSimulationTest#noPayloadIsLostAndNoObjectIsOrphaned",
                3,
                4,
                TierSimulationTest::faults,
                () -> new TierWorkload(counts, UnaryOperator.identity()));
        assertThat(List.of(counts.remoteReads, counts.retries, counts.droppedLocally))
                .allMatch(count -> count > 0);
    }

    @Test
    @LongTest
    void evictionWithoutVerificationIsCaught() {
        assertThat(
                        SimulationRunner.firstFailure(
                                20,
                                4,
                                TierSimulationTest::faults,
                                () ->
                                        new TierWorkload(
                                                new TierWorkload.Counts(), EchoingStore::new)))
                .contains("all readable: false");
    }

    @Test
    @LongTest
    void aSegmentWhoseObjectIsLostStaysLocal() {
        TierWorkload.Counts counts = new TierWorkload.Counts();
        assertThat(
                        SimulationRunner.firstFailure(
                                1,
                                4,
                                TierSimulationTest::faults,
                                () -> new TierWorkload(counts, LosingStore::new)))
                .isNull();
        assertThat(counts.remoteReads).isZero();
    }

    /// Loses each object after its verification.
    private static final class LosingStore extends EchoingStore {
        LosingStore(ObjectStore store) {
            super(store);
        }

        @Override
        public byte[] get(String key, long position, int length) throws IOException {
            if (written.remove(key) == null) {
                throw new MissingObjectException(key);
            }
            return store.get(key, position, length);
        }
    }

    /// Answers the read that follows a write from memory, which defeats the verification.
    private static class EchoingStore implements ObjectStore {
        final ObjectStore store;
        final Map<String, byte[]> written = new HashMap<>();

        EchoingStore(ObjectStore store) {
            this.store = store;
        }

        @Override
        public void put(String key, byte[] content) throws IOException {
            store.put(key, content);
            written.put(key, content);
        }

        @Override
        public byte[] get(String key, long position, int length) throws IOException {
            if (length == 1) { // The check before an eviction.
                return new byte[1];
            }
            return written.containsKey(key)
                    ? written.remove(key)
                    : store.get(key, position, length);
        }

        @Override
        public void delete(String key) throws IOException {
            store.delete(key);
        }

        @Override
        public List<String> list(String prefix) throws IOException {
            return store.list(prefix);
        }
    }
}
