package io.mainstay.registry.state;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.registry.api.ConsulAttributes;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.CompactStringMap;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/// Estimates the heap of service instances. The result may differ between replicas, and so only
/// decides whether a change is proposed.
public final class InstanceSize {

    /// The objects of an instance, its lease, and its entry in the list of recent changes.
    private static final int INSTANCE_BYTES = 520;

    private static final int COMPACT_ENTRY_BYTES = 8;
    private static final int TREE_ENTRY_BYTES = 40;

    /// A Consul instance is also indexed, and decoded for its checks.
    private static final long CONSUL_ATTRIBUTE_BYTES = 90;

    private InstanceSize() {}

    public static long ofSettings(ServiceName name, Map<String, String> settings) {
        return HeapSize.of(name.namespace())
                + HeapSize.of(name.service())
                + settings.entrySet().stream()
                        .mapToLong(
                                entry ->
                                        HeapSize.of(entry.getKey()) + HeapSize.of(entry.getValue()))
                        .sum();
    }

    /// @param neighbour an instance that is counted already; the strings that it shares are not
    ///     counted again
    public static long of(RegisteredInstance instance, @Nullable RegisteredInstance neighbour) {
        return INSTANCE_BYTES
                + (ConsulAttributes.isConsul(instance)
                        ? CONSUL_ATTRIBUTE_BYTES * instance.attributes().size()
                        : 0)
                + ofEntries(instance.labels())
                + ofEntries(instance.metadata())
                + ofEntries(instance.attributes())
                + ofStrings(instance, neighbour);
    }

    /// Returns the heap of overrides that are retained without their instance.
    public static long ofRetained(InstanceKey key, InstanceOverrides overrides) {
        return RetainedOverrideTable.heapBytes(key, overrides);
    }

    private static long ofEntries(Map<String, String> map) {
        return (long) map.size()
                * (map instanceof CompactStringMap ? COMPACT_ENTRY_BYTES : TREE_ENTRY_BYTES);
    }

    /// Like [#of], for the strings alone.
    public static long ofStrings(
            RegisteredInstance instance, @Nullable RegisteredInstance neighbour) {
        long bytes = 0;
        List<String> fields = fieldsOf(instance);
        List<String> others = neighbour == null ? null : fieldsOf(neighbour);
        for (int i = 0; i < fields.size(); i++) {
            bytes += ofString(fields.get(i), others == null ? null : others.get(i));
        }
        return bytes
                + ofStrings(instance.labels(), neighbour == null ? null : neighbour.labels())
                + ofStrings(instance.metadata(), neighbour == null ? null : neighbour.metadata())
                + ofStrings(
                        instance.attributes(), neighbour == null ? null : neighbour.attributes());
    }

    private static List<String> fieldsOf(RegisteredInstance instance) {
        return List.of(
                instance.key().namespace(),
                instance.key().service(),
                instance.key().instanceId(),
                instance.holder(),
                instance.host(),
                instance.ip(),
                instance.vip(),
                instance.secureVip(),
                instance.zone());
    }

    /// Compares by position, because the instances of a service usually have the same keys.
    private static long ofStrings(Map<String, String> map, @Nullable Map<String, String> others) {
        Iterator<Map.Entry<String, String>> otherEntries =
                others == null ? Collections.emptyIterator() : others.entrySet().iterator();
        long bytes = 0;
        for (Map.Entry<String, String> entry : map.entrySet()) {
            Map.Entry<String, String> other = otherEntries.hasNext() ? otherEntries.next() : null;
            bytes += ofString(entry.getKey(), other == null ? null : other.getKey());
            bytes += ofString(entry.getValue(), other == null ? null : other.getValue());
        }
        return bytes;
    }

    @SuppressWarnings("ReferenceEquality") // Equal strings share heap only if they are one object.
    private static long ofString(String text, @Nullable String counted) {
        return text == counted ? 0 : HeapSize.of(text);
    }
}
