package io.mainstay.it.kafka.differential;

import static io.mainstay.it.kafka.differential.KafkaMessage.of;

import io.mainstay.testkit.Conditions;

import org.apache.kafka.common.protocol.ApiKeys;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Kafka and a node, with what was sent to both and how their responses differed.
final class ServerPair {

    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final String BARRIER = "__barrier";

    final KafkaWireConnection kafka;
    final KafkaWireConnection node;
    final IdentifierMapping identifiers;

    /// The deviations that have not explained any difference yet.
    final Set<KafkaDeviation> unusedDeviations = EnumSet.allOf(KafkaDeviation.class);

    /// The number of comparisons of each version that the node serves.
    private final Map<ApiKeys, TreeMap<Integer, Integer>> uses = new EnumMap<>(ApiKeys.class);

    /// The first example of each unintended difference, by signature.
    private final Map<String, String> findings = new TreeMap<>();

    private long barriers;

    ServerPair(KafkaWireConnection kafka, KafkaWireConnection node) {
        this.kafka = kafka;
        this.node = node;
        for (Object entry :
                (List<?>)
                        node.send(ApiKeys.API_VERSIONS, 3, TopicWorkload.SOFTWARE)
                                .get("api_keys")) {
            KafkaMessage range = (KafkaMessage) entry;
            ApiKeys api = ApiKeys.forId((int) range.number("api_key"));
            TreeMap<Integer, Integer> versions = new TreeMap<>();
            // Produce is advertised from version 0 on, as by Kafka, and served from 3 on.
            for (long v = Math.max(api.oldestVersion(), range.number("min_version"));
                    v <= range.number("max_version");
                    v++) {
                versions.put((int) v, 0);
            }
            uses.put(api, versions);
        }
        warmUp(kafka);
        warmUp(node);
        KafkaMessage metadata =
                node.send(ApiKeys.METADATA, 12, of("topics", List.of(of("name", BARRIER))));
        identifiers = new IdentifierMapping((Long) metadata.first("leader_epoch"));
    }

    /// Creates the internal topics and loads the coordinators. Also uses up Kafka's producer id 0.
    private static void warmUp(KafkaWireConnection server) {
        await(
                server,
                ApiKeys.METADATA,
                12,
                of("topics", List.of(of("name", BARRIER)), "allow_auto_topic_creation", true));
        await(server, ApiKeys.FIND_COORDINATOR, 3, of("key", BARRIER, "key_type", 0));
        await(server, ApiKeys.FIND_COORDINATOR, 3, of("key", BARRIER, "key_type", 1));
        await(server, ApiKeys.OFFSET_FETCH, 7, of("group_id", BARRIER));
        await(
                server,
                ApiKeys.INIT_PRODUCER_ID,
                2,
                of("transactional_id", BARRIER, "transaction_timeout_ms", 60_000));
    }

    private static void await(
            KafkaWireConnection server, ApiKeys api, int version, KafkaMessage request) {
        Conditions.await(
                api.name + " succeeds",
                DEADLINE,
                () -> server.send(api, version, request).isSuccess());
    }

    /// Chooses among the least used versions in a range, and counts it as used.
    int useVersion(ApiKeys api, int min, int max, Random random) {
        SortedMap<Integer, Integer> range =
                Objects.requireNonNull(uses.get(api), api.name).subMap(min, true, max, true);
        int least = Collections.min(range.values());
        List<Integer> candidates =
                range.entrySet().stream()
                        .filter(e -> e.getValue() <= least + 1)
                        .map(Map.Entry::getKey)
                        .toList();
        int version = candidates.get(random.nextInt(candidates.size()));
        range.merge(version, 1, Integer::sum);
        return version;
    }

    boolean serves(ApiKeys api, int version) {
        return uses.getOrDefault(api, new TreeMap<>()).containsKey(version);
    }

    /// The served versions that were never compared.
    List<String> uncovered() {
        List<String> missing = new ArrayList<>();
        uses.forEach(
                (api, versions) ->
                        versions.entrySet().stream()
                                .filter(version -> version.getValue() == 0)
                                .forEach(
                                        version ->
                                                missing.add(api.name + " v" + version.getKey())));
        return missing;
    }

    int requests() {
        return uses.values().stream().flatMap(v -> v.values().stream()).mapToInt(n -> n).sum();
    }

    Map<String, String> findings() {
        return findings;
    }

    /// Waits until Kafka's broker has applied what its controller has acknowledged.
    ///
    /// The broker shows new metadata before it has acted on it. A second change is visible only
    /// when the first one, and everything before it, has been applied completely.
    void awaitKafkaMetadata() {
        KafkaMessage topic = of("resource_type", 2, "resource_name", BARRIER);
        KafkaMessage describe =
                of(
                        "resources",
                        List.of(topic.with("configuration_keys", List.of("segment.jitter.ms"))));
        for (int i = 0; i < 2; i++) {
            String value = Long.toString(++barriers);
            KafkaMessage change =
                    topic.with("configs", List.of(of("name", "segment.jitter.ms", "value", value)));
            kafka.send(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, of("resources", List.of(change)));
            Conditions.await(
                    "Kafka applies its metadata",
                    DEADLINE,
                    () ->
                            kafka.send(ApiKeys.DESCRIBE_CONFIGS, 4, describe)
                                    .first("value")
                                    .equals(value));
        }
    }

    /// Waits until Kafka has written the markers of all transactions that have ended.
    void awaitKafkaMarkers() {
        KafkaMessage ending =
                of("state_filters", List.of("PrepareCommit", "PrepareAbort", "PrepareEpochFence"));
        Conditions.await(
                "Kafka writes its transaction markers",
                DEADLINE,
                () ->
                        kafka.send(ApiKeys.LIST_TRANSACTIONS, 0, ending)
                                .all("transactional_id")
                                .isEmpty());
    }
}
