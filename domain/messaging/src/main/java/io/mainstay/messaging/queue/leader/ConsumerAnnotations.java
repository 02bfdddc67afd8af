package io.mainstay.messaging.queue.leader;

import static io.mainstay.messaging.queue.state.StoredAnnotations.OVERHEAD_BYTES;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.QueueEntry;
import io.mainstay.messaging.queue.state.QueueMemory;
import io.mainstay.messaging.queue.state.StoredAnnotations;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The headers that consumers have added to a queue's messages. They are merged into deliveries and
/// dead letters, because a stored message cannot change. A change takes effect here at once, and
/// reaches [StoredAnnotations] through the log. Apply thread only.
final class ConsumerAnnotations {

    /// The limit per queue while memory is not short. Beyond it, annotations cannot grow.
    private static final long MAX_BYTES = 16 << 20;

    /// Room in a message's properties for the count of [#countUnfailedReturn].
    private static final int RESERVED_BYTES = 64;

    private final QueueMemory memory;
    private final LeaderQueue queue;

    /// Encoded field tables by sequence.
    private final Map<Long, byte[]> tables = new HashMap<>();

    private long bytes;

    ConsumerAnnotations(QueueMemory memory, LeaderQueue queue) {
        this.memory = memory;
        this.queue = queue;
    }

    /// Loads the annotations that earlier leaders have logged.
    void onTakenOver(StoredAnnotations stored) {
        stored.forEach(this::put);
    }

    /// @param done runs on any thread, once the headers are committed or have failed
    void add(long sequence, FieldTable headers, Consumer<Result<Boolean>> done) {
        byte[] merged = FieldTableCodec.encode(of(sequence).withAll(headers));
        if (exceededLimit(sequence, merged.length) instanceof String limit) {
            done.accept(
                    new Result.Rejected<>(
                            MessagingError.PRECONDITION_FAILED, "Annotations rejected: " + limit));
            return;
        }
        put(sequence, merged);
        queue.dispatcher.proposeControl(
                List.of(commandOf(sequence)),
                queue.view.durable() ? Durability.QUORUM_FSYNC : Durability.LEADER_MEMORY,
                outcome -> done.accept(toResult(outcome)));
    }

    private @Nullable String exceededLimit(long sequence, int tableBytes) {
        QueueEntry entry = queue.entry(sequence);
        int used = entry.bytes() - (entry.isChunked() ? 0 : entry.bodyBytes()) + RESERVED_BYTES;
        if (used + tableBytes > ComposedMessage.MAX_PROPERTIES_BYTES) {
            return "the message's properties would take %d bytes (max: %d)"
                    .formatted(used + tableBytes, ComposedMessage.MAX_PROPERTIES_BYTES);
        }
        long growth =
                tableBytes
                        + (tables.get(sequence) instanceof byte[] old
                                ? -old.length
                                : OVERHEAD_BYTES);
        long maxBytes = MAX_BYTES / memory.readAheadDivisor();
        return growth > 0 && bytes + growth > maxBytes
                ? "those of %s would take %d bytes (max: %d). Consume its annotated messages"
                        .formatted(queue.displayName(), bytes + growth, maxBytes)
                : null;
    }

    /// `INACCESSIBLE` makes the consumer's node retry at the next leader.
    private static Result<Boolean> toResult(ProposalOutcome outcome) {
        return switch (outcome) {
            case ProposalOutcome.Applied _ -> new Result.Applied<>(true);
            case ProposalOutcome.Rejected(var reason, String message)
                    when reason == ProposalOutcome.Reason.OVERLOADED
                            || reason == ProposalOutcome.Reason.DISK_FULL ->
                    new Result.Rejected<>(MessagingError.UNAVAILABLE, message);
            default ->
                    new Result.Rejected<>(
                            MessagingError.INACCESSIBLE,
                            "Annotations may not be stored: the queue has lost its leader");
        };
    }

    private void put(long sequence, byte[] table) {
        remove(sequence);
        tables.put(sequence, table);
        charge(table.length + OVERHEAD_BYTES);
    }

    /// Returns the command that logs the message's current annotations.
    QueueCommand.Annotate commandOf(long sequence) {
        return new QueueCommand.Annotate(
                queue.view.id(), sequence, tables.getOrDefault(sequence, new byte[0]));
    }

    /// Like the delivery count that it corrects, this count is logged later and has no limit.
    void countUnfailedReturn(long sequence) {
        int before =
                of(sequence).get(MessageHeaders.UNFAILED_RETURNS) instanceof Integer count
                        ? count
                        : 0;
        put(
                sequence,
                FieldTableCodec.encode(
                        of(sequence).with(MessageHeaders.UNFAILED_RETURNS, before + 1)));
        queue.dispatcher.enqueueCommand(commandOf(sequence));
    }

    private FieldTable of(long sequence) {
        byte[] table = tables.get(sequence);
        try {
            return table == null
                    ? FieldTable.EMPTY
                    : FieldTableCodec.decode(ByteBuffer.wrap(table));
        } catch (FieldTableException e) {
            throw new IllegalStateException("Stored annotations are unreadable", e);
        }
    }

    /// Returns the message with its annotations. It is copied only if it has any.
    StoredMessage applyTo(long sequence, StoredMessage message) {
        if (tables.isEmpty() || !tables.containsKey(sequence)) {
            return message;
        }
        StoredMessage annotated = message.withAddedHeaders(of(sequence));
        if (annotated.storedProperties().remaining() > ComposedMessage.MAX_PROPERTIES_BYTES) {
            // Only the count of returns is added without checking for room.
            return message;
        }
        return annotated;
    }

    void remove(long sequence) {
        if (!tables.isEmpty() && tables.remove(sequence) instanceof byte[] table) {
            charge(-(table.length + OVERHEAD_BYTES));
        }
    }

    void clear() {
        tables.clear();
        charge(-bytes);
    }

    private void charge(long change) {
        bytes += change;
        memory.add(change);
    }
}
