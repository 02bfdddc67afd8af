package io.mainstay.rocketmq.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

class QueueKeyIndexTest {
    private final SimDisk disk = new SimDisk(1L << 30);
    private final List<String> log = new ArrayList<>();
    private QueueKeyIndex index = new QueueKeyIndex(disk, 7);

    private void fillGap(long offset, int maxOffsets) throws IOException {
        OffsetSpan gap = index.gapFrom(offset);
        long to = Math.min(Math.min(gap.to(), log.size()), gap.from() + maxOffsets);
        if (gap.from() < to) {
            index.add(
                    new OffsetSpan(gap.from(), to),
                    LongStream.range(gap.from(), to)
                            .map(at -> KeyIndexFile.hash(log.get((int) at)) | (at - gap.from()))
                            .flatMap(entry -> LongStream.of(entry, entry)));
        }
    }

    private List<Long> candidates(String key, long from, long to) {
        List<Long> offsets = new ArrayList<>();
        for (long next = to; next > from; ) {
            KeyIndex.Candidates found =
                    index.search(KeyIndexFile.hash(key), new OffsetSpan(from, next));
            found.spans()
                    .forEach(
                            span ->
                                    offsets.addAll(
                                            LongStream.range(span.from(), span.to())
                                                    .boxed()
                                                    .toList()
                                                    .reversed()));
            next = found.searchedFrom();
        }
        return offsets;
    }

    private List<Long> matches(String key, long from, long to) {
        return LongStream.range(from, to)
                .filter(at -> log.get((int) at).equals(key))
                .boxed()
                .toList()
                .reversed();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void searchMissesNothingAfterPowerCutsAndIsExactOnceRebuilt(int seed) throws IOException {
        Random random = new Random(seed);
        random.ints(5_000, 0, 20).forEach(key -> log.add("k" + key));
        for (int step = 0; step < 200; step++) {
            fillGap(random.nextInt(log.size()), 1 + random.nextInt(600));
            if (random.nextInt(10) == 0) {
                disk.syncDirectory(KeyIndexFile.DIRECTORY);
                disk.powerCut(random);
                index = new QueueKeyIndex(disk, 7);
                disk.list(KeyIndexFile.DIRECTORY)
                        .forEach(name -> index.adopt(KeyIndexFile.parse(name)));
            }
            String key = "k" + random.nextInt(20);
            int from = random.nextInt(log.size());
            int to = random.nextInt(from, log.size());
            assertThat(candidates(key, from, to))
                    .filteredOn(at -> log.get(at.intValue()).equals(key))
                    .isEqualTo(matches(key, from, to));
        }
        for (int step = 0; step < 100; step++) {
            candidates("k1", 0, log.size());
            fillGap(0, log.size());
        }
        assertThat(candidates("k1", 0, log.size())).isEqualTo(matches("k1", 0, log.size()));
        index.deleteBefore(log.size());
        assertThat(disk.list(KeyIndexFile.DIRECTORY)).isEmpty();
    }

    @Test
    void fileFormatIsStable() throws IOException {
        log.add("order-1");
        fillGap(0, 1);

        assertThat(HexFormat.of().formatHex(disk.content("rocketmq-index/7-0-1-2.keys")))
                .isEqualTo("ea5a68f234000000ea5a68f234000000000000001abcc7a0");
    }
}
