package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.kernel.timer.Timer;
import io.mainstay.kernel.timer.Timers;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// The messages waiting in one delayed exchange, ordered by due time, with one timer each. Written
/// by [QueueMachine]; the dispatcher reads it on the same thread.
public final class DelayedExchangeState {

    final long id;
    private final ChunkedBodyIndex chunkedBodies;
    final Timers timers;
    private long messages;
    private long bytes;

    /// See [QueueState#duplicates].
    long duplicates;

    /// The bytes that the messages take in the group's payload store, excluding chunks.
    private long storedBytes;

    /// The number of messages with a chunked body.
    private long largeMessages;

    DelayedExchangeState(long id, Timers timers, ChunkedBodyIndex chunkedBodies) {
        this.id = id;
        this.timers = timers;
        this.chunkedBodies = chunkedBodies;
    }

    DelayedExchangeState(
            long id, Timers.Sizing shape, BlockStore store, ChunkedBodyIndex chunkedBodies) {
        this(id, new Timers(store, shape), chunkedBodies);
    }

    public long id() {
        return id;
    }

    /// Returns the number of waiting messages.
    public long messages() {
        return messages;
    }

    /// Returns the body bytes of the waiting messages.
    public long bytes() {
        return bytes;
    }

    /// See [QueueState#duplicates()].
    public long duplicates() {
        return duplicates;
    }

    void add(DelayedMessage message) {
        updateCounts(message, 1);
        timers.add(message.timer());
    }

    private void updateCounts(DelayedMessage message, int sign) {
        messages += sign;
        bytes += (long) sign * message.bodyBytes();
        storedBytes += (long) sign * message.bytes();
        largeMessages += message.isChunked() ? sign : 0;
    }

    boolean contains(long dueMs, long address) {
        return timers.find(dueMs, address) != null;
    }

    /// Removes a message. Returns false if it is not present.
    boolean settle(long dueMs, long address) {
        Timer found = timers.remove(dueMs, address);
        if (found == null) {
            return false;
        }
        DelayedMessage message = DelayedMessage.of(found);
        updateCounts(message, -1);
        if (message.isChunked()) {
            chunkedBodies.release(address);
        }
        return true;
    }

    /// Visits the waiting messages in order until `visitor` returns false. The state must not
    /// change meanwhile.
    public void forEach(Predicate<DelayedMessage> visitor) {
        timers.forEach(timer -> visitor.test(DelayedMessage.of(timer)));
    }

    /// Returns up to `limit` messages in order, starting at this due time and address.
    public List<DelayedMessage> list(long dueMs, long address, int limit) {
        List<DelayedMessage> found = new ArrayList<>();
        timers.forEachFrom(
                dueMs,
                address,
                timer -> {
                    found.add(DelayedMessage.of(timer));
                    return found.size() < limit;
                });
        return found;
    }

    public @Nullable DelayedMessage find(long dueMs, long address) {
        Timer found = timers.find(dueMs, address);
        return found == null ? null : DelayedMessage.of(found);
    }

    /// Returns the lowest address of a waiting message.
    long lowestAddress() {
        return timers.lowestKey();
    }

    /// Reports the payloads of the waiting messages to `sink`.
    void forEachPayload(long from, long to, PayloadSink sink) {
        timers.forEachInKeyRange(
                from, to, timer -> sink.accept(timer.key(), DelayedMessage.of(timer).bytes()));
    }

    /// Returns the bytes that the messages take in the group's payload store, excluding chunks.
    long storedBytes() {
        return storedBytes;
    }

    /// Releases all waiting messages of a deleted exchange.
    void drop() {
        if (largeMessages > 0) {
            forEach(
                    each -> {
                        if (each.isChunked()) {
                            chunkedBodies.release(each.address());
                        }
                        return true;
                    });
        }
        timers.drop();
    }

    void forEachHandle(LongConsumer each) {
        timers.forEachHandle(each);
    }

    /// Sets the totals of the restored timers.
    void restoreCounts(long messages, long bytes, long storedBytes, long largeMessages) {
        this.messages = messages;
        this.bytes = bytes;
        this.storedBytes = storedBytes;
        this.largeMessages = largeMessages;
    }

    long largeMessages() {
        return largeMessages;
    }
}
