package io.mainstay.platform.sim;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/// Content of one simulated file: what a reader sees, what is durable, and the writes in between. Guarded by the disk.
final class SimInode {

    /// What a disk writes wholly or not at all.
    static final int SECTOR_BYTES = 512;

    private final Content visible = new Content();
    private final Content durable = new Content();
    private final List<Change> unsynced = new ArrayList<>();

    int size() {
        return visible.size;
    }

    byte[] content() {
        return visible.copy();
    }

    int read(byte[] target, int position) {
        int count = Math.max(0, Math.min(target.length, visible.size - position));
        if (count > 0) {
            System.arraycopy(visible.bytes, position, target, 0, count);
        }
        return count;
    }

    void write(byte[] bytes, int position) {
        change(new Change(position, bytes));
    }

    void truncate(int newSize) {
        if (newSize < visible.size) {
            change(new Change(newSize, null));
        }
    }

    private void change(Change change) {
        visible.apply(change);
        unsynced.add(change);
    }

    void sync() {
        unsynced.forEach(durable::apply);
        unsynced.clear();
    }

    /// The system takes what it could not write for written: readers go on seeing it, no later sync covers it, and the next power cut takes it.
    void failSync() {
        unsynced.clear();
    }

    /// Replaces the content, durable at once: how a test damages a file.
    void replace(byte[] bytes) {
        visible.replace(bytes);
        durable.replace(bytes);
        unsynced.clear();
    }

    /// What the platters hold when the current comes back: of each unsynced write all, nothing, or some of its sectors.
    void powerCut(RandomGenerator random) {
        List<Change> pending = List.copyOf(unsynced);
        double survivalRate = random.nextDouble();
        for (Change change : pending) {
            byte[] bytes = change.bytes();
            boolean survives = random.nextDouble() < survivalRate;
            if (survives) {
                durable.apply(change);
            } else if (bytes != null && random.nextBoolean()) {
                keepSomeSectors(change.position(), bytes, random);
            }
        }
        replace(durable.copy());
    }

    private void keepSomeSectors(int position, byte[] bytes, RandomGenerator random) {
        int at = 0;
        while (at < bytes.length) {
            int sectorEnd = ((position + at) / SECTOR_BYTES + 1) * SECTOR_BYTES - position;
            int end = Math.min(sectorEnd, bytes.length);
            if (random.nextBoolean()) {
                durable.apply(new Change(position + at, Arrays.copyOfRange(bytes, at, end)));
            }
            at = end;
        }
    }

    SimInode copy() {
        SimInode copy = new SimInode();
        copy.replace(content());
        return copy;
    }

    /// A write, or a truncation to `position` if `bytes` is `null`.
    @SuppressWarnings("ArrayRecordComponent")
    private record Change(int position, byte @Nullable [] bytes) {}

    /// Bytes up to `size`; zeros behind.
    private static final class Content {
        private byte[] bytes = new byte[0];
        private int size;

        void apply(Change change) {
            byte[] written = change.bytes();
            if (written == null) {
                if (change.position() < size) {
                    Arrays.fill(bytes, change.position(), size, (byte) 0);
                    size = change.position();
                }
                return;
            }
            int endPosition = change.position() + written.length;
            if (endPosition > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(endPosition, bytes.length * 2));
            }
            System.arraycopy(written, 0, bytes, change.position(), written.length);
            size = Math.max(size, endPosition);
        }

        void replace(byte[] content) {
            bytes = content.clone();
            size = content.length;
        }

        byte[] copy() {
            return Arrays.copyOf(bytes, size);
        }
    }
}
