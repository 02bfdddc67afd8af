package io.mainstay.messaging.queue.simulation;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.QueueState;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// A client that reads a stream from some offset. Checks that it starts where requested and
/// receives each retained offset once, in order.
final class SimStreamConsumer implements DeliveryListener {

    private static final long MS = 1_000_000;

    private final QueueWorkload workload;
    private final SimBroker broker;
    private final QueueView stream;
    private final RandomGenerator random;
    private final QueueSession session;
    private final long reader;
    private final int prefetch;
    private final StreamOffset from;
    private final QueueConsumer consumer;

    /// Whether it reads from the local replica, regardless of the leader.
    private final boolean readsReplica;

    private final TreeSet<Long> unacked = new TreeSet<>();
    private final long tailAtRequest;
    private final long floorAtRequest;
    private long tailWhenSubscribed;
    private boolean closed;

    /// The last offset received; -1 for none.
    private long last = -1;

    SimStreamConsumer(
            QueueWorkload workload,
            SimBroker broker,
            QueueView stream,
            boolean readsReplica,
            RandomGenerator random) {
        this.workload = workload;
        this.broker = broker;
        this.stream = stream;
        this.random = random;
        this.readsReplica = readsReplica;
        this.session = readsReplica ? broker.openToReadReplica() : broker.openToRead();
        this.reader = workload.newNumber();
        this.prefetch = workload.isHealed() ? 200 : 1 + random.nextInt(20);
        PriorityLevel level = level();
        this.tailAtRequest = workload.tail(stream);
        this.floorAtRequest = level == null ? 0 : level.floor();
        this.from = workload.isHealed() ? new StreamOffset.First() : randomStartOffset();
        this.consumer =
                session.consume(
                        stream,
                        new ConsumerSpec("reader-" + reader, false, false, prefetch, 0, null, from),
                        this);
        broker.host.afterExternalCall();
    }

    /// Whether it continues on the leader when the local replica cannot serve it.
    private boolean failsOver() {
        return readsReplica && workload.topology().spansGroups;
    }

    boolean isAtEnd() {
        return last == workload.tail(stream) - 1;
    }

    private StreamOffset randomStartOffset() {
        if (failsOver()) {
            // The checks of other start offsets need the local replica.
            return new StreamOffset.At(0);
        }
        return switch (random.nextInt(6)) {
            case 0 -> new StreamOffset.Last();
            case 1 -> new StreamOffset.Next();
            case 2 -> new StreamOffset.At(random.nextLong(tailAtRequest + 10));
            case 3 -> new StreamOffset.Since(broker.nowMs() - random.nextInt(2_000));
            default -> new StreamOffset.First();
        };
    }

    private @Nullable PriorityLevel level() {
        QueueState state = broker.machine(stream.group()).queue(stream.id());
        return state == null ? null : state.level(0);
    }

    boolean isClosed() {
        return closed || !broker.host.isAlive();
    }

    boolean readsReplica() {
        return readsReplica;
    }

    /// Returns the last offset received; -1 for none.
    long last() {
        return last;
    }

    void close() {
        closed = true;
        if (broker.host.isAlive()) {
            session.close();
            broker.host.afterExternalCall();
        }
    }

    @Override
    public void onSubscribed(QueueConsumer source) {
        PriorityLevel level = level();
        tailWhenSubscribed = level == null ? 0 : level.tail();
    }

    @Override
    public void onRejected(QueueConsumer source, MessagingError reason, String message) {
        require(!failsOver(), "%s is rejected: %s", this, message);
        close();
    }

    @Override
    public void onDelivery(QueueConsumer source, Delivery delivery) {
        if (closed) {
            return;
        }
        long offset = delivery.sequence();
        long floor = workload.contents().floor(stream.id());
        String location = "%s, offset %d for %s".formatted(stream.name(), offset, this);
        require(!delivery.redelivered(), "%s is marked as redelivered", location);
        require(offset > last, "%s comes after %d", location, last);
        if (last < 0) {
            checkFirstOffset(offset, floor, location);
        } else {
            require(
                    offset == last + 1 || offset <= floor,
                    "%s comes after %d, and all from %d on is retained",
                    location,
                    last,
                    floor);
        }
        last = offset;
        if (readsReplica && broker.host.leadingTerm(stream.group()) < 0) {
            workload.messageChecker().counts.readFromFollowers++;
        }
        workload.messageChecker().onDelivered(broker.host, reader, stream, delivery);
        unacked.add(offset);
        require(unacked.size() <= prefetch, "%s: %d are in hand", location, unacked.size());
        broker.host.schedule(random.nextInt(20) * MS, () -> settle(offset));
    }

    private void checkFirstOffset(long offset, long floor, String location) {
        boolean right =
                switch (from) {
                    case StreamOffset.First _ -> offset <= floor && offset >= floorAtRequest;
                    case StreamOffset.Last _ ->
                            offset >= tailAtRequest - 1
                                    && offset <= Math.max(floor, tailWhenSubscribed);
                    case StreamOffset.Next _ ->
                            offset >= tailAtRequest
                                    && offset <= Math.max(floor, tailWhenSubscribed);
                    case StreamOffset.At(long wanted) ->
                            offset == wanted || offset > wanted && offset <= floor;
                    case StreamOffset.Since(long timeMs) ->
                            offset >= tailAtRequest
                                    || Objects.requireNonNull(level()).floor() > offset
                                    || Objects.requireNonNull(level()).entry(offset).timeMs()
                                            >= timeMs;
                };
        require(
                right,
                "%s is its first of %s; from %d on all is retained, it asked at %d and began at %d",
                location,
                from,
                floor,
                tailAtRequest,
                tailWhenSubscribed);
    }

    private void settle(long offset) {
        if (closed || !unacked.contains(offset)) {
            return;
        }
        long first = random.nextInt(3) == 0 ? unacked.first() : offset;
        unacked.subSet(first, true, offset, true).clear();
        Settlement[] settlements = Settlement.values();
        consumer.settle(first, offset, settlements[random.nextInt(settlements.length)]);
    }

    @Override
    public void onDeliveryBatchEnd() {}

    @Override
    public void onCancelled(QueueConsumer source, String reason) {
        require(!failsOver(), "%s is cancelled: %s", this, reason);
        close();
    }

    @Override
    public void onAckTimeout(QueueConsumer source, long sequence, long timeoutMs) {
        require(false, "%s: a reader of a stream has time", stream.name());
    }

    @Override
    public String toString() {
        return "reader %d of node %d".formatted(reader, broker.host.node());
    }
}
