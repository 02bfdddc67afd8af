package io.mainstay.kernel.group.payload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

class PackedExtentsTest {

    private static List<Long> numbers(PayloadExtent extent) {
        return List.of(
                extent.start(),
                extent.end(),
                extent.recordEnd(),
                (long) extent.dataBytes(),
                extent.lastOffset());
    }

    @Test
    void packedExtentsRoundTrip() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 200; round++) {
            PackedExtents.Builder builder = new PackedExtents.Builder(1 + random.nextInt(50));
            List<PayloadExtent> pieces = new ArrayList<>();
            long address = random.nextLong(1L << 50);
            long position = random.nextLong(1L << 50);
            long offset = random.nextLong(1L << 40);
            while (!builder.isFull()) {
                address += random.nextInt(4) == 0 ? random.nextInt(100_000) : 0;
                int length = 1 + random.nextInt(random.nextInt(10) == 0 ? 4 << 20 : 300);
                position += length + 60L + random.nextInt(1 << random.nextInt(25));
                offset += 1 + random.nextInt(3);
                PayloadExtent extent =
                        new PayloadExtent(
                                address, address + length, position, length + 61, offset, null);
                pieces.add(extent);
                builder.add(extent);
                address += length;
            }
            PackedExtents run = builder.build();
            assertThat(builder.isEmpty()).isTrue();
            List<List<Long>> found = new ArrayList<>();
            run.forEach(extent -> found.add(numbers(extent)));
            assertThat(found).isEqualTo(pieces.stream().map(PackedExtentsTest::numbers).toList());
            assertThat(run.start()).isEqualTo(pieces.getFirst().start());
            assertThat(run.end()).isEqualTo(pieces.getLast().end());
            assertThat(run.position()).isEqualTo(pieces.getFirst().position());
            assertThat(run.firstRecordEnd()).isEqualTo(pieces.getFirst().recordEnd());
            assertThat(run.lastOffset()).isEqualTo(pieces.getLast().lastOffset());
            for (PayloadExtent extent : pieces) {
                for (long at : new long[] {extent.start(), extent.end() - 1}) {
                    PayloadExtent of = run.extentAt(at);
                    assertThat(of).isNotNull();
                    assertThat(numbers(of)).isEqualTo(numbers(extent));
                }
            }
            PackedExtents moved = run.withStart(7);
            assertThat(moved.start()).isEqualTo(7);
            assertThat(moved.end()).isEqualTo(7 + run.end() - run.start());
            PayloadExtent last = moved.extentAt(moved.end() - 1);
            assertThat(last).isNotNull();
            assertThat(last.recordEnd()).isEqualTo(pieces.getLast().recordEnd());
        }
    }

    @Test
    void addressInAGapHasNoExtent() {
        PackedExtents.Builder builder = new PackedExtents.Builder(2);
        builder.add(new PayloadExtent(100, 200, 1_000, 110, 5, null));
        builder.add(new PayloadExtent(300, 400, 2_000, 110, 9, null));
        PackedExtents run = builder.build();
        assertThat(run.extentAt(250)).isNull();
        assertThat(run.extentAt(99)).isNull();
        assertThat(run.extentAt(400)).isNull();
    }

    @Test
    void smallExtentTakesAboutTenBytes() {
        PackedExtents.Builder builder =
                new PackedExtents.Builder(PayloadCache.DEFAULT_EXTENTS_PER_RUN);
        for (int i = 0; !builder.isFull(); i++) {
            builder.add(
                    new PayloadExtent(
                            i * 160L, i * 160L + 150, i * 320L + 5_000, 210, i * 2L, null));
        }
        assertThat(builder.build().packedBytes())
                .isLessThan(10 * PayloadCache.DEFAULT_EXTENTS_PER_RUN);
    }
}
