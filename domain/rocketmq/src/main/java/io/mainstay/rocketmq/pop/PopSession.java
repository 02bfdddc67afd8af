package io.mainstay.rocketmq.pop;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.GroupConfig;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.rocketmq.pop.state.PopCommand.Settlement;
import io.mainstay.rocketmq.pop.state.PopMachine;
import io.mainstay.rocketmq.pop.state.PopReply.Status;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/// The operations of one authorized request on a group and a topic. Their futures fail with a [BrokerException], and repeating an operation loses nothing.
public final class PopSession {
    public static final int MAX_BATCH = PopMachine.MAX_BATCH;
    public static final long MAX_INVISIBLE_MS = Duration.ofHours(12).toMillis();

    private final PopConsumers consumers;
    private final PopGroup group;
    private final TopicView topic;

    PopSession(PopConsumers consumers, PopGroup group, TopicView topic) {
        this.consumers = consumers;
        this.group = group;
        this.topic = topic;
    }

    /// Waits for messages, and makes them invisible. Cancelling the result ends the wait.
    ///
    /// @param executor runs one task at a time, never inline; it may also serve later requests
    public CompletableFuture<List<PoppedMessage>> receive(
            ReceiveRequest request, Executor executor) {
        if (!group.config().consumeEnabled()) {
            return CompletableFuture.failedFuture(
                    BrokerException.denied(
                            "Group '%s' has %s=false"
                                    .formatted(group.name(), GroupSetting.ROCKETMQ_CONSUME.key())));
        }
        var waiter =
                new SubscriptionPoller.Waiter(
                        request,
                        consumers.store.nowMs() + request.waitMs(),
                        new CompletableFuture<>());
        if (request.push() instanceof ReceiveRequest.Push push && !push.attemptId().isEmpty()) {
            consumers.leases.onAttempt(topic, group.name(), push.attemptId(), waiter.result());
        }
        consumers.enqueue(group, topic, waiter, executor);
        return waiter.result();
    }

    /// Makes a message visible that could not be sent to its consumer.
    public void release(ReceiptHandle handle) {
        var _ = settle(handle, Settlement.RELEASE, 0);
    }

    /// @return false if the message was delivered again, and is still unacked
    public CompletableFuture<Boolean> ack(ReceiptHandle handle) {
        return settle(handle, Settlement.ACK, 0).thenApply(status -> status != Status.CONFLICT);
    }

    /// Makes a message visible after the given time. A push consumer reports a failure with this; its message then waits in the retry topic, so that the group's offset can advance.
    ///
    /// @return false if the handle is no longer valid
    public CompletableFuture<Boolean> changeInvisibility(ReceiptHandle handle, long invisibleMs) {
        GroupConfig config = group.config();
        if (!handle.isPush() || config.isOrdered()) {
            return hide(handle, invisibleMs);
        }
        CompletableFuture<Boolean> moved =
                move(
                        handle,
                        handle.attempt() > config.maxRetries()
                                ? group::deadLetter
                                : stored -> group.retry(stored, invisibleMs));
        return moved.exceptionallyCompose(_ -> hide(handle, invisibleMs));
    }

    private CompletableFuture<Boolean> hide(ReceiptHandle handle, long invisibleMs) {
        return settle(handle, Settlement.HIDE, Math.min(invisibleMs, MAX_INVISIBLE_MS))
                .thenApply(status -> status == Status.DONE);
    }

    /// @return false if the handle is no longer valid
    public CompletableFuture<Boolean> deadLetter(ReceiptHandle handle) {
        return move(handle, group::deadLetter);
    }

    private CompletableFuture<Boolean> move(
            ReceiptHandle handle, Function<StoredMessage, CompletableFuture<?>> write) {
        GroupQueue queue = queueOf(handle);
        if (queue == null) {
            return completedFuture(false);
        }
        return hide(handle, LeaseRenewer.LEASE_MS)
                .thenCompose(
                        isCurrent ->
                                isCurrent
                                        ? readAndMove(queue, handle, write).thenApply(_ -> true)
                                        : completedFuture(false));
    }

    /// A message that cannot be read stays unacked. The next take skips it if it is deleted.
    private CompletableFuture<Status> readAndMove(
            GroupQueue queue,
            ReceiptHandle handle,
            Function<StoredMessage, CompletableFuture<?>> write) {
        return group.read(
                        new PullRequest(
                                queue.topic(),
                                queue.index(),
                                handle.offset(),
                                1,
                                1,
                                MessageFilter.ALL,
                                1_000))
                .thenCompose(
                        read ->
                                read.messages().isEmpty()
                                                || read.messages().getFirst().offset()
                                                        != handle.offset()
                                        ? completedFuture(Status.GONE)
                                        : consumers.move(
                                                queue, handle, read.messages().getFirst(), write));
    }

    private CompletableFuture<Status> settle(
            ReceiptHandle handle, Settlement settlement, long invisibleMs) {
        GroupQueue queue = queueOf(handle);
        return queue == null
                ? completedFuture(Status.CONFLICT)
                : consumers.settle(
                        queue, handle.receipt(), settlement, invisibleMs, List.of(handle.offset()));
    }

    /// Returns `null` for a partition outside the authorized topic and the group's retry topic.
    private @Nullable GroupQueue queueOf(ReceiptHandle handle) {
        int number = TopicView.numberOf(handle.partition());
        int index = TopicView.indexOf(handle.partition());
        TopicView owner = number == topic.number() ? topic : group.retryTopic();
        return owner != null && owner.number() == number && owner.hasPartition(index)
                ? new GroupQueue(owner, index, group.name())
                : null;
    }
}
