package io.mainstay.server.backup;

import io.mainstay.kernel.tier.RemoteSegment;
import io.mainstay.platform.ObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Checks that the object store has the data to which a backup refers.
public final class TieredObjectsCheck {

    private static final int READ_BYTES = 4 << 20;

    private TieredObjectsCheck() {}

    /// @param store null if none is configured
    /// @param readsContent whether to verify the checksums, rather than read each object's last byte
    /// @throws IOException with a user-facing message
    public static void requirePresent(
            @Nullable ObjectStore store, List<RemoteSegment> segments, boolean readsContent)
            throws IOException {
        if (segments.isEmpty()) {
            return;
        }
        if (store == null) {
            throw new IOException(
                    "The backup refers to %,d objects of tiered storage, but object-store.endpoint is not set"
                            .formatted(segments.size()));
        }
        List<String> missing = new ArrayList<>();
        for (RemoteSegment segment : segments) {
            try {
                store.get(segment.key(), segment.bytes() - 1L, 1);
                if (readsContent && !isIntact(store, segment)) {
                    missing.add(segment.key());
                }
            } catch (ObjectStore.MissingObjectException e) {
                missing.add(segment.key());
            }
        }
        if (!missing.isEmpty()) {
            throw new IOException(
                    "%,d of the backup's %,d objects of tiered storage are missing, truncated or corrupt, such as %s"
                            .formatted(missing.size(), segments.size(), missing.getFirst()));
        }
    }

    private static boolean isIntact(ObjectStore store, RemoteSegment segment) throws IOException {
        CRC32C crc = new CRC32C();
        for (int from = 0; from < segment.bytes(); from += READ_BYTES) {
            crc.update(
                    store.get(segment.key(), from, Math.min(READ_BYTES, segment.bytes() - from)));
        }
        return (int) crc.getValue() == segment.crc();
    }
}
