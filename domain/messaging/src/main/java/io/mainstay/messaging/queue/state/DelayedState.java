package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.kernel.timer.Timer;
import io.mainstay.kernel.timer.Timers;

import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// What waits at one delayed exchange, in the order of its time: a timer for each message. Written by [QueueMachine]; the dispatcher reads it on the same
/// thread.
public final class DelayedState {

    final long id;
    private final LargeBodies large;
    final Timers timers;
    private long messages;
    private long bytes;

    /// As [QueueState#duplicates].
    long duplicates;

    /// Bytes that messages have in the group's bodies, without the pieces of large ones.
    private long stored;

    /// Messages with a large body.
    private long largeMessages;

    DelayedState(long id, Timers timers, LargeBodies large) {
        this.id = id;
        this.timers = timers;
        this.large = large;
    }

    DelayedState(long id, Timers.Sizing shape, BlockStore store, LargeBodies large) {
        this(id, new Timers(store, shape), large);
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

    void add(Pending message) {
        count(message, 1);
        timers.add(message.timer());
    }

    private void count(Pending message, int sign) {
        messages += sign;
        bytes += (long) sign * message.bodyBytes();
        stored += (long) sign * message.bytes();
        largeMessages += message.isLarge() ? sign : 0;
    }

    /// The message is done with. False if it is not here.
    boolean settle(long dueMs, long address) {
        Timer found = timers.remove(dueMs, address);
        if (found == null) {
            return false;
        }
        Pending message = Pending.of(found);
        count(message, -1);
        if (message.isLarge()) {
            large.release(address);
        }
        return true;
    }

    /// Shows what waits, in order, until `visitor` has enough. Nothing may change meanwhile.
    public void forEach(Predicate<Pending> visitor) {
        timers.forEach(timer -> visitor.test(Pending.of(timer)));
    }

    /// The lowest address of what waits.
    long lowestAddress() {
        return timers.lowestKey();
    }

    /// Names the bodies of what waits.
    void bodies(long from, long to, PayloadSink sink) {
        timers.forEachInKeyRange(from, to, timer -> sink.accept(timer.key(), Pending.of(timer).bytes()));
    }

    /// Bytes that messages have in the group's bodies, without the pieces of large ones.
    long stored() {
        return stored;
    }

    /// The exchange is gone with everything that waits at it.
    void drop() {
        if (largeMessages > 0) {
            forEach(
                    each -> {
                        if (each.isLarge()) {
                            large.release(each.address());
                        }
                        return true;
                    });
        }
        timers.drop();
    }

    void handles(LongConsumer each) {
        timers.forEachHandle(each);
    }

    /// After a restore: what the timers stand for.
    void recount(long messages, long bytes, long stored, long largeMessages) {
        this.messages = messages;
        this.bytes = bytes;
        this.stored = stored;
        this.largeMessages = largeMessages;
    }

    long largeMessages() {
        return largeMessages;
    }
}
