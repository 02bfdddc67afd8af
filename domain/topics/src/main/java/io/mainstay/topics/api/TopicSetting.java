package io.mainstay.topics.api;

import io.mainstay.common.FlushMode;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/// The settings of a topic: the keys of Kafka 4.4, with its types and defaults, and Mainstay's own
/// `delayed.delivery.enable`, `flush.mode` and `rocketmq.*`.
///
/// The ranges are also Kafka's, except that eight settings accept further values. Keys for
/// Kafka's segment files and replica moves are stored and reported because tools
/// set them. They have no effect that a client can see.
public enum TopicSetting {
    CLEANUP_POLICY(
            "cleanup.policy",
            AllowedValues.words(Kind.LIST, "delete", "compact"),
            "delete",
            "Whether old records are removed by age and size (delete), when a newer one has the same key (compact), both, or never (empty)."),
    RETENTION_MS(
            "retention.ms",
            AllowedValues.longs(-1),
            "604800000",
            "Age in milliseconds at which records are removed; -1: no limit."),
    RETENTION_BYTES(
            "retention.bytes",
            AllowedValues.longs(Long.MIN_VALUE),
            "-1",
            "Bytes that a partition retains before its oldest records are removed; -1: no limit."),
    MAX_MESSAGE_BYTES(
            "max.message.bytes",
            AllowedValues.ints(0, Long.MAX_VALUE),
            "1048588",
            "Maximum size of a record batch as sent; values above 34603008 (33 MiB) are capped."),
    MAX_DECOMPRESSED_MESSAGE_BYTES(
            "max.decompressed.message.bytes",
            AllowedValues.ints(1, Integer.MAX_VALUE - 8),
            "2147483639",
            "Maximum size of a record in a compressed batch after decompression; the default means the node's limit of 64 MiB."),
    MESSAGE_TIMESTAMP_TYPE(
            "message.timestamp.type",
            AllowedValues.words(Kind.CHOICE, "CreateTime", "LogAppendTime"),
            "CreateTime",
            "Whether a record has its producer's timestamp or the time of its arrival."),
    MESSAGE_TIMESTAMP_AFTER_MAX_MS(
            "message.timestamp.after.max.ms",
            AllowedValues.longs(-1),
            "3600000",
            "How far a producer's timestamp may be in the future; -1: no limit."),
    MESSAGE_TIMESTAMP_BEFORE_MAX_MS(
            "message.timestamp.before.max.ms",
            AllowedValues.longs(-1),
            "9223372036854775807",
            "How far a producer's timestamp may be in the past; -1: no limit."),
    COMPRESSION_TYPE(
            "compression.type",
            AllowedValues.words(
                    Kind.CHOICE, "producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"),
            "producer",
            "Codec of stored batches; batches that arrive in another one are recompressed."),
    GZIP_LEVEL(
            "compression.gzip.level",
            AllowedValues.ints(-1, 9),
            "-1",
            "Level for batches that are recompressed with gzip: 1 to 9, or -1 for its default."),
    LZ4_LEVEL(
            "compression.lz4.level",
            AllowedValues.ints(1, 17),
            "9",
            "Level for batches that are recompressed with lz4."),
    ZSTD_LEVEL(
            "compression.zstd.level",
            AllowedValues.ints(-131072, 22),
            "3",
            "Level for batches that are recompressed with zstd."),
    MIN_INSYNC_REPLICAS(
            "min.insync.replicas",
            AllowedValues.ints(1, Integer.MAX_VALUE),
            "1",
            "Replicas that must have a write with acks=all; capped at the replica count. A majority is always required."),
    DELETE_RETENTION_MS(
            "delete.retention.ms",
            AllowedValues.longs(-1),
            "86400000",
            "Time for which a tombstone is retained after compaction first sees it."),
    DEAD_LETTER_ENABLE(
            "errors.deadletterqueue.group.enable",
            AllowedValues.SWITCH,
            "false",
            "Whether share groups may write their dead letters to this topic."),
    DELAYED_DELIVERY_ENABLE(
            "delayed.delivery.enable",
            AllowedValues.SWITCH,
            "false",
            "Whether Kafka producers may delay records with the headers mainstay-delay-ms and mainstay-deliver-at."),
    FLUSH_MODE(
            "flush.mode",
            AllowedValues.words(Kind.CHOICE, FlushMode.SYNC, FlushMode.ASYNC),
            FlushMode.SYNC,
            "Whether records are acknowledged after they are synced, or before (async), so that a power failure can lose the latest ones. Only for topics with one replica."),
    ROCKETMQ_MESSAGE_TYPE(
            "rocketmq.message.type",
            AllowedValues.words(
                    Kind.CHOICE, "NORMAL", "FIFO", "DELAY", "TRANSACTION", "MIXED", "UNSPECIFIED"),
            "NORMAL",
            "The type that RocketMQ's tools show; the topic takes messages of all types."),
    ROCKETMQ_ORDER(
            "rocketmq.order",
            AllowedValues.SWITCH,
            "false",
            "The order flag that RocketMQ's tools show; every topic keeps the order of its messages."),
    MAX_COMPACTION_LAG_MS(
            "max.compaction.lag.ms",
            AllowedValues.longs(-1),
            "9223372036854775807",
            "Age after which records are compacted regardless of min.cleanable.dirty.ratio."),
    MIN_CLEANABLE_DIRTY_RATIO(
            "min.cleanable.dirty.ratio",
            new AllowedValues(Kind.FRACTION, 0, 1, List.of()),
            "0.5",
            "Fraction of a partition's bytes that must be uncompacted before it is compacted."),
    MIN_COMPACTION_LAG_MS(
            "min.compaction.lag.ms",
            AllowedValues.longs(-1),
            "0",
            "Minimum age of a record before it can be compacted."),
    SEGMENT_BYTES(
            "segment.bytes",
            AllowedValues.ints(-1, Long.MAX_VALUE),
            "1073741824",
            "Uncompacted bytes at which a partition is considered for compaction; capped at 16 MiB."),
    SEGMENT_MS(
            "segment.ms",
            AllowedValues.longs(-1),
            "604800000",
            "Age of the oldest uncompacted record at which a partition is considered for compaction."),
    UNCLEAN_LEADER_ELECTION_ENABLE(
            "unclean.leader.election.enable",
            AllowedValues.SWITCH,
            "false",
            "No effect: only a replica with all acknowledged records can be elected."),
    REMOTE_STORAGE_ENABLE(
            "remote.storage.enable",
            AllowedValues.SWITCH,
            "false",
            "Whether records are uploaded to the object store."),
    FILE_DELETE_DELAY_MS("file.delete.delay.ms", AllowedValues.longs(0), "60000"),
    FLUSH_MESSAGES("flush.messages", AllowedValues.longs(1), "9223372036854775807"),
    FLUSH_MS("flush.ms", AllowedValues.longs(0), "9223372036854775807"),
    INDEX_INTERVAL_BYTES("index.interval.bytes", AllowedValues.ints(0, Integer.MAX_VALUE), "4096"),
    PREALLOCATE("preallocate", AllowedValues.SWITCH, "false"),
    SEGMENT_INDEX_BYTES(
            "segment.index.bytes", AllowedValues.ints(4, Integer.MAX_VALUE), "10485760"),
    SEGMENT_JITTER_MS("segment.jitter.ms", AllowedValues.longs(0), "0"),
    LEADER_THROTTLED_REPLICAS("leader.replication.throttled.replicas", AllowedValues.REPLICAS, ""),
    FOLLOWER_THROTTLED_REPLICAS(
            "follower.replication.throttled.replicas", AllowedValues.REPLICAS, ""),
    LOCAL_RETENTION_BYTES(
            "local.retention.bytes",
            AllowedValues.longs(-2),
            "-2",
            "Uploaded bytes of a partition that also stay on local disks; -2: all."),
    LOCAL_RETENTION_MS(
            "local.retention.ms",
            AllowedValues.longs(-2),
            "-2",
            "Time for which uploaded records also stay on local disks; -2: until retention removes them."),
    REMOTE_COPY_LAG_BYTES("remote.copy.lag.bytes", AllowedValues.longs(-1), "-1"),
    REMOTE_COPY_LAG_MS("remote.copy.lag.ms", AllowedValues.longs(-1), "0"),
    REMOTE_LOG_COPY_DISABLE(
            "remote.log.copy.disable",
            AllowedValues.SWITCH,
            "false",
            "Whether uploads are paused; uploaded records stay readable."),
    REMOTE_LOG_DELETE_ON_DISABLE("remote.log.delete.on.disable", AllowedValues.SWITCH, "false");

    /// The type of a value.
    public enum Kind {
        INT,
        LONG,
        FRACTION,
        SWITCH,
        CHOICE,
        /// A comma-separated subset of the allowed words.
        LIST,
        /// Pairs `partition:node` separated by commas, or `*`.
        REPLICAS
    }

    /// The allowed values of a setting.
    ///
    /// @param min the lower bound of a number; `min` and `max` are inclusive
    /// @param words the options of a choice or a list
    public record AllowedValues(Kind kind, long min, long max, List<String> words) {

        static final AllowedValues SWITCH = words(Kind.SWITCH, "true", "false");
        static final AllowedValues REPLICAS = words(Kind.REPLICAS);

        static AllowedValues ints(long min, long max) {
            return new AllowedValues(Kind.INT, min, max, List.of());
        }

        static AllowedValues longs(long min) {
            return new AllowedValues(Kind.LONG, min, Long.MAX_VALUE, List.of());
        }

        static AllowedValues words(Kind kind, String... words) {
            return new AllowedValues(kind, 0, 0, List.of(words));
        }
    }

    private final String key;

    @SuppressWarnings("ImmutableEnumChecker") // Immutable: its list is unmodifiable.
    private final AllowedValues allowed;

    private final String defaultValue;
    private final String description;

    TopicSetting(String key, AllowedValues allowed, String defaultValue, String description) {
        this.key = key;
        this.allowed = allowed;
        this.defaultValue = defaultValue;
        this.description = description;
    }

    TopicSetting(String key, AllowedValues allowed, String defaultValue) {
        this(
                key,
                allowed,
                defaultValue,
                "Stored and reported for compatibility; has no effect that a client can see.");
    }

    public String key() {
        return key;
    }

    /// Whether Kafka lacks this key.
    public boolean isExtension() {
        return this == DELAYED_DELIVERY_ENABLE
                || this == FLUSH_MODE
                || this == ROCKETMQ_MESSAGE_TYPE
                || this == ROCKETMQ_ORDER;
    }

    public Kind kind() {
        return allowed.kind();
    }

    public AllowedValues allowed() {
        return allowed;
    }

    public String defaultValue() {
        return defaultValue;
    }

    /// The description that tools show.
    public String description() {
        return description;
    }

    /// Splits the value of a list at its commas.
    public static List<String> splitList(String value) {
        return value.trim().isEmpty()
                ? List.of()
                : Arrays.stream(value.split(",", -1)).map(String::trim).toList();
    }

    /// Returns `null` for an unknown key.
    public static @Nullable TopicSetting of(String key) {
        for (TopicSetting setting : values()) {
            if (setting.key.equals(key)) {
                return setting;
            }
        }
        return null;
    }
}
