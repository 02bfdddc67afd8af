package io.mainstay.messaging.mqtt.service;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.state.MqttMachine;
import io.mainstay.messaging.mqtt.state.MqttOutbox;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Publishes the outbox to the queues during one leader's term. Confined to the leader's thread.
///
/// A message carries its outbox sequence as a [PublishId], so a queue stores it once, however often leaders repeat it. A queue counts sequences far below its highest as stored. Each raft group therefore gets its messages in order, one short run of sequences at a time. A run is one log entry, so a failure cannot reorder it. A group without a leader delays only its own messages.
final class OutboxForwarder {
    /// Less than the queues' deduplication window.
    private static final int MAX_RUN = 2_048;

    private static final int MAX_ROUTED_TARGETS = 200_000;

    /// The pairs that may follow the targets of a publish command.
    private static final int MARKERS = 2;

    private static final class Message {
        final MqttOutbox.Entry entry;
        Runnable waiter = () -> {};
        int remainingGroups;
        boolean isRejected;
        boolean parksIfFull;

        Message(MqttOutbox.Entry entry) {
            this.entry = entry;
        }
    }

    /// @param queues all in one raft group
    private record Part(Message message, List<Long> queues) {
        /// The topic and the properties may be stored twice: as they are, and mapped to AMQP.
        long maxCommandBytes() {
            MqttApplicationMessage content = message.entry.message();
            return 2L * content.weight()
                    - content.payload().length
                    + QueueCommandCodec.publishHeaderBytes(queues.size() + MARKERS);
        }
    }

    private static final class GroupBacklog {
        final TreeMap<Long, Part> parts = new TreeMap<>();
        int inFlight;
        boolean hasFailed;
    }

    private final MqttQueues queues;
    private final Runnable onProgress;
    private final Map<Long, Message> pending = new HashMap<>();
    private final ArrayDeque<Message> unrouted = new ArrayDeque<>();
    private final Map<Integer, GroupBacklog> backlogs = new TreeMap<>();
    private final TreeSet<Long> rejected = new TreeSet<>();
    private final List<Long> forwarded = new ArrayList<>();
    private String publisher = "";
    private long lastSequence;
    private int routedTargets;
    private boolean closed;

    /// @param onProgress runs when [#takeForwarded] may have a result
    OutboxForwarder(MqttQueues queues, Runnable onProgress) {
        this.queues = queues;
        this.onProgress = onProgress;
    }

    long lastSequence() {
        return lastSequence;
    }

    void add(MqttMachine.OutboxTail tail) {
        publisher = "mqtt-" + Long.toHexString(tail.publisher());
        lastSequence = tail.lastSequence();
        rejected.addAll(tail.rejected());
        for (MqttOutbox.Entry entry : tail.entries()) {
            Message message = new Message(entry);
            message.parksIfFull = tail.withoutPublisher().contains(entry.sequence());
            pending.put(entry.sequence(), message);
            unrouted.add(message);
        }
        advance();
    }

    private void advance() {
        if (closed) {
            return;
        }
        while (!unrouted.isEmpty() && routedTargets < MAX_ROUTED_TARGETS) {
            route(unrouted.remove());
        }
        backlogs.values().forEach(this::sendRun);
        onProgress.run();
    }

    private void route(Message message) {
        queues.route(message.entry)
                .forEach(
                        (group, targets) -> {
                            backlogs.computeIfAbsent(group, _ -> new GroupBacklog())
                                    .parts
                                    .put(message.entry.sequence(), new Part(message, targets));
                            message.remainingGroups++;
                            message.parksIfFull |=
                                    message.remainingGroups > 1 || targets.size() > 1;
                            routedTargets += targets.size();
                        });
        if (message.remainingGroups == 0) {
            complete(message);
        }
    }

    private void sendRun(GroupBacklog backlog) {
        if (backlog.inFlight > 0 || backlog.hasFailed || backlog.parts.isEmpty()) {
            return;
        }
        long bytes = 0;
        for (Part part : backlog.parts.headMap(backlog.parts.firstKey() + MAX_RUN).values()) {
            MqttOutbox.Entry entry = part.message.entry;
            bytes += part.maxCommandBytes();
            if (bytes > OutgoingMessage.MAX_RUN_BYTES && backlog.inFlight > 0) {
                break;
            }
            backlog.inFlight++;
            queues.publish(
                    entry.message(),
                    new PublishId(publisher, entry.sequence()),
                    part.queues,
                    part.message.parksIfFull,
                    outcome -> onOutcome(backlog, part, outcome));
        }
        queues.flush();
    }

    private void onOutcome(GroupBacklog backlog, Part part, PublishOutcome outcome) {
        Message message = part.message;
        if (outcome == PublishOutcome.FAILED) {
            backlog.hasFailed = true;
        } else {
            backlog.parts.remove(message.entry.sequence());
            routedTargets -= part.queues.size();
            message.isRejected |= outcome == PublishOutcome.REJECTED;
            if (--message.remainingGroups == 0) {
                complete(message);
            }
        }
        if (--backlog.inFlight == 0) {
            advance();
        }
    }

    private void complete(Message message) {
        long sequence = message.entry.sequence();
        pending.remove(sequence);
        forwarded.add(sequence);
        if (message.isRejected
                && rejected.add(sequence)
                && rejected.size() > MqttOutbox.MAX_REJECTED) {
            rejected.removeFirst();
        }
        message.waiter.run();
    }

    /// Passes the rejected ones among the sequences to `done`, once all are forwarded. It replaces an earlier wait for the same message.
    ///
    /// @param sequences at most [#lastSequence]
    void await(List<Long> sequences, Consumer<List<Long>> done) {
        for (long sequence : sequences.reversed()) {
            Message message = pending.get(sequence);
            if (message != null) {
                message.waiter = () -> await(sequences, done);
                return;
            }
        }
        done.accept(sequences.stream().filter(rejected::contains).toList());
    }

    /// Returns the command that removes the next forwarded messages from the outbox, or `null` if there are none.
    MqttCommand.@Nullable Forwarded takeForwarded() {
        List<Long> next = forwarded.subList(0, Math.min(forwarded.size(), 8 * MAX_RUN));
        List<Long> taken = List.copyOf(next);
        next.clear();
        return taken.isEmpty()
                ? null
                : new MqttCommand.Forwarded(
                        taken, taken.stream().filter(rejected::contains).toList());
    }

    void putBack(MqttCommand.Forwarded failed) {
        forwarded.addAll(failed.sequences());
    }

    void retryFailed() {
        backlogs.values().forEach(backlog -> backlog.hasFailed = false);
        advance();
    }

    void close() {
        closed = true;
    }
}
