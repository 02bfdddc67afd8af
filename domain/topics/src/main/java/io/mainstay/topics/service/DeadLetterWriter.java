package io.mainstay.topics.service;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.GroupSettingStore;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.share.DeadRecord;
import io.mainstay.topics.stream.DeadLetterRecords;
import io.mainstay.topics.stream.DeadLetterRecords.Batch;
import io.mainstay.topics.stream.DeadLetterRecords.Origin;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Writes a share group's undeliverable records to its dead letter topic. Records that cannot be
/// written stay pending and are retried, and the reason is logged. Thread-safe.
final class DeadLetterWriter {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);

    /// The minimum time between two warnings about the same group.
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final TopicStore topicStore;
    private final Function<String, TopicStore> namespaces;
    private final GroupSettingStore settings;
    private final AclStore acls;
    private final Clock clock;
    private final Executor workers;
    private final Map<String, Long> lastWarningNanos = new ConcurrentHashMap<>();

    /// @param namespaces returns the topics of a namespace; a dead letter topic is in that of its group
    /// @param workers decompress and parse records, which may be slow
    DeadLetterWriter(
            TopicStore topicStore,
            Function<String, TopicStore> namespaces,
            GroupSettingStore settings,
            AclStore acls,
            Clock clock,
            Executor workers) {
        this.acls = acls;
        this.topicStore = topicStore;
        this.namespaces = namespaces;
        this.settings = settings;
        this.clock = clock;
        this.workers = workers;
    }

    /// Whether the group has a dead letter topic.
    boolean isEnabled(String group) {
        return !settings.value(group, GroupSetting.DEAD_LETTER_TOPIC).isEmpty();
    }

    /// @param from the topic of the partition in `key`
    /// @param dead at least one record, in offset order
    /// @return the number of leading records that need no further handling
    CompletableFuture<Integer> write(
            ShareGroupPartition key, TopicView from, List<DeadRecord> dead) {
        String group = key.group();
        if (!isEnabled(group)) {
            return CompletableFuture.completedFuture(dead.size());
        }
        String name = settings.value(group, GroupSetting.DEAD_LETTER_TOPIC);
        TopicView to = topicStore.topics().in(from.namespace()).topic(name);
        if (to == null) {
            return createTopic(group, name);
        }
        if (!to.setting(TopicSetting.DEAD_LETTER_ENABLE).equals("true")) {
            return retryLater(
                    group,
                    "topic '%s' does not accept dead letters; set its %s to true"
                            .formatted(name, TopicSetting.DEAD_LETTER_ENABLE.key()));
        }
        return acls.addSources(to, List.of(from.name()))
                .thenCompose(
                        outcome ->
                                outcome.isApplied()
                                        ? write(key, from, to, dead)
                                        : retryLater(group, outcome.message()));
    }

    private CompletableFuture<Integer> write(
            ShareGroupPartition key, TopicView from, TopicView to, List<DeadRecord> dead) {
        String group = key.group();
        Origin origin =
                new Origin(
                        QualifiedName.nameOf(group),
                        from.name(),
                        TopicView.indexOf(key.partition()));
        if (!settings.value(group, GroupSetting.DEAD_LETTER_COPY_RECORD).equals("true")) {
            return append(origin, to, dead, StoredRecords.NONE);
        }
        CompletableFuture<ReadOutcome> read = new CompletableFuture<>();
        topicStore.read(
                // Reads only the batch that contains the first record.
                new TopicStore.ReadRequest(
                        from, origin.partition(), dead.getFirst().offset(), 1, false),
                read::complete);
        return read.thenComposeAsync(
                outcome -> appendWithRecords(origin, to, dead, outcome), workers);
    }

    private CompletableFuture<Integer> appendWithRecords(
            Origin origin, TopicView to, List<DeadRecord> dead, ReadOutcome outcome) {
        return switch (outcome) {
            case ReadOutcome.Found(var _, StoredRecords records, var _) ->
                    append(origin, to, dead, records);
            case ReadOutcome.NotLeader _, ReadOutcome.Unavailable _ ->
                    CompletableFuture.completedFuture(0);
            // The original is unreadable, but a dead letter with its location is still useful.
            case ReadOutcome.OutOfRange _, ReadOutcome.NoPartition _, ReadOutcome.Corrupt _ ->
                    append(origin, to, dead, StoredRecords.NONE);
        };
    }

    private CompletableFuture<Integer> append(
            Origin origin, TopicView to, List<DeadRecord> dead, StoredRecords found) {
        long maxBytes =
                Math.min(to.number(TopicSetting.MAX_MESSAGE_BYTES), BatchRules.MAX_BATCH_BYTES);
        Batch batch =
                DeadLetterRecords.of(
                        origin, dead, found, clock.wallMs(), (int) maxBytes - BatchHeader.BYTES);
        CompletableFuture<Integer> written = new CompletableFuture<>();
        topicStore.appendAccepted(
                to,
                origin.partition() % to.partitions(),
                batch.bytes(),
                outcome -> {
                    switch (outcome) {
                        case Result.Applied(_) -> written.complete(batch.count());
                        case Result.Rejected(var _, String message) -> {
                            warn(
                                    QualifiedName.of(to.namespace(), origin.group()),
                                    to.name() + ": " + message);
                            written.complete(0);
                        }
                        case Result.Unknown<AppendedBatch> _ -> written.complete(0);
                    }
                });
        return written;
    }

    private CompletableFuture<Integer> createTopic(String group, String name) {
        return namespaces
                .apply(QualifiedName.namespaceOf(group))
                .change(
                        new TopicChange.Create(
                                name, 1, Map.of(TopicSetting.DEAD_LETTER_ENABLE.key(), "true")))
                .thenApply(
                        outcome -> {
                            if (outcome instanceof Result.Rejected(var reason, String message)
                                    && reason != TopicError.EXISTS) {
                                warn(group, message);
                            }
                            return 0;
                        });
    }

    private CompletableFuture<Integer> retryLater(String group, String reason) {
        warn(group, reason);
        return CompletableFuture.completedFuture(0);
    }

    private void warn(String group, String reason) {
        long now = clock.nanoTime();
        Long before = lastWarningNanos.get(group);
        if (before == null || now - before >= WARNING_INTERVAL_NANOS) {
            lastWarningNanos.put(group, now);
            LOG.warn(
                    "Cannot write dead letters of share group '{}' in namespace '{}', will retry: {}",
                    QualifiedName.nameOf(group),
                    QualifiedName.namespaceOf(group),
                    reason);
        }
    }
}
