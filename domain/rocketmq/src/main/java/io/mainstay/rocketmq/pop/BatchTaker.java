package io.mainstay.rocketmq.pop;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.rocketmq.api.GroupConfig;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.rocketmq.pop.state.CursorView;
import io.mainstay.rocketmq.pop.state.PopCommand;
import io.mainstay.rocketmq.pop.state.PopCommand.Parked;
import io.mainstay.rocketmq.pop.state.PopCommand.Settlement;
import io.mainstay.rocketmq.pop.state.PopMachine;
import io.mainstay.rocketmq.pop.state.PopReply;
import io.mainstay.topics.api.TopicView;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// One attempt to take messages at one version of a cursor: its visible messages if it has any, or else new ones. Confined to the subscription's executor.
final class BatchTaker {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_SCANNED = 128;
    private static final int MAX_ATTEMPT = 999_999_999;

    enum Outcome {
        MORE,
        /// The queue may have no more messages.
        DRAINED,
        /// Visible messages could not be taken, as when this node's clock or replica differs from the leader's.
        STALLED
    }

    private final SubscriptionPoller subscription;
    private final PopConsumers consumers;
    private final PopGroup group;
    private final GroupConfig config;
    private final GroupQueue queue;
    private final CursorView cursor;
    private final boolean isRetryQueue;

    /// The delivery counts of the visible messages, by offset.
    private final TreeMap<Long, Integer> visible = new TreeMap<>();

    private final List<StoredMessage> delivered = new ArrayList<>();
    private final List<Parked> parked = new ArrayList<>();

    BatchTaker(SubscriptionPoller subscription, GroupQueue queue, CursorView cursor) {
        this.subscription = subscription;
        this.consumers = subscription.consumers;
        this.group = subscription.group();
        this.config = group.config();
        this.queue = queue;
        this.cursor = cursor;
        this.isRetryQueue = queue.topic().number() != subscription.topic().number();
        cursor.visible().forEach(message -> visible.put(message.offset(), message.deliveries()));
    }

    private boolean isOrdered() {
        return config.isOrdered() && !isRetryQueue;
    }

    boolean isBlocked() {
        return (isOrdered() && cursor.hasInvisible()) || (visible.isEmpty() && cursor.room() == 0);
    }

    CompletableFuture<Outcome> take(SubscriptionPoller.Waiter waiter) {
        // A FIFO message is retried alone, or it would use up the retries of those behind it.
        boolean isAlone = isOrdered() && !visible.isEmpty() && visible.firstEntry().getValue() > 0;
        int batch = isAlone ? 1 : Math.min(waiter.request().maxMessages(), PopMachine.MAX_BATCH);
        ReceiveRequest.Response response = waiter.request().response();
        CompletableFuture<Boolean> used = new CompletableFuture<>();
        // While this consumer waits for memory, the queue serves the others.
        CompletableFuture<Outcome> outcome =
                group.tryRead(request(batch), response.permit()::tryAcquire, used)
                        .thenComposeAsync(
                                read ->
                                        read.isEmpty()
                                                ? completedFuture(Outcome.MORE)
                                                : propose(
                                                        waiter,
                                                        read.get(),
                                                        select(read.get(), batch)),
                                subscription.executor);
        var _ = outcome.whenCompleteAsync((_, _) -> used.complete(true), response.encoder());
        return outcome;
    }

    private PullRequest request(int batch) {
        if (!visible.isEmpty()) {
            return request(
                    visible.firstKey(),
                    visible.lastKey() - visible.firstKey() + 1,
                    MessageFilter.ALL);
        }
        boolean mayPark = isRetryQueue || !subscription.subscriptions.otherFilters().isEmpty();
        return mayPark
                ? request(cursor.next(), cursor.room(), MessageFilter.ALL)
                : request(cursor.next(), Math.min(batch, cursor.room()), subscription.filter);
    }

    private PullRequest request(long offset, long count, MessageFilter filter) {
        return new PullRequest(
                queue.topic(),
                queue.index(),
                offset,
                (int) Math.min(count, MAX_SCANNED),
                MAX_BYTES,
                filter,
                0);
    }

    /// Chooses the messages to deliver and to park, and returns the first undecided offset.
    private long select(PullResult read, int batch) {
        for (StoredMessage stored : read.messages()) {
            if (delivered.size() == batch) {
                return stored.offset();
            }
            if (visible.isEmpty() || visible.containsKey(stored.offset())) {
                decide(stored);
            }
        }
        return read.nextOffset();
    }

    private void decide(StoredMessage stored) {
        Message message = stored.message();
        int topic = subscription.topic().number();
        TopicView origin = isRetryQueue ? consumers.originOf(queue, message) : null;
        if (origin != null && origin.number() != topic) {
            parked.add(new Parked(stored.offset(), origin.number(), 0));
            return;
        }
        boolean matches = subscription.filter.matches(message::property);
        long other = matches ? 0 : subscription.subscriptions.otherFilterOf(message);
        if (other != 0) {
            parked.add(new Parked(stored.offset(), topic, other));
        } else if (matches || isRetryQueue || visible.getOrDefault(stored.offset(), 0) > 0) {
            delivered.add(stored);
        }
    }

    private CompletableFuture<Outcome> propose(
            SubscriptionPoller.Waiter waiter, PullResult read, long end) {
        Outcome unchanged = visible.isEmpty() ? Outcome.DRAINED : Outcome.STALLED;
        Set<Long> skipped = new TreeSet<>(visible.headMap(end).keySet());
        long next = visible.isEmpty() ? end : cursor.next();
        if (waiter.result().isDone() || (skipped.isEmpty() && next == cursor.next())) {
            return completedFuture(unchanged);
        }
        List<Long> offsets = delivered.stream().map(StoredMessage::offset).toList();
        offsets.forEach(skipped::remove);
        parked.forEach(message -> skipped.remove(message.offset()));
        ReceiveRequest request = waiter.request();
        var take =
                new PopCommand.Take(
                        queue.key(),
                        cursor.version(),
                        read.minOffset(),
                        next,
                        isOrdered(),
                        request.push() == null ? request.invisibleMs() : LeaseRenewer.LEASE_MS,
                        consumers.store.clusterClock().read(),
                        offsets,
                        parked,
                        List.copyOf(skipped));
        return consumers
                .store
                .write(queue.raftGroup(), take)
                .thenApplyAsync(
                        reply -> {
                            if (reply.status() != PopReply.Status.DONE) {
                                return unchanged;
                            }
                            onTaken(waiter, reply.receipt());
                            return next < read.maxOffset() && !isOrdered()
                                    ? Outcome.MORE
                                    : Outcome.DRAINED;
                        },
                        subscription.executor);
    }

    private void onTaken(SubscriptionPoller.Waiter waiter, long receipt) {
        ReceiveRequest.Push push = waiter.request().push();
        List<PoppedMessage> messages = new ArrayList<>();
        for (StoredMessage stored : delivered) {
            long retries =
                    (long) visible.getOrDefault(stored.offset(), 0)
                            + (isRetryQueue ? stored.message().retries() : 0);
            boolean isDead =
                    (retries > config.maxRetries() || !isWanted(stored.message()))
                            && group.mayDeadLetter();
            int attempt = Math.clamp(isDead ? retries : retries + 1, 1, MAX_ATTEMPT);
            var handle =
                    new ReceiptHandle(
                            queue.key().partition(),
                            stored.offset(),
                            receipt,
                            attempt,
                            push != null);
            if (isDead) {
                // If this fails, the message becomes visible and is taken again.
                var _ = consumers.move(queue, handle, stored, group::deadLetter);
            } else {
                messages.add(new PoppedMessage(stored, handle));
            }
        }
        if (messages.isEmpty()) {
            return;
        }
        List<Long> offsets = messages.stream().map(message -> message.handle().offset()).toList();
        if (push != null) {
            consumers.leases.add(group, subscription.topic(), queue, receipt, offsets, push);
        }
        if (!waiter.result().complete(messages)) {
            var _ = consumers.settle(queue, receipt, Settlement.RELEASE, 0, offsets);
        }
    }

    /// A message that the group has failed on is never skipped. It becomes a dead letter once no filter matches it, or its topic is deleted.
    private boolean isWanted(Message message) {
        return subscription.filter.matches(message::property)
                && (!isRetryQueue
                        || RocketMqNames.clientTopic(subscription.topic().name())
                                .equals(message.property(Message.RETRY_TOPIC)));
    }
}
