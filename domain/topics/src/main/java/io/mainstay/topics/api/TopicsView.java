package io.mainstay.topics.api;

import io.mainstay.common.NamespaceName;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/// An immutable snapshot of topics: those of the cluster, by [stored name][TopicView#storedName],
/// or those [of one namespace][#in], by name.
public final class TopicsView {

    public static final TopicsView NONE = new TopicsView(Map.of(), 0);

    private final Map<String, TopicView> byName;
    private final Map<UUID, TopicView> byId = new HashMap<>();

    private final Map<Integer, TopicView> byNumber = new HashMap<>();
    private final Map<String, TopicsView> byNamespace = new HashMap<>();

    /// By the first serial of each run of consecutive ones.
    private final TreeMap<Integer, TopicView> bySerial = new TreeMap<>();

    private final int created;
    private final long heapBytes;

    /// Creates the view of the cluster.
    ///
    /// @param byStoredName copied
    /// @param created the number of topics ever created
    public TopicsView(Map<String, TopicView> byStoredName, int created) {
        this(created, byStoredName);
        Map<String, Map<String, TopicView>> grouped = new HashMap<>();
        for (TopicView topic : byStoredName.values()) {
            grouped.computeIfAbsent(topic.namespace(), _ -> new HashMap<>())
                    .put(topic.name(), topic);
        }
        grouped.forEach(
                (namespace, topics) ->
                        byNamespace.put(
                                namespace,
                                topics.size() == byName.size()
                                                && namespace.equals(NamespaceName.DEFAULT)
                                        ? this
                                        : new TopicsView(created, topics)));
    }

    private TopicsView(int created, Map<String, TopicView> byName) {
        this.created = created;
        this.heapBytes =
                byName.values().stream()
                        .mapToLong(topic -> TopicView.heapBytes(topic.name(), topic.partitions()))
                        .sum();
        this.byName = Collections.unmodifiableMap(new TreeMap<>(byName));
        for (TopicView topic : byName.values()) {
            byId.put(topic.id(), topic);
            byNumber.put(topic.number(), topic);
            int next = -1;
            for (int serial : topic.serials()) {
                if (serial != next) {
                    bySerial.put(serial, topic);
                }
                next = serial + 1;
            }
        }
    }

    /// Returns the topics of one namespace, from the view of the cluster. No lookup in the result,
    /// whether by name, id or number, finds a topic of another namespace. Allocates nothing.
    public TopicsView in(String namespace) {
        return byNamespace.getOrDefault(namespace, NONE);
    }

    /// Returns the namespaces that have topics, from the view of the cluster.
    public Set<String> namespaces() {
        return Collections.unmodifiableSet(byNamespace.keySet());
    }

    /// Returns all topics, sorted by name.
    public Collection<TopicView> all() {
        return byName.values();
    }

    public @Nullable TopicView topic(String name) {
        return byName.get(name);
    }

    /// Looks up a topic by its [TopicView#number].
    public @Nullable TopicView topic(int number) {
        return byNumber.get(number);
    }

    public @Nullable TopicView topic(UUID id) {
        return byId.get(id);
    }

    /// Returns the only topic that may have a partition with this serial.
    @Nullable TopicView topicNearSerial(int serial) {
        Map.Entry<Integer, TopicView> run = bySerial.floorEntry(serial);
        return run == null ? null : run.getValue();
    }

    /// Looks up the topic that has the partition with that id.
    public @Nullable TopicView topicOf(long partition) {
        TopicView topic = topic(TopicView.numberOf(partition));
        return topic != null && topic.hasPartition(TopicView.indexOf(partition)) ? topic : null;
    }

    /// Whether the partition's topic is permanently deleted. Any other partition that this snapshot
    /// lacks may be newer than it. Only for the view of the cluster.
    public boolean isDeleted(long partition) {
        int number = TopicView.numberOf(partition);
        return number <= created && topic(number) == null;
    }

    /// Returns the estimated heap of the topics; see [TopicView#heapBytes].
    public long heapBytes() {
        return heapBytes;
    }
}
