package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicRecordAccess.TopicSpec;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.QueueEntry;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A stream with `x-topic` on its leader. It has no consumers. It stages the messages that need a transaction or deduplication, and moves them to the topic in [rounds][ForwardingRound], one at a time.
///
/// A message that the topic rejects stays behind, and is tried again when the topic changes. Apply thread only.
final class StagingStream extends StreamQueue {

    private static final Logger LOG = LoggerFactory.getLogger(StagingStream.class);
    private static final int MAX_ROUND_MESSAGES = 4_096;
    private static final int MAX_ROUND_BYTES = 512 << 10;
    private static final long RETRY_MS = 500;

    private enum Status {
        OK,
        UNAVAILABLE,
        REJECTING
    }

    private record Waiter(long offset, Runnable callback) {}

    private final TopicWriter topics;
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private Status status = Status.OK;

    /// Whether a read, write or retry is pending.
    private boolean busy;

    /// A topic with `scannedSpec` rejects all messages below this offset, which are `rejected` many.
    private long scannedUpTo;

    private long rejected;
    private @Nullable TopicSpec scannedSpec;
    private long producer;
    private short epoch = Short.MAX_VALUE;

    StagingStream(QueueDispatcher dispatcher, QueueView view) {
        super(dispatcher, view);
        this.topics = dispatcher.context().topicWriter();
    }

    @Override
    boolean deliver() {
        PriorityLevel level = level();
        if (level == null) {
            return false;
        }
        if (level.live() == 0) {
            status = Status.OK;
        } else if (!busy) {
            advance(level);
        }
        dispatcher.queues().reportParked(view.id(), status == Status.OK ? rejected : level.live());
        releaseWaiters(status == Status.OK && busy ? nextOffset(level) : Long.MAX_VALUE);
        return false;
    }

    private long nextOffset(PriorityLevel level) {
        return level.nextLive(Math.max(scannedUpTo, level.floor()));
    }

    private void advance(PriorityLevel level) {
        TopicSpec spec = topics.spec(view);
        if (spec == null) {
            busy = true;
            topics.ensureTopic(view, () -> resume(this::onTopicEnsured));
            return;
        }
        if (!spec.equals(scannedSpec)) {
            scannedSpec = spec;
            scannedUpTo = 0;
            rejected = 0;
        }
        QueueView stream = view;
        List<BeginHandoff> logged = dispatcher.handoffs().pendingOf(view.id());
        long first = nextOffset(level);
        if (!logged.isEmpty()) {
            ForwardingRound round = ForwardingRound.of(logged.getFirst());
            load(
                    level,
                    round.first(),
                    round.messages(),
                    Long.MAX_VALUE,
                    messages ->
                            topics.write(
                                    stream,
                                    spec,
                                    round,
                                    messages,
                                    outcome -> resume(() -> onWritten(round, outcome))));
        } else if (first < level.tail()) {
            load(
                    level,
                    first,
                    MAX_ROUND_MESSAGES,
                    MAX_ROUND_BYTES,
                    messages -> {
                        int count = topics.fit(stream, spec, messages);
                        resume(() -> beginRound(spec, first, count));
                    });
        } else {
            status = Status.OK;
            dispatcher.wake(this, dispatcher.nowMs() + RETRY_MS);
        }
    }

    private void onTopicEnsured() {
        if (topics.spec(view) == null) {
            backOff(Status.REJECTING, "it has ACLs or cannot be created");
        }
    }

    /// Passes consecutive messages to `work`, on a reader thread.
    private void load(
            PriorityLevel level,
            long first,
            int max,
            long maxBytes,
            Consumer<List<StoredMessage>> work) {
        MessageLoader loader = dispatcher.messageLoader();
        List<QueueEntry> entries = new ArrayList<>();
        long bytes = 0;
        for (long at = first;
                entries.size() < max
                        && bytes < maxBytes
                        && at < level.tail()
                        && level.nextLive(at) == at;
                at++) {
            QueueEntry entry = level.entry(at);
            entries.add(entry);
            bytes += Math.max(entry.bytes(), entry.bodyBytes());
        }
        List<long[]> chunks = entries.stream().map(loader::chunksOf).toList();
        long id = view.id();
        busy = true;
        loader.executeRead(
                loader.isRemote(id, entries.getFirst(), chunks.getFirst()),
                () -> {
                    try {
                        List<StoredMessage> messages = new ArrayList<>();
                        for (int i = 0; i < entries.size(); i++) {
                            messages.add(
                                    new StoredMessage(
                                            loader.load(id, entries.get(i), chunks.get(i))));
                        }
                        work.accept(messages);
                    } catch (IOException | RuntimeException e) {
                        resume(() -> backOff(Status.REJECTING, e.toString()));
                    }
                });
    }

    private void beginRound(TopicSpec spec, long first, int count) {
        if (count < 0) {
            scannedUpTo = first - count;
            rejected -= count;
            return;
        }
        if (epoch == Short.MAX_VALUE) {
            producer = dispatcher.context().randomId() >>> 1 | 1L << 62;
            epoch = 0;
        }
        log(
                new ForwardingRound(first, count, spec.id(), spec.partitions(), producer, epoch++)
                        .toCommand(view.id()));
    }

    private void onWritten(ForwardingRound round, PublishOutcome outcome) {
        if (outcome == PublishOutcome.CONFIRMED) {
            status = Status.OK;
            log(
                    new Settle(
                            view.id(),
                            new long[] {round.first(), round.first() + round.messages() - 1}));
        } else if (outcome == PublishOutcome.REJECTED) {
            backOff(Status.REJECTING, "its settings reject a batch");
        } else {
            backOff(Status.UNAVAILABLE, "a partition is unavailable");
        }
    }

    /// Repeats the same command, because an attempt with an unknown outcome may still be applied.
    private void log(QueueCommand command) {
        busy = true;
        dispatcher.proposeControl(
                command,
                outcome ->
                        resume(
                                () -> {
                                    if (!(outcome instanceof ProposalOutcome.Applied)) {
                                        status = Status.UNAVAILABLE;
                                        later(() -> log(command));
                                    }
                                }));
    }

    private void backOff(Status newStatus, String reason) {
        if (status == Status.OK) {
            LOG.warn(
                    "Cannot move the messages of {} to its topic: {}; retrying",
                    displayName(),
                    reason);
        }
        status = newStatus;
        later(() -> {});
    }

    private void later(Runnable step) {
        busy = true;
        releaseWaiters(Long.MAX_VALUE);
        dispatcher.runAt(dispatcher.nowMs() + RETRY_MS, () -> resume(step));
    }

    /// Ends the pending operation. Any thread.
    private void resume(Runnable step) {
        dispatcher.submit(
                () -> {
                    if (dispatcher.isActive(this)) {
                        busy = false;
                        dispatcher.markDirty(this);
                        step.run();
                    }
                });
    }

    @Override
    void afterForwarding(Runnable callback) {
        if (level() instanceof PriorityLevel level && level.live() > 0) {
            waiters.add(new Waiter(level.tail(), callback));
        } else {
            callback.run();
        }
    }

    private void releaseWaiters(long upTo) {
        while (waiters.peek() instanceof Waiter first && first.offset <= upTo) {
            waiters.remove().callback.run();
        }
    }

    @Override
    String deleteBlocker(boolean ifUnused, boolean ifEmpty) {
        // On a full disk they may wait for the space that the deletion frees.
        boolean canWait = status == Status.UNAVAILABLE && !dispatcher.context().isDiskLow();
        return stats().ready() > 0 && (ifEmpty || canWait)
                ? "has messages that are not in its topic yet"
                : "";
    }

    @Override
    void shutDown(Result.Rejected<?> rejection) {
        status = Status.UNAVAILABLE;
        releaseWaiters(Long.MAX_VALUE);
        dispatcher.queues().reportParked(view.id(), 0);
        super.shutDown(rejection);
    }
}
