package io.mainstay.topics.api;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// An immutable snapshot of all topics.
public final class TopicsView {

    public static final TopicsView NONE = new TopicsView(Map.of(), 0);

    private final Map<String, TopicView> byName;
    private final Map<UUID, TopicView> byId = new HashMap<>();

    private final Map<Integer, TopicView> byNumber = new HashMap<>();
    private final int created;

    /// @param byName copied
    /// @param created the number of topics ever created
    public TopicsView(Map<String, TopicView> byName, int created) {
        this.created = created;
        this.byName = Collections.unmodifiableMap(new TreeMap<>(byName));
        for (TopicView topic : byName.values()) {
            byId.put(topic.id(), topic);
            byNumber.put(topic.number(), topic);
        }
    }

    /// Returns all topics, sorted by name.
    public Collection<TopicView> all() {
        return byName.values();
    }

    /// Whether the topic with that number was created before this snapshot. If so and it is absent,
    /// it is permanently deleted.
    public boolean wasCreated(int number) {
        return number <= created;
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
}
