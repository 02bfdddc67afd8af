package io.mainstay.kernel.tier;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.platform.ObjectStore;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/// Writes, copies and deletes the objects of one raft group for its leader. Their keys are
/// `CLUSTER/segments/GROUP/TERM-NUMBER-RANDOM`. An object under another cluster id is *foreign*: it came with a
/// restored backup, and is never deleted.
///
/// Used by one thread at a time. Methods that throw an [IOException] block.
final class GroupObjects {

    private static final int VERIFY_BYTES = 4 << 20;
    private static final long HOLD_MS = Duration.ofDays(1).toMillis();
    private static final long HOLD_RENEWAL_MS = Duration.ofHours(1).toMillis();

    private final ObjectStore store;
    private final String cluster;
    private final RaftGroup group;
    private long keys;

    /// The time of the last hold on each other cluster.
    private final Map<String, Long> heldAtMs = new TreeMap<>();

    /// A segment with its bytes.
    record Content(RemoteSegment segment, byte[] bytes) {}

    GroupObjects(ObjectStore store, String cluster, RaftGroup group) {
        this.store = store;
        this.cluster = cluster;
        this.group = group;
    }

    /// The random part keeps apart the keys of two copies of a data directory.
    String newKey(int term, RandomGenerator random) {
        return cluster
                + "/segments/"
                + group.id()
                + "/"
                + term
                + "-"
                + ++keys
                + "-"
                + Long.toHexString(random.nextLong());
    }

    boolean isForeign(String key) {
        return !key.startsWith(cluster + "/");
    }

    /// Builds a segment from local payloads, whose checksums are verified as they are read.
    Content build(String key, List<PayloadStore.Chunk> payloads) throws IOException {
        byte[] bytes = SegmentBuffer.encode(payloads, group.payloads());
        PayloadStore.Chunk last = payloads.getLast();
        return new Content(
                new RemoteSegment(
                        key,
                        payloads.getFirst().address(),
                        last.address() + last.bytes(),
                        payloads.size(),
                        bytes.length,
                        crc(bytes),
                        group.timeMs()),
                bytes);
    }

    /// Downloads a foreign segment, and keeps its cluster from deleting the others meanwhile.
    Content copy(String key, RemoteSegment foreign) throws IOException {
        String origin = foreign.key().substring(0, foreign.key().indexOf('/'));
        long nowMs = group.timeMs();
        Long lastMs = heldAtMs.get(origin);
        if (lastMs == null || Math.abs(nowMs - lastMs) > HOLD_RENEWAL_MS) {
            new DeletionHolds(store, origin).place(holder(), 0, nowMs + HOLD_MS);
            heldAtMs.put(origin, nowMs);
        }
        byte[] bytes = store.get(foreign.key(), 0, foreign.bytes());
        if (crc(bytes) != foreign.crc()) {
            throw new IOException("object " + foreign.key() + " is corrupt");
        }
        return new Content(foreign.withKey(key), bytes);
    }

    boolean hasHolds() {
        return !heldAtMs.isEmpty();
    }

    void releaseHolds() throws IOException {
        for (String origin : heldAtMs.keySet()) {
            new DeletionHolds(store, origin).release(holder());
        }
        heldAtMs.clear();
    }

    private String holder() {
        return "restore-" + cluster + "-" + group.id();
    }

    /// Fails unless the store accepts a write and returns it.
    void probe() throws IOException {
        putVerified(cluster + "/probe", new byte[1]);
    }

    /// Writes an object, and compares all of it with what the store then returns.
    void putVerified(String key, byte[] bytes) throws IOException {
        store.put(key, bytes);
        for (int from = 0; from < bytes.length; from += VERIFY_BYTES) {
            int length = Math.min(VERIFY_BYTES, bytes.length - from);
            if (!Arrays.equals(
                    store.get(key, from, length), 0, length, bytes, from, from + length)) {
                throw new IOException("object " + key + " differs from what was uploaded");
            }
        }
    }

    /// Fails unless the store still has a segment's object, in its full length.
    void requirePresent(RemoteSegment segment) throws IOException {
        store.get(segment.key(), segment.bytes() - 1L, 1);
    }

    /// Deletes the garbage that no hold protects, and returns the keys that may be forgotten.
    ///
    /// @param garbage the time at which each key became garbage
    List<String> delete(Map<String, Long> garbage) throws IOException {
        long heldSinceMs = new DeletionHolds(store, cluster).heldSinceMs(group.retentionTimeMs());
        List<String> done = new ArrayList<>();
        for (Map.Entry<String, Long> object : garbage.entrySet()) {
            if (isForeign(object.getKey())) {
                done.add(object.getKey());
            } else if (object.getValue() < heldSinceMs) {
                store.delete(object.getKey());
                done.add(object.getKey());
            }
        }
        return done;
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
