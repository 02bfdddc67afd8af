package io.mainstay.topics.coordinator;

import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/// Adapts a [TopicsView] to the metadata image that Kafka's coordinator expects.
///
/// @param version increases with each view
record TopicImage(TopicsView topics, long version) implements CoordinatorMetadataImage {

    private record Topic(TopicView view) implements TopicMetadata {
        @Override
        public String name() {
            return view.name();
        }

        @Override
        public Uuid id() {
            return idOf(view);
        }

        @Override
        public int partitionCount() {
            return view.partitions();
        }

        /// Returns a new list each time, because the caller sorts it in place.
        @Override
        public List<String> partitionRacks(int partition) {
            return new ArrayList<>();
        }
    }

    /// The topics that differ between the previous view and `image`.
    record Delta(
            Set<Uuid> createdTopicIds,
            Set<Uuid> changedTopicIds,
            Set<Uuid> deletedTopicIds,
            TopicImage image)
            implements CoordinatorMetadataDelta {

        static Delta of(TopicsView before, TopicImage image) {
            Set<Uuid> created = new HashSet<>();
            Set<Uuid> changed = new HashSet<>();
            Set<Uuid> deleted = new HashSet<>();
            for (TopicView topic : image.topics.all()) {
                TopicView old = before.topic(topic.id());
                if (old == null) {
                    created.add(idOf(topic));
                } else if (old.partitions() != topic.partitions()) {
                    changed.add(idOf(topic));
                }
            }
            for (TopicView topic : before.all()) {
                if (image.topics.topic(topic.id()) == null) {
                    deleted.add(idOf(topic));
                }
            }
            return new Delta(created, changed, deleted, image);
        }
    }

    static Uuid idOf(TopicView topic) {
        return new Uuid(topic.id().getMostSignificantBits(), topic.id().getLeastSignificantBits());
    }

    @Override
    public Set<Uuid> topicIds() {
        Set<Uuid> ids = new HashSet<>();
        topics.all().forEach(topic -> ids.add(idOf(topic)));
        return ids;
    }

    @Override
    public Set<String> topicNames() {
        Set<String> names = new HashSet<>();
        Collection<TopicView> all = topics.all();
        all.forEach(topic -> names.add(topic.name()));
        return names;
    }

    @Override
    public Optional<TopicMetadata> topicMetadata(String name) {
        return Optional.ofNullable(topics.topic(name)).map(Topic::new);
    }

    @Override
    public Optional<TopicMetadata> topicMetadata(Uuid id) {
        return Optional.ofNullable(
                        topics.topic(
                                new UUID(
                                        id.getMostSignificantBits(), id.getLeastSignificantBits())))
                .map(Topic::new);
    }

    @Override
    public CoordinatorMetadataDelta emptyDelta() {
        return new Delta(Set.of(), Set.of(), Set.of(), this);
    }

    @Override
    public boolean isEmpty() {
        return topics.all().isEmpty();
    }
}
