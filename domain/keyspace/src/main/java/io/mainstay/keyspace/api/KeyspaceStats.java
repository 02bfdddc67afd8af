package io.mainstay.keyspace.api;

import java.util.List;

/// The size of the keyspace, and this node's counters since its start.
///
/// @param usedBytes the estimated heap of all namespaces
/// @param isLimitAutomatic whether `maxBytes` follows the smallest heap in the cluster
/// @param databases those with keys or an eviction policy, by namespace and number
public record KeyspaceStats(
        long usedBytes,
        long maxBytes,
        boolean isLimitAutomatic,
        List<DatabaseStats> databases,
        long expiredKeys,
        long evictedKeys,
        long hits,
        long misses,
        int blockedClients) {

    /// @param expires the number of keys with a TTL
    public record DatabaseStats(
            String namespace,
            int number,
            long keys,
            long expires,
            long bytes,
            EvictionPolicy policy) {
        /// Estimates the heap that eviction can free.
        public long evictableBytes() {
            if (policy == EvictionPolicy.NOEVICTION || keys == 0) {
                return 0;
            }
            return policy.isVolatile() ? (long) ((double) bytes * expires / keys) : bytes;
        }
    }
}
