package io.mainstay.kv.api;

/// Identifies a store, which has its own keys, revisions and leases.
public record KvStoreId(String namespace, KvProtocol protocol) implements Comparable<KvStoreId> {
    @Override
    public int compareTo(KvStoreId other) {
        int order = namespace.compareTo(other.namespace);
        return order != 0 ? order : Integer.compare(protocol.number(), other.protocol.number());
    }
}
