package io.mainstay.server.backup;

import io.mainstay.kernel.tier.DeletionHolds;
import io.mainstay.platform.ObjectStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;

/// Keeps the objects of tiered storage to which one backup refers, if no scheduler does.
final class BackupHold {

    private static final Logger LOG = LoggerFactory.getLogger(BackupHold.class);

    private final DeletionHolds holds;
    private final String holder;

    BackupHold(ObjectStore store, String cluster, long id) {
        this.holds = new DeletionHolds(store, cluster);
        this.holder = "backup-" + Long.toHexString(id);
    }

    /// Returns a warning for the backup's header; empty if the hold is placed.
    String place(long nowMs, Duration holdTime) {
        try {
            holds.place(
                    holder,
                    nowMs - BackupScheduler.MAX_CLOCK_SKEW.toMillis(),
                    nowMs + holdTime.toMillis());
            return "";
        } catch (IOException e) {
            return "The backup's objects of tiered storage are kept only for object-store.delete-delay-ms: %s."
                    .formatted(e.getMessage());
        }
    }

    /// For a backup that has failed.
    void release() {
        try {
            holds.release(holder);
        } catch (IOException e) {
            LOG.warn(
                    "The hold {} of a failed backup remains until it expires: {}",
                    holder,
                    e.getMessage());
        }
    }
}
