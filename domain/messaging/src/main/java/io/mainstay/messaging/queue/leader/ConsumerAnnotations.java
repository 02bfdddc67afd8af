package io.mainstay.messaging.queue.leader;

import static io.mainstay.messaging.queue.state.StoredAnnotations.OVERHEAD_BYTES;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.QueueMemory;
import io.mainstay.messaging.queue.state.StoredAnnotations;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;

/// The headers that consumers have added to a queue's messages. They are merged into deliveries and
/// dead letters, because a stored message cannot change. A change takes effect here at once, and
/// reaches [StoredAnnotations] through the log. Apply thread only.
final class ConsumerAnnotations {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerAnnotations.class);

    /// The limit per queue while memory is not short. Beyond it the oldest annotations are dropped.
    private static final long MAX_BYTES = 16 << 20;

    private final QueueMemory memory;
    private final LeaderQueue queue;

    /// Encoded field tables by sequence, the least recently changed first.
    private final LinkedHashMap<Long, byte[]> tables = new LinkedHashMap<>();

    private long bytes;
    private boolean hasWarned;

    ConsumerAnnotations(QueueMemory memory, LeaderQueue queue) {
        this.memory = memory;
        this.queue = queue;
    }

    /// Loads the annotations that earlier leaders have logged.
    void onTakenOver(StoredAnnotations stored) {
        stored.forEach(this::put);
    }

    void add(long sequence, FieldTable headers) {
        byte[] merged = FieldTableCodec.encode(of(sequence).withAll(headers));
        if (merged.length > ComposedMessage.MAX_PROPERTIES_BYTES) {
            warnOnce();
            return;
        }
        put(sequence, merged);
        log(sequence);
        while (bytes > MAX_BYTES / memory.readAheadDivisor()) {
            long oldest = tables.firstEntry().getKey();
            remove(oldest);
            log(oldest);
            warnOnce();
        }
    }

    private void put(long sequence, byte[] table) {
        remove(sequence);
        tables.put(sequence, table);
        charge(table.length + OVERHEAD_BYTES);
    }

    /// Logs the message's current annotations. The command has the format level of handoffs.
    void log(long sequence) {
        if (queue.dispatcher.context().supportsHandoffs()) {
            queue.dispatcher.enqueueCommand(
                    new QueueCommand.Annotate(
                            queue.view.id(), sequence, tables.getOrDefault(sequence, new byte[0])));
        }
    }

    void countUnfailedReturn(long sequence) {
        int before =
                of(sequence).get(MessageHeaders.UNFAILED_RETURNS) instanceof Integer count
                        ? count
                        : 0;
        add(sequence, FieldTable.EMPTY.with(MessageHeaders.UNFAILED_RETURNS, before + 1));
    }

    private FieldTable of(long sequence) {
        byte[] table = tables.get(sequence);
        try {
            return table == null
                    ? FieldTable.EMPTY
                    : FieldTableCodec.decode(ByteBuffer.wrap(table));
        } catch (FieldTableException tooDeep) {
            warnOnce();
            return FieldTable.EMPTY;
        }
    }

    /// Returns the message with its annotations. It is copied only if it has any.
    StoredMessage applyTo(long sequence, StoredMessage message) {
        if (tables.isEmpty() || !tables.containsKey(sequence)) {
            return message;
        }
        StoredMessage annotated = message.withAddedHeaders(of(sequence));
        if (annotated.storedProperties().remaining() > ComposedMessage.MAX_PROPERTIES_BYTES) {
            warnOnce();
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

    private void warnOnce() {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "Dropped a consumer's annotations in {}: they exceed the size limit of the message or of the queue",
                    queue.displayName());
        }
    }
}
