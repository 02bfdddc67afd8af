package io.mainstay.common.memory;

/// The stores that keep replicated state in the heap.
public enum StoreKind {
    INSTANCES("instances", "service instances", 1, ""),
    DOCUMENTS("documents", "current versions of documents", 1, "documents.max-bytes"),
    DOCUMENT_HISTORY("history", "past versions of documents", 16, "documents.history-bytes"),
    /// The keyspace has its own limit in its log.
    KEYS("keys", "Redis keys", 1, ""),
    ZNODES("znodes", "znodes", 1, "coordination.max-tree-bytes"),
    LOCKS("locks", "locks, counters and Bloom filters", 1, ""),
    KV("kv", "etcd and Consul keys", 1, "kv.max-bytes"),
    KV_HISTORY("kvHistory", "past revisions of etcd and Consul keys", 16, "kv.history-bytes"),
    QUEUES("queues", "queues, exchanges and bindings", 1, ""),
    TOPICS("topics", "topics, partitions and consumer groups", 1, ""),
    PRODUCERS("producers", "Kafka producers and transactional ids", 1, ""),
    ACCESS("access", "users, Kafka ACLs and quotas", 1, ""),
    ROUTES("routes", "gateway routes", 1, ""),
    MQTT("mqtt", "MQTT sessions and retained messages", 1, ""),
    TRANSACTIONS("transactions", "open global transactions", 16, ""),
    ENDED_TRANSACTIONS("endedTransactions", "finished global transactions", 1, ""),
    ROW_LOCKS("rowLocks", "locked rows of global transactions", 1, "");

    private final String externalName;
    private final String contents;
    private final int heapDivisor;
    private final String setting;

    StoreKind(String externalName, String contents, int heapDivisor, String setting) {
        this.externalName = externalName;
        this.contents = contents;
        this.heapDivisor = heapDivisor;
        this.setting = setting;
    }

    /// Returns the name in metrics and in the admin API.
    public String externalName() {
        return externalName;
    }

    /// Returns a plural noun phrase for messages.
    public String contents() {
        return contents;
    }

    /// By default the store takes at most the smallest heap divided by this number.
    public int heapDivisor() {
        return heapDivisor;
    }

    /// Returns the key that replaces that default, or an empty string.
    public String setting() {
        return setting;
    }
}
