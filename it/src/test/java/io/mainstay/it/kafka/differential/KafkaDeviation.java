package io.mainstay.it.kafka.differential;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The intended differences from Kafka. Each has a row in `docs/reference/protocols/kafka.md`.
enum KafkaDeviation {
    ERROR_DETAILS,
    ERROR_CHOICE,
    UNEXPECTED_ERRORS,
    PRODUCER_CHECKS,
    RESTARTED_TRANSACTIONS,
    FRACTIONAL_QUOTAS,
    EMPTY_ENTRIES,
    FETCH_LIMITS,
    PRODUCER_DETAILS,
    CLOCK,
    STORAGE,
    LEADER_HINTS,
    SERVED_VERSIONS,
    FEATURES,
    SETTING_ORIGINS,
    BROKER_SETTINGS,
    GROUP_SETTINGS;

    /// Requests whose newest versions a node does not serve.
    private static final Set<ApiKeys> OLDER =
            Set.of(
                    ApiKeys.OFFSET_COMMIT,
                    ApiKeys.OFFSET_FETCH,
                    ApiKeys.TXN_OFFSET_COMMIT,
                    ApiKeys.ADD_PARTITIONS_TO_TXN);

    private static final Pattern OWN_BROKER_VALUES =
            Pattern.compile(
                    "advertised.listeners|log.retention.ms|max.connections|replica.lag.time.max.ms|socket.request.max.bytes");

    /// The name in the documentation.
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the deviations that explain a difference; none if it is not intended.
    static List<KafkaDeviation> covering(ResponseDifference difference) {
        return Arrays.stream(values()).filter(deviation -> deviation.matches(difference)).toList();
    }

    private boolean matches(ResponseDifference d) {
        return switch (this) {
            case ERROR_DETAILS -> d.field().endsWith("error_message") || d.isBesideError();
            case ERROR_CHOICE -> isOtherChoiceOfError(d);
            case UNEXPECTED_ERRORS -> d.kafka().equals(Errors.UNKNOWN_SERVER_ERROR);
            case PRODUCER_CHECKS -> isStricterWithProducers(d);
            case RESTARTED_TRANSACTIONS -> isAfterRestartedTransaction(d);
            case FRACTIONAL_QUOTAS ->
                    d.isErrors(Errors.INVALID_REQUEST, Errors.NONE)
                            && d.request().all("value").stream()
                                    .anyMatch(v -> v instanceof Double rate && rate % 1 != 0);
            case EMPTY_ENTRIES -> isEmptyEntry(d);
            case FETCH_LIMITS -> isBeyondFetchLimit(d);
            case PRODUCER_DETAILS -> isProducerDetail(d);
            case CLOCK -> isNow(d.kafka()) && isNow(d.node());
            case STORAGE ->
                    d.field().matches("log_dir|total_bytes|usable_bytes|replica_directory_id")
                            || (d.api() == ApiKeys.DESCRIBE_QUORUM
                                    && d.path()
                                            .matches(
                                                    "nodes.*|.*(leader_epoch|high_watermark|log_end_offset)"));
            case LEADER_HINTS -> d.path().matches(".*(current_leader(\\..*)?|node_endpoints.*)");
            case SERVED_VERSIONS ->
                    (d.path().equals("api_keys.element") && d.node().equals(KafkaMessage.NULL))
                            || (d.path().equals("api_keys.max_version")
                                    && OLDER.contains(
                                            ApiKeys.forId((int) d.element().number("api_key"))));
            case FEATURES ->
                    d.path().matches("finalized_features_epoch|supported_features.min_version")
                            || (d.path().equals("supported_features.element") && d.version() == 3)
                            || (d.path().endsWith("_features.element")
                                    && d.element()
                                            .get("name")
                                            .toString()
                                            .matches("(streams|kraft|eligible.*).version"));
            case SETTING_ORIGINS ->
                    d.path().matches(".*configs.(documentation|synonyms.*)")
                            || (d.api() == ApiKeys.CREATE_TOPICS
                                    && d.kafka().equals("TRUE")
                                    && d.node().equals("true"))
                            || (d.field().equals("config_source")
                                    && d.element().get("name").equals("min.insync.replicas"));
            case BROKER_SETTINGS ->
                    d.isOfResource(4)
                            && (d.path().matches(".*configs.(element|config_source|read_only)")
                                    || (d.field().equals("value")
                                            && OWN_BROKER_VALUES
                                                    .matcher(d.element().get("name").toString())
                                                    .matches()));
            case GROUP_SETTINGS ->
                    d.isOfResource(32)
                            && d.path().endsWith("configs.element")
                            && d.node().equals(KafkaMessage.NULL);
        };
    }

    private static boolean isOtherChoiceOfError(ResponseDifference d) {
        return switch (d.api()) {
            case CREATE_TOPICS ->
                    d.kafka().equals(Errors.INVALID_CONFIG)
                            && Set.<Object>of(
                                            Errors.INVALID_REPLICATION_FACTOR,
                                            Errors.INVALID_PARTITIONS,
                                            Errors.INVALID_REPLICA_ASSIGNMENT,
                                            Errors.INVALID_REQUEST)
                                    .contains(d.node());
            case SHARE_ACKNOWLEDGE ->
                    d.isErrors(Errors.INVALID_REQUEST, Errors.INVALID_RECORD_STATE);
            case DESCRIBE_PRODUCERS ->
                    d.isErrors(Errors.INVALID_TOPIC_EXCEPTION, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            default ->
                    d.isErrors(Errors.INVALID_REQUEST, Errors.INVALID_PRODUCER_ID_MAPPING)
                            || (d.node().equals(Errors.INVALID_REQUIRED_ACKS)
                                    && !d.kafka().equals(Errors.NONE));
        };
    }

    private static boolean isStricterWithProducers(ResponseDifference d) {
        boolean foreignId = d.isErrors(Errors.NONE, Errors.INVALID_PRODUCER_ID_MAPPING);
        return switch (d.api()) {
            case PRODUCE ->
                    foreignId
                            || (d.isErrors(Errors.NONE, Errors.NOT_ENOUGH_REPLICAS)
                                    && d.request().first("records") instanceof ProduceBatch batch
                                    && batch.sequence() > 0);
            case TXN_OFFSET_COMMIT ->
                    foreignId
                            || d.isErrors(Errors.NONE, Errors.INVALID_TXN_STATE)
                            || d.isErrors(Errors.NONE, Errors.TRANSACTION_ABORTABLE);
            default -> false;
        };
    }

    private static boolean isAfterRestartedTransaction(ResponseDifference d) {
        return switch (d.api()) {
            case END_TXN ->
                    d.isErrors(Errors.INVALID_TXN_STATE, Errors.NONE)
                            && d.request().get("committed").equals(false);
            case DESCRIBE_TRANSACTIONS, LIST_TRANSACTIONS ->
                    d.kafka().equals("Empty") && d.node().equals("CompleteAbort");
            default -> false;
        };
    }

    private static boolean isEmptyEntry(ResponseDifference d) {
        if (!d.kafka().equals(KafkaMessage.NULL)) {
            return false;
        }
        if (d.node() instanceof KafkaMessage entry) {
            return entry.get("partitions").equals(List.of())
                    || entry.get("partition_responses").equals(List.of())
                    || (d.api() == ApiKeys.LIST_OFFSETS
                            && entry.errors().contains(Errors.INVALID_REQUEST));
        }
        return d.field().equals("aborted_transactions") && d.node().equals(List.of());
    }

    private static boolean isBeyondFetchLimit(ResponseDifference d) {
        boolean extraBatch =
                d.path().endsWith(".records.element") && d.kafka().equals(KafkaMessage.NULL);
        if (d.api() == ApiKeys.SHARE_FETCH) {
            return extraBatch;
        }
        boolean limited =
                Stream.concat(
                                d.request().all("max_bytes").stream(),
                                d.request().all("partition_max_bytes").stream())
                        .anyMatch(bytes -> (Long) bytes < 100);
        return d.api() == ApiKeys.FETCH
                && limited
                && (d.path().contains("aborted_transactions")
                        || (d.request().all("partition").size() > 1
                                && (extraBatch
                                        || d.isErrors(Errors.OFFSET_OUT_OF_RANGE, Errors.NONE))));
    }

    private static boolean isProducerDetail(ResponseDifference d) {
        boolean empty = d.element().get("transaction_state").equals("Empty");
        return switch (d.api()) {
            case DESCRIBE_PRODUCERS -> d.field().matches("coordinator_epoch|last_timestamp");
            case DESCRIBE_TRANSACTIONS ->
                    !d.element().get("transaction_state").equals("Ongoing")
                            && d.field().equals("transaction_start_time_ms");
            case LIST_TRANSACTIONS -> empty && d.request().number("duration_filter") >= 0;
            case PRODUCE ->
                    d.field().equals("log_append_time_ms")
                            && !isNow(d.kafka())
                            && d.node().equals(-1L);
            case FETCH ->
                    d.field().equals("timestamp_type") && d.element().get("control").equals(true);
            default -> false;
        };
    }

    private static boolean isNow(Object value) {
        return value instanceof Long ms
                && ms >= RecordWorkload.START_MS
                && ms <= System.currentTimeMillis() + 60_000;
    }
}
