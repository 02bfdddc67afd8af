package io.mainstay.registry.command;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Tag;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceName;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;

/// A piece of a slot's state on its way to another raft group.
public sealed interface MovedItem {
    @Tag(1)
    record Instance(long serviceRevision, RegisteredInstance instance) implements MovedItem {}

    @Tag(2)
    record Settings(
            ServiceName name, @CodedBy(CompactStringMap.class) SortedMap<String, String> entries)
            implements MovedItem {}

    @Tag(3)
    record Retained(
            InstanceKey key,
            InstanceOverrides overrides,
            long expiresMs,
            @Nullable InstanceTombstone tombstone)
            implements MovedItem {}
}
