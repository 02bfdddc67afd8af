package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;
import io.mainstay.messaging.queue.command.QueueCommandCodec;
import io.mainstay.messaging.queue.ingress.Ingress.TargetedMessage;
import io.mainstay.messaging.queue.leader.Before;
import io.mainstay.messaging.queue.leader.CommitResult;
import io.mainstay.messaging.queue.leader.LeaderSession;
import io.mainstay.messaging.queue.leader.LocalSession;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// A session of another node with the queues of one raft group, at the leader. On one executor, which stands for the event loop of the far connection.
final class ServedSession {

    private static final int USUAL_BYTES = 4 << 10;

    private final ServedSessions.Doors doors;
    private final int group;
    private final Executor executor;
    private final Postponed postponed;
    private final Consumer<ByteBuffer> tells;
    private final Runnable closed;
    private final Map<Long, ServedConsumer> consumers = new HashMap<>();

    /// Messages that came before this node knew their queue, and those behind them.
    private final Queue<Ask.Propose> early = new ArrayDeque<>();

    /// Made when it is asked something else than to write to the log.
    private @Nullable LocalSession session;

    /// The other node has ended it, or it goes on elsewhere.
    private boolean over;

    /// In whose place this one comes, until all is said that was there before.
    private @Nullable ServedSession before;

    /// What is told with this turn.
    private SessionWriter out = new SessionWriter(USUAL_BYTES);

    /// @param before a session of the same node that this one follows, or `null`
    /// @param postponed on the same executor
    /// @param tells gets what is for the other node
    /// @param closed runs when the other node ends the session
    ServedSession(
            ServedSessions.Doors doors,
            int group,
            @Nullable ServedSession before,
            Executor executor,
            Postponed postponed,
            Consumer<ByteBuffer> tells,
            Runnable closed) {
        this.doors = doors;
        this.group = group;
        this.before = before;
        this.executor = executor;
        this.postponed = postponed;
        this.tells = tells;
        this.closed = closed;
    }

    int group() {
        return group;
    }

    private LocalSession session() {
        LocalSession known = session;
        if (known == null) {
            known = doors.leader(group, this::turn);
            session = known;
        }
        return known;
    }

    /// Runs what the leader has for the far connection, and sends it off together.
    private void turn(Runnable work) {
        executor.execute(
                () -> {
                    work.run();
                    flush();
                });
    }

    void tell(Tell tell) {
        TellCodec.encode(out, tell);
    }

    private void flush() {
        if (out.bytesWritten() > 0) {
            ByteBuffer told = out.finish();
            out = new SessionWriter(USUAL_BYTES);
            tells.accept(told);
        }
    }

    void asked(Ask ask) {
        switch (ask) {
            case Ask.Open open -> throw new Check.InvariantViolation("opened twice");
            case Ask.Leads _, Ask.AllReady _ ->
                    throw new Check.InvariantViolation("a session is asked " + ask);
            case Ask.Consume consume -> consume(consume);
            case Ask.Hold(long id, long[] ranges) -> {
                QueueView queue = doors.queue(id);
                if (queue != null) {
                    session().keep(queue, ranges, before == null ? null : before.latest());
                }
            }
            case Ask.Ready _ -> ready();
            case Ask.Settle settle -> {
                ServedConsumer consumer = consumers.get(settle.consumer());
                if (consumer != null) {
                    consumer.consumer().settle(settle.ranges(), settle.settlement());
                }
            }
            case Ask.Passed(long number, long bytes) -> {
                ServedConsumer consumer = consumers.get(number);
                if (consumer != null) {
                    consumer.passed(bytes);
                }
            }
            case Ask.Cancel(long call, long number) -> {
                ServedConsumer consumer = consumers.get(number);
                if (consumer == null) {
                    tell(new Tell.Done(call));
                } else {
                    consumer.consumer().cancel(() -> tell(new Tell.Done(call)));
                }
            }
            case Ask.Forget(long number) -> consumers.remove(number);
            case Ask.Get get ->
                    with(
                            get.call(),
                            get.queue(),
                            queue ->
                                    session()
                                            .get(
                                                    queue,
                                                    get.autoAck(),
                                                    outcome -> tell(got(get.call(), outcome))));
            case Ask.SettleGot settle -> {
                QueueView queue = doors.queue(settle.queue());
                if (queue != null) {
                    session().settleGot(queue, settle.sequences(), settle.settlement());
                }
            }
            case Ask.Peek(long call, long id, int max, long maxBytes) ->
                    with(
                            call,
                            id,
                            queue ->
                                    session()
                                            .peek(
                                                    queue,
                                                    max,
                                                    maxBytes,
                                                    found -> tell(new Tell.Peeked(call, found)),
                                                    refused -> refuse(call, refused)));
            case Ask.Purge(long call, long id) ->
                    with(call, id, queue -> session().purge(queue, count(call)));
            case Ask.Inspect(long call, long id) ->
                    with(
                            call,
                            id,
                            queue ->
                                    session()
                                            .inspect(
                                                    queue,
                                                    stats -> tell(new Tell.Stats(call, stats)),
                                                    refused -> refuse(call, refused)));
            case Ask.MayDelete(long call, long id, boolean ifUnused, boolean ifEmpty) ->
                    with(
                            call,
                            id,
                            queue -> session().mayDelete(queue, ifUnused, ifEmpty, count(call)));
            case Ask.Commit commit -> commitWhenKnown(commit);
            case Ask.Close(long call) -> {
                over = true;
                closed.run();
                close(() -> turn(() -> tell(new Tell.Done(call))));
            }
            case Ask.Propose propose -> proposeWhenKnown(propose);
        }
        flush();
    }

    /// Whatever of the time before nobody asked for goes back.
    private void ready() {
        ServedSession earlier = before;
        before = null;
        if (earlier != null) {
            earlier.end();
        }
    }

    private @Nullable LocalSession latest() {
        return session != null || before == null ? session : before.latest();
    }

    private @Nullable ServedConsumer consumer(long number) {
        ServedConsumer known = consumers.get(number);
        return known != null || before == null ? known : before.consumer(number);
    }

    /// The far node cannot be reached: what it has in hand stays there for a while.
    void pause() {
        consumers.values().forEach(consumer -> consumer.window().close());
    }

    /// This node leads the raft group no more.
    void away() {
        tell(new Tell.Away());
        flush();
        end();
    }

    /// The far node does not come back.
    void end() {
        over = true;
        ready();
        if (session != null) {
            session.abandon();
        }
    }

    private void close(Runnable done) {
        LeaderSession known = session;
        if (known == null) {
            done.run();
        } else {
            known.close(done);
        }
    }

    private void with(long call, long id, Consumer<QueueView> work) {
        QueueView queue = doors.queue(id);
        if (queue == null) {
            tell(new Tell.Refused(call, Reason.NOT_FOUND, ""));
        } else {
            work.accept(queue);
        }
    }

    private void refuse(long call, TopologyOutcome.Refused refused) {
        tell(new Tell.Refused(call, refused.reason(), refused.message()));
    }

    private Consumer<CountOutcome> count(long call) {
        return outcome ->
                tell(
                        switch (outcome) {
                            case CountOutcome.Done(long messages) ->
                                    new Tell.Counted(call, messages);
                            case CountOutcome.Refused(Reason reason, String message) ->
                                    new Tell.Refused(call, reason, message);
                        });
    }

    private static Tell got(long call, GetOutcome outcome) {
        return switch (outcome) {
            case GetOutcome.Got(var delivery, long left) -> new Tell.Got(call, delivery, left);
            case GetOutcome.Empty _ -> new Tell.Got(call, null, 0);
            case GetOutcome.Failed(Reason reason, String message) ->
                    new Tell.Refused(call, reason, message);
        };
    }

    private void consume(Ask.Consume ask) {
        QueueView queue = doors.queue(ask.queue());
        if (queue == null) {
            tell(new Tell.NotSubscribed(ask.consumer(), Reason.NOT_FOUND, ""));
            return;
        }
        ServedConsumer served = new ServedConsumer(this, ask.consumer());
        ConsumerSpec wanted = ask.spec();
        ConsumerSpec spec =
                new ConsumerSpec(
                        wanted.tag(),
                        wanted.autoAck(),
                        wanted.exclusive(),
                        wanted.prefetch(),
                        wanted.priority(),
                        served.window(),
                        wanted.offset());
        consumers.put(ask.consumer(), served);
        Ask.Earlier earlier = ask.earlier();
        if (earlier == null) {
            served.begin(session().consume(queue, spec, served));
        } else {
            served.window().take(earlier.waitingBytes());
            ServedConsumer was = before == null ? null : before.consumer(ask.consumer());
            Before known =
                    new Before(
                            was == null ? null : was.consumer(),
                            earlier.place(),
                            earlier.over(),
                            earlier.inHand(),
                            earlier.acknowledged());
            served.begin(session().goOn(queue, spec, served, known));
        }
    }

    void ended(long consumer) {
        consumers.remove(consumer);
    }

    /// A message to a queue that the log does not know yet would be in none.
    private void commitWhenKnown(Ask.Commit ask) {
        postponed.untilDone(
                () -> {
                    boolean known = doors.knows(group, ask.newestQueue(), ask.revision());
                    if (known && !over) {
                        commit(ask);
                    }
                    return known || over;
                },
                () -> turn(() -> tell(new Tell.Committed(ask.call(), CommitResult.FAILED))));
    }

    private void commit(Ask.Commit ask) {
        List<Transaction.Settled> settles = new ArrayList<>();
        for (Ask.Settled one : ask.settles()) {
            QueueView queue = doors.queue(one.queue());
            ServedConsumer consumer = consumers.get(one.consumer());
            QueueConsumer holder = consumer == null ? null : consumer.consumer();
            // Of a queue that is gone there is nothing to settle, nor of a consumer that is.
            if (queue != null && (one.consumer() == 0 || holder != null)) {
                settles.add(
                        new Transaction.Settled(queue, holder, one.sequence(), one.settlement()));
            }
        }
        session()
                .commit(
                        ask.messages().stream()
                                .map(one -> new TargetedMessage(one.message(), one.targets()))
                                .toList(),
                        settles,
                        ask.level(),
                        new Numbered(ask.sender(), ask.number()),
                        result -> turn(() -> tell(new Tell.Committed(ask.call(), result))));
    }

    /// What goes to a queue that the log does not know would be in no queue. The log takes proposals in their order, so those behind it wait, too.
    private void proposeWhenKnown(Ask.Propose ask) {
        early.add(ask);
        if (early.size() == 1) {
            postponed.untilDone(this::proposeKnown, this::refuseEarly);
        }
    }

    private boolean proposeKnown() {
        for (Ask.Propose next = early.peek(); next != null && !over; next = early.peek()) {
            if (!doors.knows(group, next.newestQueue(), next.revision())) {
                return false;
            }
            early.remove();
            propose(next);
        }
        early.clear();
        return true;
    }

    private void refuseEarly() {
        List<Ask.Propose> refused = List.copyOf(early);
        early.clear();
        refused.forEach(
                ask ->
                        answer(
                                ask,
                                new ProposalOutcome.Rejected(
                                        ProposalOutcome.Reason.UNAVAILABLE,
                                        "a queue is not known here yet")));
    }

    private void answer(Ask.Propose ask, ProposalOutcome outcome) {
        turn(() -> tell(new Tell.Proposed(ask.call(), outcome)));
    }

    private void propose(Ask.Propose ask) {
        ByteBuffer commands = ask.commands();
        Proposal proposal =
                new Proposal(
                        ask.level(),
                        outcome -> answer(ask, outcome),
                        commands.remaining() + QueueCommandCodec.NUMBERED_BYTES);
        QueueCommand numbered = new Numbered(ask.sender(), ask.number());
        proposal.add(
                MachineId.QUEUES,
                QueueCommandCodec.version(numbered),
                QueueCommandCodec.encode(numbered));
        while (commands.hasRemaining()) {
            int bytes = commands.getInt();
            int machine = commands.get();
            Check.that(machine == MachineId.QUEUES.number(), "a command for machine %d", machine);
            int version = commands.get() & 0xff;
            proposal.add(MachineId.QUEUES, version, commands.slice(commands.position(), bytes));
            commands.position(commands.position() + bytes);
        }
        doors.log(group).propose(proposal);
    }
}
