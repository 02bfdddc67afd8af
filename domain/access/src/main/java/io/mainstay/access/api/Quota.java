package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// A kind of resource whose number can be limited per namespace. See [AccessControl#quota].
public enum Quota {
    TOPICS(1),
    /// Partitions of all topics together.
    PARTITIONS(2),
    CONSUMER_GROUPS(3),
    /// Unfinished global transactions.
    TRANSACTIONS(4),
    JOBS(5),
    ZNODES(6),
    LOCKS(7),
    COUNTERS(8),
    ROUTES(9),
    DOCUMENTS(10),

    /// The estimated heap of Redis keys and scripts.
    REDIS_BYTES(11),
    /// The estimated heap of etcd and Consul keys and leases, without their history.
    KV_BYTES(12),
    /// The size of the messages in queues, streams and topics on local disks, without replicas.
    DISK_BYTES(13);

    /// The limit of a quota that is not set.
    public static final long UNLIMITED = Long.MAX_VALUE;

    private final int number;

    Quota(int number) {
        this.number = number;
    }

    /// Returns the number in commands and snapshots.
    public int number() {
        return number;
    }

    public static @Nullable Quota ofNumber(int number) {
        for (Quota quota : values()) {
            if (quota.number == number) {
                return quota;
            }
        }
        return null;
    }

    /// Returns the name in the admin API and the CLI, such as `consumer-groups`.
    public String externalName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the error message for a creation that this quota rejects.
    public String exceededMessage(String namespace, long limit) {
        return "Quota exceeded: namespace '%s' is limited to %d %s"
                .formatted(namespace, limit, externalName());
    }
}
