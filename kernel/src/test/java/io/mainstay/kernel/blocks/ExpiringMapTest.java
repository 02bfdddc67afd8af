package io.mainstay.kernel.blocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;

class ExpiringMapTest {
    private static final ExpiringMap.Sizing SMALL = new ExpiringMap.Sizing(64, 32, 4);

    /// Fails for a block that is used after it was freed.
    private static final class CountingStore implements BlockStore {
        final Map<Long, long[]> blocks = new HashMap<>();
        long writes;
        long reads;
        boolean isFull;

        @Override
        public long put(long[] block) {
            if (isFull) {
                return 0;
            }
            blocks.put(++writes, block);
            return writes;
        }

        @Override
        public long[] get(long handle) {
            reads++;
            return Objects.requireNonNull(blocks.get(handle));
        }

        @Override
        public void free(long handle) {
            Objects.requireNonNull(blocks.remove(handle));
        }

        @Override
        public void sync() {}

        @Override
        public void onSnapshotDurable() {}

        @Override
        public void onRestored(Iterable<Long> handles) {}
    }

    private final CountingStore store = new CountingStore();

    private static ByteBuffer bytesOf(ExpiringMap map, boolean asHandles) {
        FieldWriter out = new FieldWriter(1024);
        map.write(out, () -> {}, asHandles);
        return out.finish();
    }

    @Test
    void matchesAPlainMapAcrossRestoresAndFailedWrites() {
        Random random = new Random(1);
        ExpiringMap map = new ExpiringMap(store, SMALL);
        ExpiringMap replica = new ExpiringMap(BlockStore.NONE, SMALL);
        Map<String, ExpiringMap.TimedValue> model = new HashMap<>();
        for (long nowMs = 1; nowMs <= 20_000; nowMs++) {
            String key = "key" + random.nextInt(4_000);
            assertThat(map.get(key)).isEqualTo(model.get(key));
            byte[] value =
                    new byte[nowMs % 999 == 0 ? ExpiringMap.MAX_VALUE_BYTES : random.nextInt(20)];
            random.nextBytes(value);
            store.isFull = random.nextInt(20) == 0;
            map.put(key, nowMs, ByteBuffer.wrap(value));
            replica.put(key, nowMs, ByteBuffer.wrap(value));
            model.put(key, new ExpiringMap.TimedValue(nowMs, ByteBuffer.wrap(value)));
            if (nowMs % 500 == 0) {
                long beforeMs = nowMs - random.nextInt(9_000);
                map.expire(beforeMs);
                replica.expire(beforeMs);
                model.values().removeIf(each -> each.timeMs() < beforeMs);
                ByteBuffer snapshot = bytesOf(map, true);
                map = new ExpiringMap(store, SMALL);
                map.read(new FieldReader(snapshot));
                assertThat(Set.copyOf(map.handles())).isEqualTo(store.blocks.keySet());
                assertThat(bytesOf(map, false)).isEqualTo(bytesOf(replica, false));
            }
        }
        map.expire(Long.MAX_VALUE);
        assertThat(store.blocks).isEmpty();
    }

    @Test
    void newKeysCostFewBlocksAndLittleHeap() {
        int count = 200_000;
        ExpiringMap map = new ExpiringMap(store, ExpiringMap.Sizing.DEFAULT);
        for (int i = 0; i < count; i++) {
            assertThat(map.get("key" + i)).isNull();
            map.put("key" + i, i, ByteBuffer.allocate(8));
        }
        assertThat(store.reads).isLessThan(count / 10);
        assertThat(store.writes).isLessThan(count / 50);
        assertThat(store.blocks).hasSizeLessThan(count / 700);
        assertThat(map.heapBytes()).isLessThan(1 << 20);
    }

    @Test
    void longLivedBlockDoesNotRetainAFileOfAnotherStorageClass() throws IOException {
        SimDisk disk = new SimDisk(1L << 30);
        FileBlockStore files = new FileBlockStore(disk, 1);
        long kept = files.put(new long[] {7}, 1);
        for (int i = 0; i < 256; i++) {
            files.free(files.put(new long[] {i}, 0));
        }
        files.sync();
        files.onSnapshotDurable();
        assertThat(disk.list(files.directory())).hasSameSizeAs(MirroredBlockFile.SUFFIXES);
        assertThat(files.get(kept)).containsExactly(7);
    }
}
