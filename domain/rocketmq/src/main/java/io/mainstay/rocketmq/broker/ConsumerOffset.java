package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.GroupOffsetStore.Commit;
import io.mainstay.topics.api.GroupOffsetStore.Position;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// The offset of a [QueueConsumer] in one queue: its queries and commits. Valid for one request.
public final class ConsumerOffset {
    /// The reader of a client without a subscription, whose commits never advance the members' positions. Their readers are odd.
    private static final int OUTSIDER = 2;

    final QueueConsumer consumer;
    final QueueProgress progress;
    private final TopicView topic;
    private final int queue;
    private final Broker broker;
    private final GroupKey key;
    private final GroupView view;

    /// The topic as the client names it.
    private final String name;

    private final int reader;

    /// A higher offset may have been lost in a restore. Set by [#checkStart].
    private volatile long maxPeriodicCommit = Long.MAX_VALUE;

    ConsumerOffset(QueueConsumer consumer, TopicView topic, int queue, QueueProgress progress) {
        this.consumer = consumer;
        this.topic = topic;
        this.queue = queue;
        this.progress = progress;
        broker = consumer.broker;
        key = consumer.key;
        view = consumer.view;
        name = QueueConsumer.nameOf(topic);
        reader = view.readerOf(consumer.member, name);
    }

    public TopicView topic() {
        return topic;
    }

    public long partition() {
        return topic.partitionId(queue);
    }

    int reader() {
        return reader;
    }

    /// Returns the committed offset, or [GroupOffsetStore#NONE].
    public CompletableFuture<Long> committed() {
        GroupMember.Subscription own = consumer.subscriptionTo(name).orElse(null);
        consumer.forgetFormerProgress(topic, queue);
        return retainedPosition()
                .thenComposeAsync(
                        position ->
                                own == null
                                        ? offsetForAnyFilter(position)
                                        : completedFuture(
                                                trackCatchUp(position).firstOffsetFor(own.parse())),
                        broker.scheduler)
                .thenApply(
                        offset -> {
                            progress.onQuery(reader, offset);
                            return offset;
                        });
    }

    /// The client may be a member that has reconnected or uses the VIP port. If the offset is beyond a
    /// filter's position, it is stored first, for [#checkStart] at any node.
    private CompletableFuture<Long> offsetForAnyFilter(Position position) {
        long offset = view.slowestOffset(name, position);
        if (offset <= position.queried() || !position.isAnyReaderBelow(offset)) {
            return completedFuture(offset);
        }
        return broker.offsets
                .commit(key, Commit.ofQuery(partition(), offset), null)
                .thenApply(error -> unlessFailed(error, offset));
    }

    private static <T> T unlessFailed(String error, T result) {
        if (!error.isEmpty()) {
            throw BrokerException.unavailable(error);
        }
        return result;
    }

    /// Must precede a pull or a commit. A member may have an offset beyond the position of its filter
    /// if it has queried without a heartbeat, has changed its filter since, or has outlived a restore.
    public CompletableFuture<ConsumerOffset> checkStart() {
        if (consumer.member == null) {
            return checkNonMember();
        }
        if (!progress.hasUncheckedStart(reader)
                || !(consumer.subscriptionTo(name).orElse(null)
                        instanceof GroupMember.Subscription own)) {
            return completedFuture(this);
        }
        return position()
                .thenComposeAsync(position -> checkMember(own, position), broker.scheduler);
    }

    private CompletableFuture<ConsumerOffset> checkMember(
            GroupMember.Subscription own, Position position) {
        long start = rangesAhead(position).firstOffsetFor(own.parse());
        boolean isUncertain =
                position.byReader().containsKey(reader)
                        && (start < position.queried() || progress.hasOtherReader(reader));
        // A pull consumer without a stored offset may keep its own.
        CompletableFuture<Boolean> isSentBack =
                isUncertain || (start == GroupOffsetStore.NONE && consumer.isPullConsumer())
                        ? completedFuture(isUncertain)
                        : broker.lostOffsets.predatesRestore(topic, queue, start);
        return isSentBack.thenApplyAsync(
                sendsBack -> {
                    progress.onStartChecked(
                            reader, sendsBack ? Math.max(0, start) : GroupOffsetStore.NONE);
                    return this;
                },
                broker.scheduler);
    }

    /// A member that has reconnected commits before its first heartbeat.
    private CompletableFuture<ConsumerOffset> checkNonMember() {
        return broker.lostOffsets
                .isRestored()
                .thenCompose(
                        isRestored ->
                                isRestored
                                        ? position().thenCompose(this::limitPeriodicCommits)
                                        : completedFuture(this));
    }

    private CompletableFuture<ConsumerOffset> limitPeriodicCommits(Position position) {
        return broker.lostOffsets
                .predatesRestore(topic, queue, position.offset())
                .thenApplyAsync(
                        predates -> {
                            if (predates) {
                                maxPeriodicCommit = Math.max(0, position.offset());
                            }
                            return this;
                        },
                        broker.scheduler);
    }

    CompletableFuture<Position> position() {
        return consumer.flushOffsets()
                .thenCompose(
                        _ ->
                                consumer.session
                                        .namespace()
                                        .groupOffsets()
                                        .fetch(key.name(), partition()))
                .exceptionallyCompose(
                        _ ->
                                CompletableFuture.failedFuture(
                                        BrokerException.unavailable(
                                                ConsumerGroupAdmin.UNAVAILABLE)));
    }

    ConsumedRanges trackCatchUp(Position position) {
        if (!position.byReader().isEmpty()) {
            consumer.subscriptionTo(name).ifPresent(own -> retainFilters(Map.of(reader, own)));
        }
        ConsumedRanges ahead = rangesAhead(position);
        progress.setCatchingUp(reader, !ahead.isEmpty());
        return ahead;
    }

    private ConsumedRanges rangesAhead(Position position) {
        return new ConsumedRanges(
                position, reader, (other, stored) -> broker.filters.decode(key, other, stored));
    }

    private void retainFilters(Map<Integer, GroupMember.Subscription> byReader) {
        byReader.forEach((reader, each) -> broker.filters.retain(key, reader, each));
    }

    private @Nullable String storedFilter() {
        return consumer.subscriptionTo(name)
                .map(own -> broker.filters.encode(key, reader, own))
                .orElse(null);
    }

    CompletableFuture<Position> retainedPosition() {
        return position().thenComposeAsync(this::retainPosition, broker.scheduler);
    }

    /// Stores the position of a filter that is new in a shared topic. Its members may leave before
    /// any commit, and the other filters would then move the group past their messages.
    private CompletableFuture<Position> retainPosition(Position position) {
        if (!(consumer.member instanceof GroupMember member)
                || reader == GroupOffsetStore.NO_READER
                || position.byReader().containsKey(reader)) {
            return completedFuture(position);
        }
        CompletableFuture<Boolean> isStartKnown =
                position.offset() == GroupOffsetStore.NONE
                        ? new GroupStart(broker, key, view).determine(member, topic, queue)
                        : completedFuture(true);
        return isStartKnown
                .thenComposeAsync(
                        isKnown ->
                                isKnown && consumer.needsOwnPosition(name)
                                        ? addPositions()
                                        : completedFuture(""),
                        broker.scheduler)
                .thenApply(error -> unlessFailed(error, position));
    }

    /// A commit with active readers moves no position back, so offset 0 only adds the missing ones.
    private CompletableFuture<String> addPositions() {
        retainFilters(view.subscriptionsTo(name));
        Commit unchanged =
                new Commit(
                        partition(),
                        0,
                        reader,
                        consumer.activeReaders(name),
                        view.coveredReaders(name));
        return broker.offsets.commit(key, unchanged, storedFilter());
    }

    /// Completes when the offset is durable. Unless it is periodic, a commit from outside the group also rewinds the filters that are beyond it.
    ///
    /// @param isPeriodic whether a consumer commits on its timer, as opposed to an application or a tool that waits for the response
    public CompletableFuture<Void> commit(long offset, boolean isPeriodic) {
        if (consumer.memberAt(topic, queue, offset, isPeriodic) instanceof ConsumerOffset member) {
            return member.commit(offset, isPeriodic);
        }
        if (progress.isStale(offset) || (isPeriodic && offset > maxPeriodicCommit)) {
            return CompletableFuture.allOf();
        }
        if (progress.maySkipMessages(reader, offset)) {
            throw BrokerException.unavailable(
                    "Offset %d may skip messages that wait for this filter; query the offset of group '%s' first"
                            .formatted(offset, key.name()));
        }
        Commit commit = commitOf(offset);
        if (commit == null) {
            throw BrokerException.unavailable(
                    "Only members may commit while the members of group '%s' subscribe differently"
                            .formatted(key.name()));
        }
        return isPeriodic || consumer.member != null
                ? write(commit)
                : position().thenCompose(position -> write(resetWithoutSkipping(position, offset)));
    }

    /// The sender may be a member that has reconnected or uses the VIP port, and commits only for its own filter. Nothing on the wire tells it from a tool.
    private Commit resetWithoutSkipping(Position position, long offset) {
        if (position.isAnyReaderBelow(offset) && offset > position.offset()) {
            throw BrokerException.unavailable(
                    "Offset %d would skip messages that wait for a filter of group '%s'. Commit after the next heartbeat, or use mqadmin resetOffsetByTime"
                            .formatted(offset, key.name()));
        }
        return rewind(partition(), position, offset);
    }

    /// Returns a commit that moves the group and the filters beyond `offset` to it. Other filters keep their positions.
    public static Commit rewind(long partition, Position position, long offset) {
        if (!position.isAnyReaderBelow(offset)) {
            return Commit.of(partition, offset);
        }
        // A rewind of the fastest reader applies to all that are beyond the offset.
        int fastest =
                position.byReader().entrySet().stream()
                        .filter(each -> each.getValue() > offset)
                        .max(Map.Entry.comparingByValue())
                        .map(Map.Entry::getKey)
                        .orElse(OUTSIDER);
        return new Commit(partition, offset, fastest, List.of(), List.of());
    }

    private CompletableFuture<Void> write(Commit commit) {
        return broker.offsets
                .commit(key, commit, storedFilter())
                .thenAccept(
                        error -> {
                            if (!error.isEmpty()) {
                                throw new BrokerException(BrokerException.Reason.UNKNOWN, error);
                            }
                        });
    }

    /// Commits within a second, without a result.
    public void commitLater(long offset) {
        if (consumer.memberAt(topic, queue, offset, true) instanceof ConsumerOffset member) {
            member.commitLater(offset);
        } else if (!progress.isStale(offset)
                && offset <= maxPeriodicCommit
                && !progress.maySkipMessages(reader, offset)
                && commitOf(offset) instanceof Commit commit) {
            broker.offsets.add(key, commit, storedFilter());
        }
    }

    /// Returns `null` if the commit could skip the messages of another reader.
    private @Nullable Commit commitOf(long offset) {
        if (offset < 0) {
            throw BrokerException.invalid("The offset must not be negative, but is " + offset);
        }
        List<Integer> active = consumer.activeReaders(name);
        retainFilters(view.subscriptionsTo(name));
        if (progress.onCommit(offset) && consumer.isPullConsumer() && active.contains(reader)) {
            // The application has moved back, so this member does not just follow another one.
            active = List.of();
        }
        return active.isEmpty() || active.contains(reader)
                ? new Commit(
                        partition(),
                        offset,
                        reader == GroupOffsetStore.NO_READER ? OUTSIDER : reader,
                        active,
                        view.coveredReaders(name))
                : null;
    }
}
