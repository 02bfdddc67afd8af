package io.mainstay.it.kafka.differential;

import org.apache.kafka.common.Uuid;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Translates the identifiers that each server chooses for itself.
///
/// Workloads use Kafka's values. Two values become a pair when they first appear in the same place
/// of two responses, and must correspond wherever they appear later.
final class IdentifierMapping {

    private static final Map<String, String> KINDS =
            Map.of(
                    "topic_id", "topic",
                    "producer_id", "producer",
                    "v3_and_below_producer_id", "producer",
                    "producer_id_filters", "producer",
                    "member_id", "member",
                    "leader", "member",
                    "session_id", "session",
                    "cluster_id", "cluster",
                    "port", "port");

    private static final Set<String> LEADER_EPOCHS = Set.of("leader_epoch", "current_leader_epoch");
    private static final Set<Object> NONE = Set.of(-1L, 0L, "", Uuid.ZERO_UUID, KafkaMessage.NULL);

    private record Key(String kind, Object value) {}

    /// A value of the node that has no partner yet.
    private record Unpaired(Key key) {
        @Override
        public String toString() {
            return key.value().toString();
        }
    }

    private final Map<Key, Object> toNode = new HashMap<>();
    private final Map<Key, Object> toKafka = new HashMap<>();
    private final long firstLeaderEpoch;

    /// @param firstLeaderEpoch of the node's partitions; Kafka's is 0
    IdentifierMapping(long firstLeaderEpoch) {
        this.firstLeaderEpoch = firstLeaderEpoch;
    }

    /// A node numbers the fetch sessions of each connection from 1.
    void forgetFetchSessions() {
        toNode.keySet().removeIf(key -> key.kind().equals("session"));
        toKafka.keySet().removeIf(key -> key.kind().equals("session"));
    }

    KafkaMessage forNode(KafkaMessage request) {
        return request.map(this::forNode);
    }

    private Object forNode(String field, Object value) {
        if (value instanceof ProduceBatch batch) {
            return batch.withProducerId((Long) forNode("producer_id", batch.producerId()));
        }
        if (LEADER_EPOCHS.contains(field) && value instanceof Long epoch && epoch >= 0) {
            return epoch + firstLeaderEpoch;
        }
        return toNode.getOrDefault(new Key(KINDS.getOrDefault(field, ""), value), value);
    }

    KafkaMessage fromNode(KafkaMessage response) {
        return response.map(this::fromNode);
    }

    private Object fromNode(String field, Object value) {
        if (LEADER_EPOCHS.contains(field)
                && value instanceof Long epoch
                && epoch >= firstLeaderEpoch) {
            return epoch - firstLeaderEpoch;
        }
        String kind = KINDS.get(field);
        if (kind == null || NONE.contains(value)) {
            return value;
        }
        Key key = new Key(kind, value);
        return toKafka.getOrDefault(key, new Unpaired(key));
    }

    /// Whether two values in the same place correspond; pairs them if both are new.
    boolean match(Object kafka, Object node) {
        if (!(node instanceof Unpaired(Key key))) {
            return kafka.equals(node);
        }
        Key ofKafka = new Key(key.kind(), kafka);
        if (kafka.equals(key.value()) || kafka.equals(toKafka.get(key))) {
            return true;
        }
        if (NONE.contains(kafka) || toNode.containsKey(ofKafka) || toKafka.containsKey(key)) {
            return false;
        }
        toNode.put(ofKafka, key.value());
        toKafka.put(key, kafka);
        return true;
    }
}
