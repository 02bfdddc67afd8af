package io.mainstay.kv.command;

import io.mainstay.common.NamespaceQuota;

/// The memory limits of all stores together. Commands carry them, so that all replicas decide alike.
///
/// @param quotaBytes the limit of the namespace that is written
public record KvLimits(long liveBytes, long historyBytes, long quotaBytes) {
    public KvLimits(long liveBytes, long historyBytes) {
        this(liveBytes, historyBytes, NamespaceQuota.UNLIMITED);
    }
}
