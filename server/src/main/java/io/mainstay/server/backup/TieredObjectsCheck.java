package io.mainstay.server.backup;

import io.mainstay.kernel.tier.RemoteSegment;
import io.mainstay.platform.ObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Checks that the object store has the data to which a backup refers.
public final class TieredObjectsCheck {

    private TieredObjectsCheck() {}

    /// Reads the last byte of each object, whose content was verified after its upload.
    ///
    /// @param store null if none is configured
    /// @throws IOException with a user-facing message
    public static void requirePresent(@Nullable ObjectStore store, List<RemoteSegment> segments)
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
            } catch (ObjectStore.MissingObjectException e) {
                missing.add(segment.key());
            }
        }
        if (!missing.isEmpty()) {
            throw new IOException(
                    "%,d of the backup's %,d objects of tiered storage are missing or truncated, such as %s"
                            .formatted(missing.size(), segments.size(), missing.getFirst()));
        }
    }
}
