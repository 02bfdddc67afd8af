package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.ReadThrottle;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.GroupSetting;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// One pull of a [QueueConsumer]: reads a queue, and keeps the messages that are the member's share.
public final class ConsumerPull {
    /// How soon an idle orderly member notices that its lock is due to another cohort.
    private static final long HANDOVER_POLL_MS = 5_000;

    private final ConsumerOffset offset;
    private final PullRequest request;
    private final boolean holdsLock;
    private final QueueConsumer consumer;
    private final QueueProgress progress;
    private final Broker broker;
    private final String topic;

    /// @param offset of the request's queue, after [ConsumerOffset#checkStart]
    /// @param holdsLock whether the client consumes in order
    public ConsumerPull(ConsumerOffset offset, PullRequest request, boolean holdsLock) {
        this.offset = offset;
        this.request = request;
        this.holdsLock = holdsLock;
        consumer = offset.consumer;
        progress = offset.progress;
        broker = consumer.broker;
        topic = QueueConsumer.nameOf(request.topic());
    }

    /// @param cancellation receives what ends the wait for a message
    public CompletableFuture<PullResult> run(
            ReadThrottle throttle, Consumer<CompletableFuture<?>> cancellation) {
        checkEnabled();
        if (consumer.formerProgress(request.topic(), request.queue()) instanceof QueueProgress kept
                && !kept.isNextPull(request.offset())) {
            consumer.forgetFormerProgress(request.topic(), request.queue());
        }
        OptionalLong sentBack =
                progress.onPull(offset.reader(), request.offset(), consumer.isPullConsumer());
        if (sentBack.isPresent()) {
            return emptyResult(PullResult.Status.OUT_OF_RANGE, sentBack.getAsLong());
        }
        GroupMember member = consumer.member;
        if (holdsLock && member != null) {
            if (progress.hasReleasedLock()) {
                return emptyResult(PullResult.Status.OUT_OF_RANGE, request.offset());
            }
            if (progress.mayHandOver() && !consumer.ownsLock(request.topic(), request.queue())) {
                return handOver(member);
            }
        }
        boolean mayHandOver = holdsLock && consumer.view.isShared(topic);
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
                                            : broker.clients()
                                                    .view(consumer.key)
                                                    .thenCompose(
                                                            current ->
                                                                    shareOf(
                                                                            current, member,
                                                                            found));
                                });
        cancellation.accept(read);
        return read.thenApply(this::unlessFilterChanged)
                .thenCompose(
                        result -> {
                            progress.onPulled(request.offset(), result);
                            consumer.session.onDelivered(
                                    consumer.key.name(), topic, result.messages());
                            // The client repeats such a pull at once.
                            boolean waitsForOthers =
                                    result.status() == PullResult.Status.NO_MATCH
                                            && result.nextOffset() == request.offset();
                            return waitsForOthers
                                    ? CompletableFuture.supplyAsync(
                                            () -> result, broker.scheduler::defer)
                                    : completedFuture(result);
                        });
    }

    /// The offsets that a waiting pull has passed may have messages for the member's new filter.
    private PullResult unlessFilterChanged(PullResult read) {
        return read.status() != PullResult.Status.OUT_OF_RANGE && consumer.hasChangedFilter(topic)
                ? read.narrow(List.of(), request.offset())
                : read;
    }

    /// Withholds new messages until the member has consumed those that it has, and then releases its
    /// lock. A client drops a queue whose offset is out of range, and keeps it if a lock merely fails.
    private CompletableFuture<PullResult> handOver(GroupMember self) {
        if (!progress.tryReleaseLock()) {
            return emptyResult(PullResult.Status.NO_MATCH, request.offset());
        }
        return consumer.unlock(self.clientId(), List.of(offset.partition()))
                .thenCompose(_ -> emptyResult(PullResult.Status.OUT_OF_RANGE, request.offset()));
    }

    /// Deferred, because the client may repeat the pull at once.
    private CompletableFuture<PullResult> emptyResult(PullResult.Status status, long nextOffset) {
        return consumer.session
                .range(request.topic(), request.queue())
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
        consumer.session.checkEnabled(consumer.key.name(), GroupSetting.ROCKETMQ_CONSUME);
        if (consumer.member != null && consumer.member.isBroadcast()) {
            consumer.session.checkEnabled(consumer.key.name(), GroupSetting.ROCKETMQ_BROADCAST);
        } else {
            broker.offsets.checkCanCommit(consumer.key);
        }
    }

    private CompletableFuture<PullResult> shareOf(
            GroupView current, GroupMember self, PullResult read) {
        int reader = offset.reader();
        boolean isShared =
                current.isShared(topic)
                        || (!current.isMixed() && broker.clients().wasMixed(consumer.key));
        if (reader == GroupOffsetStore.NO_READER || !(isShared || progress.needsPosition(reader))) {
            return completedFuture(read);
        }
        return offset.position()
                .thenApplyAsync(
                        position -> {
                            ConsumedRanges ahead = offset.trackCatchUp(position);
                            long replayEnd = progress.replayEnd(position.of(reader));
                            if (request.offset() < replayEnd && (isShared || !ahead.isEmpty())) {
                                PullResult replay = read.before(replayEnd);
                                return progress.isResuming()
                                        ? current.ownedBy(self, replay)
                                        : replay;
                            }
                            PullResult unconsumed = ahead.removeFrom(read);
                            return isShared
                                    ? current.shareOf(self, holdsLock, unconsumed, position)
                                    : unconsumed;
                        },
                        broker.scheduler);
    }
}
