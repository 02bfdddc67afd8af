package io.mainstay.log.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.log.api.ArrivalMark;
import io.mainstay.log.api.Replication;
import io.mainstay.log.api.TopicChange;
import io.mainstay.log.api.TopicOutcome;
import io.mainstay.log.api.TopicSetting;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.command.TopicCommand;
import io.mainstay.log.command.TopicCommandCodec;
import io.mainstay.log.coordinator.ConsumerGroups;
import io.mainstay.log.coordinator.TransactionCoordinator;
import io.mainstay.log.rules.TopicRules;
import io.mainstay.log.state.TopicsMachine;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/// Validates changes of topics, and proposes them to `meta` in the newest form that all nodes read.
/// Thread-safe.
final class TopicChangeService {

    /// Of changes that wait for `meta`.
    private static final long MAX_PENDING_BYTES = 16L << 20;

    private final Platform platform;
    private final TopicsMachine topics;
    private final IntSupplier formatLevel;
    private final PartitionKeeper keeper;
    private final Replication replicas;
    private final CommandBatcher<TopicOutcome> changes;

    TopicChangeService(
            Platform platform,
            RaftGroup meta,
            TopicsMachine topics,
            IntSupplier formatLevel,
            PartitionKeeper keeper,
            Replication replicas) {
        this.platform = platform;
        this.topics = topics;
        this.formatLevel = formatLevel;
        this.keeper = keeper;
        this.replicas = replicas;
        this.changes =
                new CommandBatcher<>(meta, MachineId.TOPICS, MAX_PENDING_BYTES, new NoReply());
    }

    CompletableFuture<TopicOutcome> check(TopicChange change) {
        TopicOutcome refused = refusal(change);
        return CompletableFuture.completedFuture(
                refused == null ? topics.tried(command(change)) : refused);
    }

    private boolean isLegacyCluster() {
        return formatLevel.getAsInt() < FormatLevel.V0_3;
    }

    private @Nullable TopicOutcome refusal(TopicChange change) {
        TopicOutcome internal = internalRefusal(change);
        return internal != null
                ? internal
                : TopicRules.refusal(change, topics.view().topic(change.name()), isLegacyCluster());
    }

    /// The partitions of the internal topics map groups and transactional ids to their state.
    private static @Nullable TopicOutcome internalRefusal(TopicChange change) {
        String name = change.name();
        if (!name.equals(ConsumerGroups.TOPIC) && !name.equals(TransactionCoordinator.TOPIC)) {
            return null;
        }
        String maxBytes = TopicSetting.MAX_MESSAGE_BYTES.key();
        return switch (change) {
            case TopicChange.Create create when create.partitions() == ConsumerGroups.PARTITIONS ->
                    null;
            case TopicChange.Configure configure ->
                    configure.settings().get(maxBytes) == null
                            ? null
                            : new TopicOutcome.Refused(
                                    TopicOutcome.Reason.BAD_SETTING,
                                    "%s cannot be changed for the internal topic '%s'"
                                            .formatted(maxBytes, name));
            case TopicChange.Create _, TopicChange.Delete _, TopicChange.Grow _ ->
                    new TopicOutcome.Refused(
                            TopicOutcome.Reason.BAD_NAME,
                            "Topic '%s' is internal: it cannot be created, deleted or given more partitions"
                                    .formatted(name));
        };
    }

    private TopicCommand command(TopicChange change) {
        TopicChange canonical = TopicRules.canonical(change);
        return isLegacyCluster()
                ? new TopicCommand.LegacyChange(newId(), canonical)
                : new TopicCommand.Change(newId(), canonical);
    }

    /// Marks let retention free space, so they are written when the disk is full, too.
    void storeMarks(TopicView topic, Map<Integer, ArrivalMark> marks) {
        if (!isLegacyCluster()) {
            TopicCommand command = new TopicCommand.MarkArrivals(topic.id(), topic.name(), marks);
            changes.submit(
                    TopicCommandCodec.level(command),
                    TopicCommandCodec.encode(command),
                    true,
                    _ -> {});
        }
    }

    CompletableFuture<TopicOutcome> change(TopicChange change) {
        TopicOutcome refused = refusal(change);
        if (refused != null) {
            return CompletableFuture.completedFuture(refused);
        }
        CompletableFuture<TopicOutcome> answer = new CompletableFuture<>();
        TopicCommand command = command(change);
        changes.submit(
                TopicCommandCodec.level(command),
                TopicCommandCodec.encode(command),
                change instanceof TopicChange.Delete,
                outcome -> {
                    if (outcome instanceof TopicOutcome.Done(TopicView topic)
                            && !(change instanceof TopicChange.Delete)) {
                        SettingWarnings.log(topic, replicas.replicas(topic, 0).size());
                    }
                    answer.complete(outcome);
                });
        return answer.thenCompose(
                outcome ->
                        outcome instanceof TopicOutcome.Done(TopicView topic)
                                        && !(change instanceof TopicChange.Delete)
                                ? keeper.open(topic).thenApply(open -> outcome)
                                : CompletableFuture.completedFuture(outcome));
    }

    /// A random one as RFC 9562 has them (version 4), so it is none that Kafka keeps for itself.
    private UUID newId() {
        long high = platform.random().nextLong() & ~0xF000L | 0x4000L;
        long low = platform.random().nextLong() & ~(3L << 62) | 1L << 63;
        return new UUID(high, low);
    }

    private static final class NoReply implements FailureReplyFactory<TopicOutcome> {

        @Override
        public TopicOutcome rejected(ProposalOutcome.Rejected refused) {
            return new TopicOutcome.Refused(TopicOutcome.Reason.UNAVAILABLE, refused.message());
        }

        @Override
        public TopicOutcome unknown(String message) {
            return new TopicOutcome.Unknown(message);
        }
    }
}
