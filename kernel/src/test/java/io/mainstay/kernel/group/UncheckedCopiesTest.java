package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.SplittableRandom;

/// Bodies that are read without the record of the journal around them.
class UncheckedCopiesTest {

    private static final int GROUP = 1;

    /// Around each length at which the engine takes a byte more to write it down.
    private static final int[] SIZES = {1, 10, 14, 15, 20, 21, 8_140, 8_149, 8_150, 1_048_500};

    private final SplittableRandom random = new SplittableRandom(1);
    private final SteppedNode node =
            new SteppedNode(new SimDisk(64 << 20), new JournalConfig(4 << 20, 0), 1);
    private long number;

    UncheckedCopiesTest() throws IOException {}

    private void put(int bytes) {
        byte[] body = new byte[bytes];
        random.nextBytes(body);
        node.shelve(GROUP, Shelf.put(++number, Integer.MAX_VALUE, body));
    }

    /// Behind this none of those before is in memory.
    private void pushOut() {
        put(10_000);
        node.settle();
    }

    private int copied() {
        return node.shelves.get(GROUP).copied(node.groups.group(GROUP).bodies());
    }

    @Test
    void anEntryThatHasItsBatchToItselfIsFoundWhateverItsSize() throws IOException {
        for (int size : SIZES) {
            put(size);
            node.settle();
        }
        pushOut();
        assertThat(copied()).isEqualTo(SIZES.length + 1);
        node.kill();
        assertThat(copied()).isEqualTo(SIZES.length + 1);
    }

    @Test
    void entriesThatShareABatchAreLeftToTheCheckedRead() {
        put(1);
        put(1);
        node.settle();
        pushOut();
        assertThat(copied()).isEqualTo(1);
        assertThat(node.shelves.get(GROUP).unreadable(node.groups.group(GROUP).bodies())).isZero();
    }
}
