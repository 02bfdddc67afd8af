package io.mainstay.topics.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.topics.command.TopicMetadataCommand.PartitionName;
import io.mainstay.topics.command.TopicMetadataCommand.Pin;
import io.mainstay.topics.command.TopicMetadataCommand.Reassign;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The raft groups that replica assignments have pinned to nodes. A pin lasts as long as one of the
/// partitions that requested it. Part of the state of [TopicsMachine].
final class PinTable {
    private record Entry(Pin pin, Set<PartitionName> holders) {}

    private final SortedMap<Integer, Entry> byGroup = new TreeMap<>();

    /// Whether the pin would override the assignment of a partition other than these.
    boolean conflicts(Pin pin, Collection<PartitionName> partitions) {
        Entry entry = byGroup.get(pin.group());
        return entry != null
                && !entry.pin.equals(pin)
                && !Set.copyOf(partitions).containsAll(entry.holders);
    }

    void put(Pin pin, Collection<PartitionName> partitions) {
        Entry before = byGroup.get(pin.group());
        Set<PartitionName> holders = before == null ? new LinkedHashSet<>() : before.holders;
        holders.addAll(partitions);
        byGroup.put(pin.group(), new Entry(pin, holders));
    }

    void release(String topic) {
        byGroup.values()
                .forEach(entry -> entry.holders.removeIf(each -> each.topic().equals(topic)));
        byGroup.values().removeIf(entry -> entry.holders.isEmpty());
    }

    Map<Integer, List<Integer>> nodesByGroup() {
        Map<Integer, List<Integer>> nodes = new TreeMap<>();
        byGroup.forEach((group, entry) -> nodes.put(group, entry.pin.nodes()));
        return nodes;
    }

    /// Writes nothing if there are no pins, so it must come last in the snapshot.
    void write(FieldWriter out) {
        if (!byGroup.isEmpty()) {
            Reassign.FIELDS_CODEC.writeAll(
                    out,
                    byGroup.values().stream()
                            .map(entry -> new Reassign(entry.pin, List.copyOf(entry.holders)))
                            .toList());
        }
    }

    void restore(FieldReader in) {
        byGroup.clear();
        if (in.hasMore()) {
            Reassign.FIELDS_CODEC.readAll(in).forEach(each -> put(each.pin(), each.partitions()));
        }
    }
}
