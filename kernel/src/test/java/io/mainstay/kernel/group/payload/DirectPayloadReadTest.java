package io.mainstay.kernel.group.payload;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.PayloadMachine;
import io.mainstay.kernel.group.SteppedNode;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.SplittableRandom;

/// Tests reading payloads directly, without their enclosing journal record.
class DirectPayloadReadTest {

    private static final int GROUP = 1;

    /// Sizes around each length at which the engine's varint needs another byte.
    private static final int[] SIZES = {1, 10, 14, 15, 20, 21, 8_140, 8_149, 8_150, 1_048_500};

    private final SplittableRandom random = new SplittableRandom(1);
    private final SteppedNode node =
            new SteppedNode(new SimDisk(64 << 20), new JournalConfig(4 << 20, 0), 1);
    private long number;

    DirectPayloadReadTest() throws IOException {}

    private void put(int bytes) {
        byte[] body = new byte[bytes];
        random.nextBytes(body);
        node.proposeToPayloadMachine(GROUP, PayloadMachine.put(++number, Integer.MAX_VALUE, body));
    }

    /// Evicts all earlier payloads from the cache.
    private void evictCache() {
        put(10_000);
        node.settle();
    }

    private int countDirectlyReadable() {
        return node.payloadMachines
                .get(GROUP)
                .countDirectlyReadable(node.groups.group(GROUP).payloads());
    }

    @Test
    void singleEntryBatchIsDirectlyReadableAtAnySize() throws IOException {
        for (int size : SIZES) {
            put(size);
            node.settle();
        }
        evictCache();
        assertThat(countDirectlyReadable()).isEqualTo(SIZES.length + 1);
        node.kill();
        assertThat(countDirectlyReadable()).isEqualTo(SIZES.length + 1);
    }

    @Test
    void entriesThatShareABatchNeedTheCheckedRead() {
        put(1);
        put(1);
        node.settle();
        evictCache();
        assertThat(countDirectlyReadable()).isEqualTo(1);
        assertThat(
                        node.payloadMachines
                                .get(GROUP)
                                .countUnreadable(node.groups.group(GROUP).payloads()))
                .isZero();
    }
}
