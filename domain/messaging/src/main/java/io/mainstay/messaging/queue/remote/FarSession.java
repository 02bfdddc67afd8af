package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction.Settled;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.api.TopologyOutcome.Refused;
import io.mainstay.messaging.queue.ingress.Ingress.TargetedMessage;
import io.mainstay.messaging.queue.leader.CommitResult;
import io.mainstay.messaging.queue.leader.CopySession;
import io.mainstay.messaging.queue.leader.Dispatcher;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.Refusals;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/// [LeaderSession] for a raft group that another node leads, and the next one after that: consumers go on there with what they have in hand. Streams are read here, where this node
/// has a copy of them.
final class FarSession implements LeaderSession, FarLine.Hearer, MovingConsumer.Owner {

    private final FarSessions lines;
    private final FarLine line;
    private final Map<Long, FarConsumer> consumers = new ConcurrentHashMap<>();
    private final AtomicLong lastConsumer = new AtomicLong();

    /// Those with something new.
    private final Set<FarConsumer> told = new LinkedHashSet<>();

    /// By queue: what was taken one by one. Event loop only.
    private final Map<Long, Hand> got = new LinkedHashMap<>();

    private final FarCommits way;
    private final CommitsInTurn commits;
    private final int group;
    private final Executor executor;

    /// For readers of streams; made for the first one. Event loop only.
    private @Nullable CopySession copies;

    FarSession(FarSessions lines, int group, Executor executor) {
        this.lines = lines;
        this.group = group;
        this.executor = executor;
        this.line = new FarLine(lines, group, executor, this);
        this.way = new FarCommits(line, lines::revision);
        this.commits = new CommitsInTurn(way, lines::name, this::committed);
    }

    FarLine line() {
        return line;
    }

    /// These were taken one by one at this node itself, before the line was open.
    void hold(long queue, Hand hand) {
        got.put(queue, hand);
    }

    // --- asking ----------------------------------------------------------------------------------

    @Override
    public QueueConsumer consume(QueueView queue, ConsumerSpec spec, DeliveryListener listener) {
        CopySession here = queue.type() == QueueView.Type.STREAM ? copies() : null;
        return here == null
                ? goOn(queue, spec, listener, null)
                : new MovingConsumer(
                        this, reader -> here.read(queue, spec, reader), queue, spec, listener);
    }

    private @Nullable CopySession copies() {
        Dispatcher copy = lines.copy(group);
        if (copies == null && copy != null) {
            copies = new CopySession(copy, executor);
        }
        return copies;
    }

    /// This node's copy of the stream is none to read from: the reader goes on at the leader.
    @Override
    public boolean moves(MovingConsumer reader) {
        reader.moveTo(this);
        return true;
    }

    @Override
    public void forget(MovingConsumer reader) {}

    /// As [#consume], at the leader in any case.
    ///
    /// @param earlier of one that was subscribed before at this node itself
    QueueConsumer goOn(
            QueueView queue,
            ConsumerSpec spec,
            DeliveryListener listener,
            FarConsumer.@Nullable Earlier earlier) {
        long number = lastConsumer.incrementAndGet();
        FarConsumer consumer =
                new FarConsumer(line, () -> forget(number), number, queue, spec, listener, earlier);
        consumers.put(number, consumer);
        consumer.subscribe();
        return consumer;
    }

    /// Any thread.
    private void subscribe(FarConsumer consumer) {
        line.execute(
                () -> {
                    if (consumers.containsKey(consumer.number()) && line.isOpen()) {
                        consumer.subscribe();
                    }
                });
    }

    private void forget(long consumer) {
        if (consumers.remove(consumer) != null) {
            line.ask(new Ask.Forget(consumer));
        }
    }

    /// They may be on their way to the leader, or not have left.
    @Override
    public boolean waitsForPublishes() {
        return false;
    }

    @Override
    public void get(QueueView queue, boolean autoAck, Consumer<GetOutcome> done) {
        call(
                queue,
                call -> new Ask.Get(call, queue.id(), autoAck),
                answer -> done.accept(got(queue, autoAck, (Tell.Got) answer)),
                refused -> done.accept(new GetOutcome.Failed(refused.reason(), refused.message())));
    }

    private GetOutcome got(QueueView queue, boolean autoAck, Tell.Got answer) {
        Delivery delivery = answer.delivery();
        if (delivery == null) {
            return new GetOutcome.Empty();
        }
        if (!autoAck) {
            got.computeIfAbsent(queue.id(), id -> new Hand()).add(delivery.sequence());
        }
        return new GetOutcome.Got(delivery, answer.readyLeft());
    }

    @Override
    public void settleGot(QueueView queue, long[] sequences, Settlement settlement) {
        Hand hand = got.get(queue.id());
        if (hand != null) {
            long[] ranges = new long[2 * sequences.length];
            for (int i = 0; i < ranges.length; i++) {
                ranges[i] = sequences[i / 2];
            }
            hand.settle(ranges, settlement);
            line.ask(new Ask.SettleGot(queue.id(), settlement, sequences));
        }
    }

    @Override
    public void peek(
            QueueView queue,
            int max,
            long maxBytes,
            Consumer<List<Delivery>> done,
            Consumer<Refused> failed) {
        call(
                queue,
                call -> new Ask.Peek(call, queue.id(), max, maxBytes),
                answer -> done.accept(((Tell.Peeked) answer).deliveries()),
                failed);
    }

    @Override
    public void purge(QueueView queue, Consumer<CountOutcome> done) {
        count(queue, call -> new Ask.Purge(call, queue.id()), done);
    }

    @Override
    public void mayDelete(
            QueueView queue, boolean ifUnused, boolean ifEmpty, Consumer<CountOutcome> done) {
        count(queue, call -> new Ask.MayDelete(call, queue.id(), ifUnused, ifEmpty), done);
    }

    private void count(QueueView queue, LongFunction<Ask> ask, Consumer<CountOutcome> done) {
        call(
                queue,
                ask,
                answer -> done.accept(new CountOutcome.Done(((Tell.Counted) answer).messages())),
                refused ->
                        done.accept(new CountOutcome.Refused(refused.reason(), refused.message())));
    }

    @Override
    public void inspect(QueueView queue, Consumer<QueueStats> done, Consumer<Refused> failed) {
        call(
                queue,
                call -> new Ask.Inspect(call, queue.id()),
                answer -> done.accept(((Tell.Stats) answer).stats()),
                failed);
    }

    private void call(
            QueueView queue,
            LongFunction<Ask> ask,
            Consumer<Tell.Answer> done,
            Consumer<Refused> refused) {
        line.call(
                ask,
                answer -> {
                    if (!(answer instanceof Tell.Refused(long _, Reason reason, String message))) {
                        done.accept(answer);
                    } else if (reason != Reason.NOT_FOUND
                            || !lines.again(queue.id(), () -> call(queue, ask, done, refused))) {
                        refused.accept(
                                message.isEmpty()
                                        ? Refusals.notFound(queue)
                                        : new Refused(reason, message));
                    }
                },
                () -> refused.accept(Refusals.unreachable(queue)));
    }

    @Override
    public void commit(
            List<TargetedMessage> messages,
            List<Settled> settles,
            Durability level,
            Consumer<CommitResult> done) {
        commits.add(new CommitsInTurn.Step(messages, settles, level), done);
    }

    /// For who numbers transactions itself.
    CommitsInTurn.Way commits() {
        return way;
    }

    /// A transaction has settled that, or given it back.
    void committed(Settled one) {
        QueueConsumer from = one.consumer();
        if (FarCommits.atLeader(from) instanceof FarConsumer consumer) {
            consumer.committed(one.sequence());
        } else if (from != null) {
            // It reads a stream at this node, and nobody else knows of it.
            from.settle(one.sequence(), one.sequence(), one.settlement());
        } else {
            Hand hand = got.get(one.queue().id());
            if (hand != null) {
                hand.remove(one.sequence());
            }
        }
    }

    @Override
    public void close(Runnable done) {
        if (copies != null) {
            copies.close();
        }
        if (!line.isOpen()) {
            line.leave();
            done.run();
            return;
        }
        line.callOnce(
                Ask.Close::new,
                answer -> {
                    line.close();
                    done.run();
                },
                () -> {
                    line.leave();
                    done.run();
                });
    }

    // --- hearing ---------------------------------------------------------------------------------

    @Override
    public void opened() {
        consumers.values().forEach(FarConsumer::subscribe);
        got.forEach(
                (queue, hand) -> {
                    if (!hand.isEmpty()) {
                        line.ask(new Ask.Hold(queue, hand.held()));
                    }
                    long[] acknowledged = hand.acknowledged();
                    if (acknowledged.length > 0) {
                        line.ask(new Ask.SettleGot(queue, Settlement.ACK, each(acknowledged)));
                    }
                });
    }

    private static long[] each(long[] ranges) {
        LongStream.Builder all = LongStream.builder();
        for (int i = 0; i < ranges.length; i += 2) {
            LongStream.rangeClosed(ranges[i], ranges[i + 1]).forEach(all);
        }
        return all.build().toArray();
    }

    @Override
    public void told(Tell tell) {
        switch (tell) {
            case Tell.Subscribed(long number, long place) ->
                    to(number, consumer -> consumer.subscribed(place));
            case Tell.NotSubscribed(long number, Reason reason, String message) -> {
                FarConsumer refused = consumers.get(number);
                if (refused != null
                        && (reason != Reason.NOT_FOUND
                                || !lines.again(refused.queue().id(), () -> subscribe(refused)))) {
                    consumers.remove(number);
                    refused.refused(reason, message);
                }
            }
            case Tell.Delivered(long number, Delivery delivery) ->
                    to(number, consumer -> consumer.delivered(delivery));
            case Tell.Ended(long number, String why) -> {
                FarConsumer ended = consumers.remove(number);
                if (ended != null) {
                    ended.ended(why);
                }
            }
            case Tell.TimedOut(long number, long sequence, long timeoutMs) ->
                    to(number, consumer -> consumer.timedOut(sequence, timeoutMs));
            case Tell.Away _, Tell.Proposed _, Tell.Answer _ ->
                    throw new Check.InvariantViolation("a session is told " + tell);
        }
    }

    private void to(long number, Consumer<FarConsumer> event) {
        FarConsumer consumer = consumers.get(number);
        if (consumer != null) {
            event.accept(consumer);
            told.add(consumer);
        }
    }

    @Override
    public void toldAll() {
        told.forEach(FarConsumer::toldAll);
        told.clear();
    }

    /// Consumers wait as long as it takes; who wants to be one now is refused.
    @Override
    public void givenUp() {
        consumers.forEach(
                (number, consumer) -> {
                    if (!consumer.hasBegun() && consumers.remove(number) != null) {
                        Refused why = Refusals.unreachable(consumer.queue());
                        consumer.refused(why.reason(), why.message());
                    }
                });
    }
}
