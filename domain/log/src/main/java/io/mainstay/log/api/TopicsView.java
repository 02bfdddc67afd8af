package io.mainstay.log.api;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// All topics at a moment. Immutable.
public final class TopicsView {

    public static final TopicsView NONE = new TopicsView(Map.of(), 0);

    private final Map<String, TopicView> byName;
    private final Map<UUID, TopicView> byId = new HashMap<>();

    private final Map<Integer, TopicView> byNumber = new HashMap<>();
    private final int created;

    /// @param byName copied
    /// @param created how many topics there ever were
    public TopicsView(Map<String, TopicView> byName, int created) {
        this.created = created;
        this.byName = Collections.unmodifiableMap(new TreeMap<>(byName));
        for (TopicView topic : byName.values()) {
            byId.put(topic.id(), topic);
            byNumber.put(topic.number(), topic);
        }
    }

    /// By name.
    public Collection<TopicView> all() {
        return byName.values();
    }

    /// Whether this moment is behind the birth of the topic with that number. If so and it is not here, it is gone for ever.
    public boolean wasCreated(int number) {
        return number <= created;
    }

    public @Nullable TopicView topic(String name) {
        return byName.get(name);
    }

    /// By [TopicView#number].
    public @Nullable TopicView topic(int number) {
        return byNumber.get(number);
    }

    public @Nullable TopicView topic(UUID id) {
        return byId.get(id);
    }
}
