package io.mainstay.common;

import org.jspecify.annotations.Nullable;

/// The bytes that the messages of each namespace take on disk, and whether they have reached its
/// quota `disk-bytes`. Available from [NodeServices]. Thread-safe and cheap.
public interface DiskQuota {

    /// Limits nothing.
    DiskQuota NONE =
            new DiskQuota() {
                @Override
                public long usedBytes(String namespace) {
                    return 0;
                }

                @Override
                public @Nullable String rejection(String namespace) {
                    return null;
                }
            };

    /// Returns the latest measurement for the whole cluster, counting one replica of each message.
    long usedBytes(String namespace);

    /// Returns the error message for the namespace's publishers, or `null` if they may publish.
    @Nullable String rejection(String namespace);
}
