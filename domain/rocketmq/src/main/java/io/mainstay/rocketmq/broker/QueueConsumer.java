package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.ClientChannel;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.ReadThrottle;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.GroupOffsetStore.Commit;
import io.mainstay.topics.api.GroupOffsetStore.Position;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A client that was admitted to a consumer group, and that chooses its queues and tracks its offsets itself. Valid for one request. Topics must come from [BrokerSession#topic] with the permission to read.
public final class QueueConsumer {

    /// The reader of a client without a subscription, whose commits never advance the members' positions. Their readers are odd.
    private static final int OUTSIDER = 2;

    /// How soon an idle orderly member notices that its lock is due to another cohort.
    private static final long HANDOVER_POLL_MS = 5_000;

    private final Broker broker;
    private final BrokerSession session;
    private final GroupKey key;
    private final GroupView view;
    private final ClientChannel channel;

    /// `null` until the client's first heartbeat on this connection.
    private final @Nullable GroupMember member;

    /// `null` unless the client has just unregistered. `member` is then set only by [#formerMemberAt].
    private final FormerMembers.@Nullable Entry former;

    QueueConsumer(
            Broker broker,
            BrokerSession session,
            GroupKey key,
            GroupView view,
            ClientChannel channel,
            @Nullable GroupMember member,
            FormerMembers.@Nullable Entry former) {
        this.broker = broker;
        this.session = session;
        this.key = key;
        this.view = view;
        this.channel = channel;
        this.member = member;
        this.former = former;
    }

    /// Returns the client as it was before it unregistered, if a commit can be one of its last.
    private @Nullable QueueConsumer formerMemberAt(TopicView topic, int queue, long offset) {
        if (member != null
                || former == null
                || !(formerProgress(topic, queue) instanceof QueueProgress kept
                        && kept.hasReached(offset))) {
            return null;
        }
        GroupView earlier = view.with(key.name(), former.member());
        return new QueueConsumer(broker, session, key, earlier, channel, former.member(), former);
    }

    private @Nullable QueueProgress formerProgress(TopicView topic, int queue) {
        MessageReader.checkQueue(topic, queue);
        return former == null ? null : former.progress().get(topic.partitionId(queue));
    }

    /// Another consumer on this connection starts in the queue, and may have another filter.
    private void forgetFormerProgress(TopicView topic, int queue) {
        if (former != null) {
            former.progress().remove(topic.partitionId(queue));
        }
    }

    /// Returns the client ids among which this client divides the queues.
    public List<String> peers() {
        return view.peersOf(member);
    }

    /// @param holdsLock whether the client consumes in order
    /// @param cancellation receives what ends the wait for a message
    public CompletableFuture<PullResult> pull(
            PullRequest request,
            boolean holdsLock,
            ReadThrottle throttle,
            Consumer<CompletableFuture<?>> cancellation) {
        checkEnabled();
        if (formerProgress(request.topic(), request.queue()) instanceof QueueProgress kept
                && !kept.isNextPull(request.offset())) {
            forgetFormerProgress(request.topic(), request.queue());
        }
        QueueProgress progress = progress(request.topic(), request.queue());
        if (hasUncertainOffset(request.topic(), progress)) {
            return verifyOffset(request, progress);
        }
        progress.onPull(request.offset(), isPullConsumer());
        if (holdsLock && member != null) {
            if (progress.hasReleasedLock()) {
                return emptyResult(request, PullResult.Status.OUT_OF_RANGE);
            }
            if (progress.mayHandOver() && !ownsLock(request.topic(), request.queue())) {
                return handOver(member, request, progress);
            }
        }
        boolean mayHandOver = holdsLock && view.isShared(nameOf(request.topic()));
        CompletableFuture<PullResult> read =
                broker.reader()
                        .read(
                                mayHandOver
                                        ? request.withWait(
                                                Math.min(request.waitMs(), HANDOVER_POLL_MS))
                                        : request,
                                throttle,
                                found -> {
                                    // Settings and members may have changed during the wait.
                                    checkEnabled();
                                    return member == null
                                            ? completedFuture(found)
                                            : shareOf(member, holdsLock, request, found);
                                });
        cancellation.accept(read);
        return read.thenCompose(
                result -> {
                    progress.onPulled(request.offset(), result);
                    session.onDelivered(key.name(), nameOf(request.topic()), result.messages());
                    // The client repeats such a pull at once.
                    boolean waitsForOthers =
                            result.status() == PullResult.Status.NO_MATCH
                                    && result.nextOffset() == request.offset();
                    return waitsForOthers
                            ? CompletableFuture.supplyAsync(() -> result, broker.scheduler::defer)
                            : completedFuture(result);
                });
    }

    /// After a reconnect, a client may query an offset before its first heartbeat.
    private boolean hasUncertainOffset(TopicView topic, QueueProgress progress) {
        return channel.hasUncertainOffsets()
                && progress.hasUnknownStart()
                && subscriptionTo(topic).isPresent();
    }

    /// Sends the member back to its filter's position if it has started beyond it.
    private CompletableFuture<PullResult> verifyOffset(
            PullRequest request, QueueProgress progress) {
        int reader = view.readerOf(member, nameOf(request.topic()));
        return position(request.topic(), request.queue())
                .thenCompose(
                        position -> {
                            long own = position.byReader().getOrDefault(reader, Long.MAX_VALUE);
                            if (own < request.offset()) {
                                progress.onSentBack(request.offset());
                                return emptyResult(request, PullResult.Status.OUT_OF_RANGE, own);
                            }
                            progress.onPull(request.offset(), isPullConsumer());
                            return emptyResult(request, PullResult.Status.NO_MATCH);
                        });
    }

    private boolean ignoresCommit(TopicView topic, int queue, long offset) {
        QueueProgress progress = progress(topic, queue);
        return progress.isStale(offset) || hasUncertainOffset(topic, progress);
    }

    private QueueProgress progress(TopicView topic, int queue) {
        MessageReader.checkQueue(topic, queue);
        return member != null && formerProgress(topic, queue) instanceof QueueProgress kept
                ? kept
                : broker.clients().progress(key, channel, topic.partitionId(queue));
    }

    private boolean isPullConsumer() {
        return member != null && member.kind() == GroupMember.Kind.PULL;
    }

    private boolean ownsLock(TopicView topic, int queue) {
        return member == null
                || !broker.supports(FormatLevel.V0_4)
                || view.ownsLock(member, nameOf(topic), queue, broker.clock.wallMs());
    }

    /// Withholds new messages until the member has consumed those that it has, and then releases its
    /// lock. A client drops a queue whose offset is out of range, and keeps it if a lock merely fails.
    private CompletableFuture<PullResult> handOver(
            GroupMember self, PullRequest request, QueueProgress progress) {
        if (!progress.tryReleaseLock()) {
            return emptyResult(request, PullResult.Status.NO_MATCH);
        }
        return unlock(self.clientId(), List.of(request.topic().partitionId(request.queue())))
                .thenCompose(_ -> emptyResult(request, PullResult.Status.OUT_OF_RANGE));
    }

    /// Leaves the client at its offset. Deferred, because the client may repeat the pull at once.
    private CompletableFuture<PullResult> emptyResult(
            PullRequest request, PullResult.Status status) {
        return emptyResult(request, status, request.offset());
    }

    private CompletableFuture<PullResult> emptyResult(
            PullRequest request, PullResult.Status status, long nextOffset) {
        return session.range(request.topic(), request.queue())
                .thenApplyAsync(
                        range ->
                                new PullResult(
                                        status,
                                        List.of(),
                                        nextOffset,
                                        range.start(),
                                        range.stableEnd()),
                        broker.scheduler::defer);
    }

    private void checkEnabled() {
        session.checkEnabled(key.name(), GroupSetting.ROCKETMQ_CONSUME);
        if (member != null && member.isBroadcast()) {
            session.checkEnabled(key.name(), GroupSetting.ROCKETMQ_BROADCAST);
        }
    }

    private CompletableFuture<PullResult> shareOf(
            GroupMember self, boolean holdsLock, PullRequest request, PullResult read) {
        return broker.clients()
                .view(key)
                .thenCompose(current -> shareOf(current, self, holdsLock, request, read));
    }

    private CompletableFuture<PullResult> shareOf(
            GroupView current,
            GroupMember self,
            boolean holdsLock,
            PullRequest request,
            PullResult read) {
        String topic = nameOf(request.topic());
        QueueProgress progress = progress(request.topic(), request.queue());
        int reader = current.readerOf(self, topic);
        boolean isShared =
                current.isShared(topic) || (!current.isMixed() && broker.clients().wasMixed(key));
        if (reader == GroupOffsetStore.NO_READER || !(isShared || progress.needsPosition(reader))) {
            return completedFuture(read);
        }
        return position(request.topic(), request.queue())
                .thenApplyAsync(
                        position -> {
                            ConsumedRanges ahead =
                                    trackCatchUp(request.topic(), position, progress, reader);
                            long replayEnd = progress.replayEnd(position.of(reader));
                            if (request.offset() < replayEnd && (isShared || !ahead.isEmpty())) {
                                PullResult replay = read.before(replayEnd);
                                return progress.isResuming()
                                        ? current.ownedBy(
                                                self, broker.supports(FormatLevel.V0_4), replay)
                                        : replay;
                            }
                            PullResult unconsumed = ahead.removeFrom(read);
                            return isShared
                                    ? current.shareOf(
                                            self,
                                            holdsLock,
                                            broker.supports(FormatLevel.V0_4),
                                            unconsumed,
                                            position)
                                    : unconsumed;
                        },
                        broker.scheduler);
    }

    private ConsumedRanges trackCatchUp(
            TopicView topic, Position position, QueueProgress progress, int reader) {
        if (!position.byReader().isEmpty()) {
            subscriptionTo(topic).ifPresent(own -> retainFilters(Map.of(reader, own)));
        }
        ConsumedRanges ahead =
                new ConsumedRanges(
                        position,
                        reader,
                        (other, stored) -> broker.filters.decode(key, other, stored));
        progress.setCatchingUp(reader, !ahead.isEmpty());
        return ahead;
    }

    private void retainFilters(Map<Integer, GroupMember.Subscription> byReader) {
        if (broker.supports(FormatLevel.V0_4)) {
            byReader.forEach((reader, each) -> broker.filters.retain(key, reader, each));
        }
    }

    private Optional<GroupMember.Subscription> subscriptionTo(TopicView topic) {
        String name = nameOf(topic);
        return member == null || member.isBroadcast()
                ? Optional.empty()
                : member.subscriptions().stream()
                        .filter(each -> each.topic().equals(name))
                        .findFirst();
    }

    private @Nullable String storedFilter(TopicView topic) {
        int reader = view.readerOf(member, nameOf(topic));
        return broker.supports(FormatLevel.V0_4)
                ? subscriptionTo(topic)
                        .map(own -> broker.filters.encode(key, reader, own))
                        .orElse(null)
                : null;
    }

    private static String nameOf(TopicView topic) {
        return RocketMqNames.clientTopic(topic.name());
    }

    private CompletableFuture<Position> position(TopicView topic, int queue) {
        MessageReader.checkQueue(topic, queue);
        return flushOffsets()
                .thenCompose(
                        _ ->
                                session.namespace()
                                        .groupOffsets()
                                        .fetch(key.name(), topic.partitionId(queue)))
                .exceptionallyCompose(
                        _ ->
                                CompletableFuture.failedFuture(
                                        BrokerException.unavailable(
                                                ConsumerGroupAdmin.UNAVAILABLE)));
    }

    /// Returns the committed offset, or [GroupOffsetStore#NONE].
    public CompletableFuture<Long> committed(TopicView topic, int queue) {
        int reader = view.readerOf(member, nameOf(topic));
        GroupMember.Subscription own = subscriptionTo(topic).orElse(null);
        QueueProgress progress = progress(topic, queue);
        forgetFormerProgress(topic, queue);
        return retainedPosition(topic, queue)
                .thenApplyAsync(
                        position -> {
                            if (member == null && !position.byReader().isEmpty()) {
                                channel.onUncertainOffset();
                            }
                            // On the VIP port, a member's requests come without a heartbeat.
                            long offset =
                                    own == null
                                            ? view.slowestOffset(nameOf(topic), position)
                                            : trackCatchUp(topic, position, progress, reader)
                                                    .firstOffsetFor(own.parse());
                            progress.onQuery(offset);
                            return offset;
                        },
                        broker.scheduler);
    }

    private CompletableFuture<Position> retainedPosition(TopicView topic, int queue) {
        return position(topic, queue)
                .thenComposeAsync(
                        position -> retainPosition(topic, queue, position), broker.scheduler);
    }

    /// Stores the position of a filter that is new in a shared topic. Its members may leave before
    /// any commit, and the other filters would then move the group past their messages.
    private CompletableFuture<Position> retainPosition(
            TopicView topic, int queue, Position position) {
        if (member == null
                || subscriptionTo(topic).isEmpty()
                || position.byReader().containsKey(view.readerOf(member, nameOf(topic)))) {
            return completedFuture(position);
        }
        CompletableFuture<Boolean> isStartKnown =
                position.offset() == GroupOffsetStore.NONE
                        ? new GroupStart(broker, key, view).determine(member, topic, queue)
                        : completedFuture(true);
        return isStartKnown
                .thenComposeAsync(
                        isKnown ->
                                isKnown && needsOwnPosition(nameOf(topic))
                                        ? addPositions(topic, queue)
                                        : completedFuture(""),
                        broker.scheduler)
                .thenApply(
                        error -> {
                            if (!error.isEmpty()) {
                                throw BrokerException.unavailable(error);
                            }
                            return position;
                        });
    }

    private boolean needsOwnPosition(String topic) {
        int reader = view.readerOf(member, topic);
        return activeReaders(topic).contains(reader)
                && !view.coveredReaders(topic).contains(reader);
    }

    /// A commit with active readers moves no position back, so offset 0 only adds the missing ones.
    private CompletableFuture<String> addPositions(TopicView topic, int queue) {
        String name = nameOf(topic);
        retainFilters(view.subscriptionsTo(name));
        Commit unchanged =
                new Commit(
                        topic.partitionId(queue),
                        0,
                        view.readerOf(member, name),
                        activeReaders(name),
                        view.coveredReaders(name));
        return broker.offsets.commit(key, unchanged, storedFilter(topic));
    }

    /// Completes when the offset is durable.
    ///
    /// @param isExplicit false if it may be a periodic commit. An explicit one from outside the group is a reset, which moves the position of every filter
    public CompletableFuture<Void> commit(
            TopicView topic, int queue, long offset, boolean isExplicit) {
        if (!isExplicit && formerMemberAt(topic, queue, offset) instanceof QueueConsumer earlier) {
            return earlier.commit(topic, queue, offset, false);
        }
        if (ignoresCommit(topic, queue, offset)) {
            return CompletableFuture.allOf();
        }
        Commit commit = commitOf(topic, queue, offset);
        if (commit == null) {
            throw BrokerException.unavailable(
                    "Only members may commit while the members of group '%s' subscribe differently"
                            .formatted(key.name()));
        }
        return broker.offsets
                .commit(
                        key,
                        isExplicit && commit.reader() == OUTSIDER
                                ? Commit.of(commit.partition(), offset)
                                : commit,
                        storedFilter(topic))
                .thenAccept(
                        error -> {
                            if (!error.isEmpty()) {
                                throw new BrokerException(BrokerException.Reason.UNKNOWN, error);
                            }
                        });
    }

    /// Commits within a second, without a result.
    public void commitLater(TopicView topic, int queue, long offset) {
        if (formerMemberAt(topic, queue, offset) instanceof QueueConsumer earlier) {
            earlier.commitLater(topic, queue, offset);
        } else if (!ignoresCommit(topic, queue, offset)
                && commitOf(topic, queue, offset) instanceof Commit commit) {
            broker.offsets.add(key, commit, storedFilter(topic));
        }
    }

    /// Returns `null` if the commit could skip the messages of another reader.
    private @Nullable Commit commitOf(TopicView topic, int queue, long offset) {
        if (offset < 0) {
            throw BrokerException.invalid("The offset must not be negative, but is " + offset);
        }
        int reader = view.readerOf(member, nameOf(topic));
        List<Integer> active = activeReaders(nameOf(topic));
        retainFilters(view.subscriptionsTo(nameOf(topic)));
        if (progress(topic, queue).onCommit(offset)
                && isPullConsumer()
                && active.contains(reader)) {
            // The application has moved back, so this member does not just follow another one.
            active = List.of();
        }
        return active.isEmpty() || active.contains(reader)
                ? new Commit(
                        topic.partitionId(queue),
                        offset,
                        reader == GroupOffsetStore.NO_READER ? OUTSIDER : reader,
                        active,
                        view.coveredReaders(nameOf(topic)))
                : null;
    }

    /// Returns the readers that a commit keeps a position for; none if all members subscribe alike.
    private List<Integer> activeReaders(String topic) {
        int reader = view.readerOf(member, topic);
        Set<Integer> active = new LinkedHashSet<>(view.activeReaders(topic));
        if (reader == GroupOffsetStore.NO_READER) {
            return List.copyOf(active);
        }
        if (!view.isMixed() && broker.clients().recentMixedView(key) instanceof GroupView mixed) {
            // The member may still lag behind the last commit of a cohort that has just left.
            // That cohort also needs a position, in case nobody has committed while it was here.
            active.addAll(mixed.activeReaders(topic));
            mixed.coveredReaders(topic).forEach(active::remove);
            active.add(reader);
        }
        if (former != null) {
            active.addAll(former.readers().getOrDefault(topic, List.of()));
        }
        return List.copyOf(active);
    }

    /// Removes the member from its group, after the group's earlier commits at this node.
    public CompletableFuture<?> unregister() {
        if (member == null) {
            return flushOffsets();
        }
        Map<String, List<Integer>> readers = new HashMap<>();
        for (var each : broker.clients().progressOf(key, channel).entrySet()) {
            if (topicOf(each.getKey()) instanceof TopicView topic
                    && !readers.computeIfAbsent(nameOf(topic), this::remainingReaders).isEmpty()) {
                // A client commits nothing until its first pull has returned.
                int queue = TopicView.indexOf(each.getKey());
                each.getValue()
                        .uncommittedStart()
                        .ifPresent(offset -> commitLater(topic, queue, offset));
            }
        }
        return retainPositions(member)
                .handle((_, _) -> flushOffsets())
                .thenCompose(flushed -> flushed)
                .thenRun(() -> broker.clients().unregister(key, channel, readers));
    }

    /// Covers the queues that the member has not been assigned yet.
    private CompletableFuture<?> retainPositions(GroupMember self) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (GroupMember.Subscription each : self.subscriptions()) {
            if (needsOwnPosition(each.topic())
                    && topics().topic(RocketMqNames.storedTopic(each.topic()))
                            instanceof TopicView topic) {
                for (int queue = 0; queue < topic.partitions(); queue++) {
                    all.add(retainedPosition(topic, queue));
                }
            }
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
    }

    /// Returns the active readers that still need a position once all members have left.
    private List<Integer> remainingReaders(String topic) {
        int reader = view.readerOf(member, topic);
        List<Integer> covered = view.coveredReaders(topic);
        return activeReaders(topic).stream()
                .filter(each -> each == reader || !covered.contains(each))
                .toList();
    }

    private @Nullable TopicView topicOf(long partition) {
        return topics().topicOf(partition);
    }

    private TopicsView topics() {
        return session.namespace().store().topics();
    }

    /// Completes when the group's earlier commits at this node have ended.
    private CompletableFuture<?> flushOffsets() {
        return broker.offsets.flush(key);
    }

    /// Returns the partitions that the client now has to itself.
    public CompletableFuture<Set<Long>> lock(String clientId, Collection<Long> partitions) {
        List<Long> allowed = partitions.stream().filter(this::mayLock).toList();
        return broker.locks
                .lock(key, clientId, allowed)
                .thenApply(
                        locked -> {
                            locked.forEach(
                                    id -> broker.clients().progress(key, channel, id).onLocked());
                            return locked;
                        });
    }

    /// A member that has handed over a queue lets the others lock it first.
    private boolean mayLock(long partition) {
        return broker.clients().progress(key, channel, partition).mayLock()
                || (topicOf(partition) instanceof TopicView topic
                        && ownsLock(topic, TopicView.indexOf(partition)));
    }

    /// Releases locks after the group's earlier commits, so that the next holder continues where this one stopped.
    public CompletableFuture<Void> unlock(String clientId, Collection<Long> partitions) {
        // The members that are waiting for these queues would otherwise retry only after 20 s.
        return broker.locks
                .unlock(key, clientId, partitions, flushOffsets())
                .thenRun(() -> broker.clients().onChanged(key, true));
    }
}
