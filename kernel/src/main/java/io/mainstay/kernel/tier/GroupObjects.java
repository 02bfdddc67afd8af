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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/// Writes, copies and deletes the objects of one raft group for its leader. Their keys are
/// `CLUSTER/segments/GROUP/TERM-NUMBER-RANDOM`. An object under another cluster id is *foreign*: it came with a
/// restored backup, and is never deleted. Its cluster, the *origin*, is kept from deleting it until it is
/// copied and no backup of this cluster refers to it.
///
/// Used by one thread at a time. Methods that throw an [IOException] block.
final class GroupObjects {

    private static final int VERIFY_BYTES = 4 << 20;
    private static final long HOLD_MS = Duration.ofDays(30).toMillis();
    private static final long HOLD_RENEWAL_MS = Duration.ofHours(1).toMillis();

    private final ObjectStore store;
    private final String cluster;
    private final RaftGroup group;
    private long keys;

    /// The time of the last hold on each origin whose objects are being copied.
    private final Map<String, Long> heldAtMs = new TreeMap<>();

    private final Set<String> heldOrigins = new TreeSet<>();
    private long reviewedAtMs = -HOLD_RENEWAL_MS;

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
        String origin = originOf(foreign.key());
        long nowMs = group.timeMs();
        Long lastMs = heldAtMs.get(origin);
        if (lastMs == null || Math.abs(nowMs - lastMs) > HOLD_RENEWAL_MS) {
            new DeletionHolds(store, origin).place(holder(), 0, nowMs + HOLD_MS);
            heldAtMs.put(origin, nowMs);
            heldOrigins.add(origin);
        }
        byte[] bytes = store.get(foreign.key(), 0, foreign.bytes());
        if (crc(bytes) != foreign.crc()) {
            throw new IOException("object " + foreign.key() + " is corrupt");
        }
        return new Content(foreign.withKey(key), bytes);
    }

    private static String originOf(String key) {
        return key.substring(0, key.indexOf('/'));
    }

    /// Whether [#reviewHolds] is due, provided that all foreign segments are copied.
    boolean isHoldReviewDue() {
        return !heldAtMs.isEmpty() || Math.abs(group.timeMs() - reviewedAtMs) >= HOLD_RENEWAL_MS;
    }

    /// Returns the last time at which an object of each origin became garbage.
    Map<String, Long> lastUseOfOrigins(Map<String, Long> garbage) {
        Map<String, Long> lastUseMs = new TreeMap<>();
        garbage.forEach(
                (key, sinceMs) -> {
                    if (isForeign(key)) {
                        lastUseMs.merge(originOf(key), sinceMs, Math::max);
                    }
                });
        return lastUseMs;
    }

    /// Holds each origin for as long as a backup of this cluster holds its objects, and releases the others.
    ///
    /// @param lastUseMs see [#lastUseOfOrigins]
    void reviewHolds(Map<String, Long> lastUseMs) throws IOException {
        heldOrigins.addAll(lastUseMs.keySet());
        for (String origin : List.copyOf(heldOrigins)) {
            long untilMs =
                    lastUseMs.get(origin) instanceof Long usedMs
                            ? new DeletionHolds(store, cluster).heldUntilMs(usedMs)
                            : 0;
            if (untilMs > group.retentionTimeMs()) {
                new DeletionHolds(store, origin).place(holder(), 0, untilMs);
            } else {
                new DeletionHolds(store, origin).release(holder());
                heldOrigins.remove(origin);
            }
        }
        heldAtMs.clear();
        reviewedAtMs = group.timeMs();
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
            if (object.getValue() < heldSinceMs) {
                if (!isForeign(object.getKey())) {
                    store.delete(object.getKey());
                }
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
