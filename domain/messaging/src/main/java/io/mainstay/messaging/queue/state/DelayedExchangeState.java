package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.kernel.timer.Timer;
import io.mainstay.kernel.timer.Timers;

import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// What waits at one delayed exchange, in the order of its time: a timer for each message. Written by [QueueMachine]; the dispatcher reads it on the same
/// thread.
public final class DelayedExchangeState {

    final long id;
    private final ChunkedBodyIndex chunkedBodies;
    final Timers timers;
    private long messages;
    private long bytes;

    /// As [QueueState#duplicates].
    long duplicates;

    /// Bytes that messages have in the group's bodies, without the pieces of large ones.
    private long storedBytes;

    /// Messages with a large body.
    private long largeMessages;

    DelayedExchangeState(long id, Timers timers, ChunkedBodyIndex chunkedBodies) {
        this.id = id;
        this.timers = timers;
        this.chunkedBodies = chunkedBodies;
    }

    DelayedExchangeState(long id, Timers.Sizing shape, BlockStore store, ChunkedBodyIndex chunkedBodies) {
        this(id, new Timers(store, shape), chunkedBodies);
    }

    public long id() {
        return id;
    }

    /// Messages that wait.
    public long messages() {
        return messages;
    }

    /// Body bytes of what waits.
    public long bytes() {
        return bytes;
    }

    /// As [QueueState#duplicates()].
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

    /// The message is done with. False if it is not here.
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

    /// Shows what waits, in order, until `visitor` has enough. Nothing may change meanwhile.
    public void forEach(Predicate<DelayedMessage> visitor) {
        timers.forEach(timer -> visitor.test(DelayedMessage.of(timer)));
    }

    /// The lowest address of what waits.
    long lowestAddress() {
        return timers.lowestKey();
    }

    /// Names the bodies of what waits.
    void forEachPayload(long from, long to, PayloadSink sink) {
        timers.forEachInKeyRange(from, to, timer -> sink.accept(timer.key(), DelayedMessage.of(timer).bytes()));
    }

    /// Bytes that messages have in the group's bodies, without the pieces of large ones.
    long storedBytes() {
        return storedBytes;
    }

    /// The exchange is gone with everything that waits at it.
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

    /// After a restore: what the timers stand for.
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
