package io.mainstay.keyspace.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.keyspace.api.EvictionPolicy;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/// The memory limit and the eviction policies. They change results, so they come from the log and
/// never from a node's configuration. Immutable.
///
/// @param configuredBytes the operator's limit, [#SHARED], or 0 for the automatic limit
/// @param policies without the databases that evict nothing
public record MemorySettings(
        long automaticBytes, long configuredBytes, SortedMap<DatabaseId, EvictionPolicy> policies) {
    /// The log stores the smallest heap as the automatic limit, which holds until the cluster is finalized.
    public static final int HEAP_PER_AUTOMATIC_LIMIT = 4;

    /// Keys are limited only by the memory that all stores share.
    public static final long SHARED = Long.MAX_VALUE;

    static final MemorySettings INITIAL =
            new MemorySettings(Long.MAX_VALUE, 0, Collections.emptySortedMap());

    public long smallestHeapBytes() {
        return Math.min(automaticBytes, Long.MAX_VALUE / HEAP_PER_AUTOMATIC_LIMIT)
                * HEAP_PER_AUTOMATIC_LIMIT;
    }

    public long maxBytes() {
        return configuredBytes > 0 ? configuredBytes : automaticBytes;
    }

    public boolean isSetByOperator() {
        return configuredBytes != 0 && configuredBytes != SHARED;
    }

    MemorySettings withSharedLimit() {
        return isSetByOperator() ? this : withLimit(false, SHARED);
    }

    public EvictionPolicy policyOf(DatabaseId database) {
        return policies.getOrDefault(database, EvictionPolicy.NOEVICTION);
    }

    public IntFunction<EvictionPolicy> policiesOf(String namespace) {
        return policies.isEmpty()
                ? _ -> EvictionPolicy.NOEVICTION
                : database -> policyOf(new DatabaseId(namespace, database));
    }

    /// Returns the limit for the subscriptions of all nodes, and separately for their blocked pops.
    public long maxClientBytes() {
        return smallestHeapBytes() / 16;
    }

    MemorySettings withLimit(boolean isAutomatic, long bytes) {
        return isAutomatic
                ? new MemorySettings(bytes, configuredBytes, policies)
                : new MemorySettings(automaticBytes, bytes, policies);
    }

    MemorySettings withPolicy(DatabaseId database, EvictionPolicy policy) {
        SortedMap<DatabaseId, EvictionPolicy> changed = new TreeMap<>(policies);
        changed.put(database, policy);
        changed.remove(database, EvictionPolicy.NOEVICTION);
        return new MemorySettings(automaticBytes, configuredBytes, changed);
    }

    MemorySettings withoutNamespace(String namespace) {
        SortedMap<DatabaseId, EvictionPolicy> changed = new TreeMap<>(policies);
        changed.keySet().removeIf(database -> database.namespace().equals(namespace));
        return new MemorySettings(automaticBytes, configuredBytes, changed);
    }

    void write(FieldWriter out) {
        out.number(automaticBytes).number(configuredBytes).number(policies.size());
        policies.forEach(
                (database, policy) ->
                        out.text(database.namespace())
                                .number(database.number())
                                .number(policy.number()));
    }

    static MemorySettings read(FieldReader in) {
        long automaticBytes = in.number();
        long configuredBytes = in.number();
        SortedMap<DatabaseId, EvictionPolicy> policies = new TreeMap<>();
        for (int left = in.count(3); left > 0; left--) {
            policies.put(
                    new DatabaseId(in.text(), (int) in.number()),
                    NumberedEnum.of(EvictionPolicy.class, in.number()));
        }
        return new MemorySettings(automaticBytes, configuredBytes, policies);
    }
}
