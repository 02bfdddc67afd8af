package io.mainstay.platform.sim;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/// The content of one simulated file: its visible state, its durable state, and the unsynced
/// writes. Guarded by the disk.
final class SimInode {

    /// The unit of atomic writes.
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

    /// Treats the unsynced writes as written, as Linux does. They stay visible, no later sync
    /// covers them, and the next power failure loses them.
    void failSync() {
        unsynced.clear();
    }

    /// Replaces the content durably. Tests use this to corrupt a file.
    void replace(byte[] bytes) {
        visible.replace(bytes);
        durable.replace(bytes);
        unsynced.clear();
    }

    /// Simulates a power failure. Each unsynced write survives completely, in some sectors, or not
    /// at all.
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

    /// The bytes up to `size`, followed by zeros.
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
