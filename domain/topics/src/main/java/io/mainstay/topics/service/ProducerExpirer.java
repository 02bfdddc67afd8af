package io.mainstay.topics.service;

import java.util.Collection;

/// Expires idle producers in the raft groups that this node leads, also in partitions that nobody
/// appends to. A lost command is repeated in the next run.
///
/// @param idleMs see [io.mainstay.topics.api.ProducerExpiration]
record ProducerExpirer(Collection<PartitionRaftGroup> groups, long idleMs) {
    /// A producer may expire this fraction late, because each expiry scans all producers.
    private static final int SLACK_DIVISOR = 100;

    void run() {
        for (PartitionRaftGroup group : groups) {
            long dueBeforeMs = group.group().retentionTimeMs() - idleMs - idleMs / SLACK_DIVISOR;
            if (group.isLeader()
                    && group.machine().producerBytes() > 0
                    && group.machine().producersIdleSinceMs() <= dueBeforeMs) {
                group.expireProducers(idleMs);
            }
        }
    }
}
