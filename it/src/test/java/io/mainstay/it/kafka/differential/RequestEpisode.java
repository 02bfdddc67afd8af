package io.mainstay.it.kafka.differential;

import static io.mainstay.it.kafka.differential.KafkaMessage.of;

import io.mainstay.testkit.Conditions;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/// A seeded sequence of requests on topics, groups and producers of its own.
///
/// It ends early if the servers disagree on whether a change succeeded, because every later
/// difference could be a consequence.
final class RequestEpisode {

    /// Ends an episode in which the states of the servers have diverged.
    static final class Diverged extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /// A topic, with the id that Kafka gave it.
    record Topic(String name, Object id, int partitions) {

        /// Names the topic in every way that a request can.
        KafkaMessage with(Object... fields) {
            return of("name", name, "topic", name, "topic_name", name, "topic_id", id).with(fields);
        }
    }

    static final int ANY = Short.MAX_VALUE;
    static final int TIMEOUT_MS = 60_000;

    private static final int MUTATE_ONE_IN = 5;
    private static final int MAX_RETRIES = 20;
    private static final Pattern READ_ONLY =
            Pattern.compile(
                    "(Describe|List|Find|Sasl|Api).*|.*Describe|Fetch|OffsetFetch|OffsetForLeaderEpoch|ElectLeaders");
    private static final Pattern TO_CONTROLLER =
            Pattern.compile(
                    "(Create|Delete)(Topics|Partitions|Acls)|.*Alter(Configs|Client.*|User.*)");
    private static final Pattern OF_EPISODE = Pattern.compile("(^|=)e\\d+-");

    final Random random;
    final ServerPair servers;
    private final String prefix;
    private final RequestMutator mutator;
    private final List<String> transcript;
    private final List<String> topics = new ArrayList<>();

    /// @param transcript receives each request and both responses
    RequestEpisode(ServerPair servers, long seed, List<String> transcript) {
        this.servers = servers;
        this.random = new Random(new java.util.SplittableRandom(seed).nextLong());
        this.prefix = "e" + seed + "-";
        this.mutator = new RequestMutator(random, name("unknown"));
        this.transcript = transcript;
    }

    String name(String suffix) {
        return prefix + suffix;
    }

    boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }

    @SafeVarargs
    final <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /// Creates a topic on both servers.
    Topic createTopic(String suffix, int partitions, List<KafkaMessage> settings) {
        String name = name(suffix);
        KafkaMessage topic =
                of(
                        "name",
                        name,
                        "num_partitions",
                        partitions,
                        "replication_factor",
                        1,
                        "configs",
                        settings);
        topics.add(name);
        KafkaMessage created =
                send(
                        ApiKeys.CREATE_TOPICS,
                        7,
                        ANY,
                        of("topics", List.of(topic), "timeout_ms", TIMEOUT_MS));
        return new Topic(name, created.first("topic_id"), partitions);
    }

    void deleteTopics() {
        KafkaMessage request = of("topic_names", topics, "timeout_ms", TIMEOUT_MS);
        servers.kafka.send(ApiKeys.DELETE_TOPICS, 5, request);
        servers.node.send(ApiKeys.DELETE_TOPICS, 5, request);
    }

    /// Sends a request in any version, now and then slightly wrong. Returns Kafka's response.
    KafkaMessage fuzz(ApiKeys api, KafkaMessage request) {
        return fuzz(api, 0, ANY, request);
    }

    KafkaMessage fuzz(ApiKeys api, int minVersion, int maxVersion, KafkaMessage request) {
        int version = servers.useVersion(api, minVersion, maxVersion, random);
        KafkaMessage valid = KafkaMessageCodec.restrict(api, (short) version, request);
        return exchange(api, version, oneIn(MUTATE_ONE_IN) ? mutator.mutate(valid) : valid);
    }

    /// Sends a request as it is. Returns Kafka's response.
    KafkaMessage send(ApiKeys api, int minVersion, int maxVersion, KafkaMessage request) {
        int version = servers.useVersion(api, minVersion, maxVersion, random);
        return exchange(api, version, KafkaMessageCodec.restrict(api, (short) version, request));
    }

    private KafkaMessage exchange(ApiKeys api, int version, KafkaMessage request) {
        KafkaMessage kafka = sendToKafka(api, version, request);
        KafkaMessage translated = servers.identifiers.forNode(request);
        KafkaMessage node = servers.node.send(api, version, translated);
        for (int i = 0;
                i < MAX_RETRIES && node.errors().contains(Errors.CONCURRENT_TRANSACTIONS);
                i++) {
            node = servers.node.send(api, version, translated);
        }
        compare(api, version, request, kafka, node);
        return kafka;
    }

    /// Hides that Kafka responds before it has finished, as a client does by retrying.
    private KafkaMessage sendToKafka(ApiKeys api, int version, KafkaMessage request) {
        KafkaMessage response = servers.kafka.send(api, version, request);
        for (int i = 0;
                i < MAX_RETRIES && response.errors().contains(Errors.CONCURRENT_TRANSACTIONS);
                i++) {
            servers.awaitKafkaMarkers();
            response = servers.kafka.send(api, version, request);
        }
        if (api == ApiKeys.END_TXN) {
            servers.awaitKafkaMarkers();
        } else if (TO_CONTROLLER.matcher(api.name).matches()) {
            servers.awaitKafkaMetadata();
        } else if (api == ApiKeys.METADATA && createsTopics(version, request)) {
            Conditions.await(
                    "Kafka creates the topics",
                    Duration.ofMillis(TIMEOUT_MS),
                    () ->
                            !servers.kafka
                                    .send(api, version, request)
                                    .errors()
                                    .contains(Errors.UNKNOWN_TOPIC_OR_PARTITION));
            response = servers.kafka.send(api, version, request);
        }
        return response;
    }

    private static boolean createsTopics(int version, KafkaMessage request) {
        return version < 4 || request.get("allow_auto_topic_creation").equals(true);
    }

    /// Compares two responses and records the unintended differences.
    void compare(
            ApiKeys api, int version, KafkaMessage request, KafkaMessage kafka, KafkaMessage node) {
        transcript.add(
                "%s %s v%d %s%n  Kafka %s%n  node  %s"
                        .formatted(prefix, api.name, version, request, kafka, node));
        boolean diverged = false;
        for (ResponseDifference difference :
                new ResponseComparison(api, version, request, servers.identifiers, this::isForeign)
                        .of(kafka, node)) {
            List<KafkaDeviation> deviations = KafkaDeviation.covering(difference);
            deviations.forEach(servers.unusedDeviations::remove);
            boolean intended = !deviations.isEmpty();
            if (!intended) {
                transcript.add("  DIFFERS " + difference.signature());
                servers.findings()
                        .putIfAbsent(
                                difference.signature(),
                                "  %s v%d %s%n  Kafka %s%n  node  %s"
                                        .formatted(
                                                prefix,
                                                version,
                                                request,
                                                difference.kafka(),
                                                difference.node()));
            }
            diverged |=
                    difference.kafka().equals(Errors.NONE) || difference.node().equals(Errors.NONE);
            diverged |=
                    !intended && difference.field().matches("base_offset|.*_epoch|generation_id");
        }
        if (diverged && !READ_ONLY.matcher(api.name).matches()) {
            throw new Diverged();
        }
    }

    private boolean isForeign(Object key) {
        String name = key.toString();
        return name.matches("__(barrier|consumer_offsets|transaction_state|share_group_state)")
                || (OF_EPISODE.matcher(name).find() && !name.contains(prefix));
    }
}
