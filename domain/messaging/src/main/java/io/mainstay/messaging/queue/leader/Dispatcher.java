package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.api.MessageTraces;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.bodies.StoredBodies;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.delay.DelayPort;
import io.mainstay.messaging.queue.delay.Delays;
import io.mainstay.messaging.queue.flow.FlowingQueues;
import io.mainstay.messaging.queue.state.DelayedState;
import io.mainstay.messaging.queue.state.QueueListener;
import io.mainstay.messaging.queue.state.QueueMachine;
import io.mainstay.messaging.queue.state.QueueMemory;
import io.mainstay.messaging.queue.state.QueueState;
import io.mainstay.messaging.queue.state.Refused;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Gives the messages of one data group to consumers, as long as this node leads the group.
///
/// Everything here runs on the group's apply thread: after entries were applied, and when somebody asked for something ([#submit]). A turn does what was
/// asked, gives away what is ready, hands each session what is for it, and logs what was settled: one command list under way at a time, so that what is
/// settled meanwhile goes together, and acknowledgements wait a moment for others.
public final class Dispatcher implements QueueListener, DelayPort {

    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

    /// How often there is a tick at least.
    public static final int RESTING_MS = 50;

    /// What could not be logged, or not dead-lettered, is tried again after so long.
    static final long AGAIN_MS = 100;

    private static final long NEVER = -1;

    private final RaftGroup group;
    private final QueueMachine machine;
    private final DispatcherPort port;
    private final Map<Long, LedQueue> queues = new HashMap<>();
    private final StoredBodies bodies;
    private final Delays delays;
    private final StreamCopies copies;
    private final Upkeep upkeep;
    private final Inbox inbox = new Inbox();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Set<LedQueue> dirty = new LinkedHashSet<>();
    private final Set<Outlet> outlets = new LinkedHashSet<>();
    private final TurnTimers timers = new TurnTimers();
    private final TurnLog log = new TurnLog(this);

    /// See [#turnAfter]. Written by the apply thread.
    private volatile long turnAfterMs = Long.MAX_VALUE;

    /// Counts the times when this node began to lead.
    private int reign;

    /// What clients have in hand is not known yet: nothing is given away, and what they ask waits.
    private boolean claimed;

    /// The highest id of a queue that the log knows, or is about to.
    private volatile long newestQueue = Long.MIN_VALUE;

    private boolean turning;

    public Dispatcher(RaftGroup group, QueueMachine machine, DispatcherPort port) {
        this.group = group;
        this.machine = machine;
        this.port = port;
        this.bodies = new StoredBodies(group, machine, port::read);
        this.delays = new Delays(machine, this);
        this.upkeep = new Upkeep(this, machine);
        this.copies = new StreamCopies(this, group, machine);
    }

    // --- for queues ------------------------------------------------------------------------------

    /// The raft group's time, by which entries are stamped and is judged what is due.
    @Override
    public long nowMs() {
        return group.timeMs();
    }

    long monotonicMs() {
        return port.monotonicMs();
    }

    FlowingQueues flowing() {
        return port.flowing();
    }

    long consumerTimeoutMs() {
        return port.consumerTimeoutMs();
    }

    @Override
    public TopologyView topology() {
        return port.topologyView();
    }

    /// `null`: nothing is traced.
    @Nullable MessageTraces traces() {
        return port.traces();
    }

    @Override
    public StoredBodies bodies() {
        return bodies;
    }

    /// What queues may keep in the heap.
    QueueMemory memory() {
        return machine.memory();
    }

    void publish(OutgoingMessage message, List<QueueView> targets, PublishListener listener) {
        port.publish(message, targets, listener, this);
    }

    /// Waits for messages that were published before and that the log does not have yet.
    ///
    /// @param then runs in a turn once they are in their queues, or refused
    /// @return false if there are none: then `then` does not run
    boolean awaitPublished(Runnable then) {
        return port.awaitTaken(group.id(), () -> submit(then));
    }

    /// The queue deletes itself. `done` runs on the apply thread, also if it could not; if nobody leads the group any more, `away` runs in its place, on any
    /// thread.
    void deleteQueue(QueueView view, Runnable done, Runnable away) {
        port.deleteQueue(view, () -> farewell(done, away));
    }

    /// Sends a command into the log at once, beside what is logged at the end of turns. `done` runs on any thread.
    @Override
    public void control(QueueCommand command, Consumer<ProposalOutcome> done) {
        control(List.of(command), Durability.QUORUM_FSYNC, done);
    }

    void control(List<QueueCommand> commands, Durability level, Consumer<ProposalOutcome> done) {
        port.control(group.id(), commands, level, done);
    }

    /// Why nothing can be asked of a queue of this group. Any thread.
    TopologyOutcome.Refused inaccessible(QueueView queue) {
        return Refusals.inaccessible(queue, group.name());
    }

    /// Whether this node leads the group. Any thread.
    public boolean leading() {
        return inbox.isLeading();
    }

    /// See [RaftGroup#isReplicated].
    boolean isReplicated() {
        return group.isReplicated();
    }

    @Nullable LedQueue queue(long id) {
        return queues.get(id);
    }

    void log(QueueCommand command) {
        log.add(command);
    }

    /// What is settled goes to the log with this turn.
    void settleNow() {
        log.settleNow();
    }

    void hasEvents(Outlet outlet) {
        outlets.add(outlet);
    }

    /// Whether it is there, and this node leads it.
    boolean leads(LedQueue queue) {
        return queues.get(queue.view.id()) == queue;
    }

    void touch(LedQueue queue) {
        if (queue instanceof StreamCopy copy) {
            copies.touch(copy);
        } else {
            dirty.add(queue);
        }
    }

    /// Streams that are read here whoever leads.
    StreamCopies copies() {
        return copies;
    }

    /// Readers of a copy came, went or got something.
    void readHere(StreamCopy stream) {
        port.readHere(stream.view, stream.stats());
    }

    void wake(LedQueue queue, long atMs) {
        if (atMs < queue.wakeAtMs || queue.wakeAtMs <= nowMs()) {
            queue.wakeAtMs = atMs;
            // By its id: it may be gone long before.
            long id = queue.view.id();
            at(atMs, () -> wake(queues.get(id)));
        }
    }

    private void wake(@Nullable LedQueue queue) {
        if (queue != null && queue.wakeAtMs <= nowMs()) {
            queue.wakeAtMs = NEVER;
            queue.woken();
            touch(queue);
        }
    }

    void later(Runnable work, LedQueue queue) {
        timers.at(
                nowMs() + AGAIN_MS,
                queue instanceof StreamCopy,
                () -> {
                    work.run();
                    touch(queue);
                });
    }

    @Override
    public void at(long atMs, Runnable work) {
        timers.at(atMs, false, work);
    }

    /// There is to be a turn within [#RESTING_MS] after that time: nobody is woken for it in particular.
    void turnAfter(long atMs) {
        turnAfterMs = Math.min(turnAfterMs, atMs);
    }

    // --- for delayed exchanges ------------------------------------------------------------------

    @Override
    public QueueSession publisher() {
        return port.publisher(this);
    }

    @Override
    public void attempt(Runnable work) {
        guarded(work);
    }

    @Override
    public void stats(QueueView exchange, QueueStats stats) {
        port.stats(exchange, stats);
    }

    @Override
    public void forget(long exchange) {
        port.forget(exchange);
    }

    // --- for others ------------------------------------------------------------------------------

    /// Runs `work` on the apply thread, in order, and gives away what became ready. Any thread.
    @Override
    public void submit(Runnable work) {
        inbox.add(work);
        schedule();
    }

    /// As [#submit], but with the next turn, and with the next tick at the latest.
    void submitLazily(Runnable work) {
        inbox.add(work);
        port.hurry();
    }

    /// Runs `work` as [#submit] does, once this node leads the group; what waits for that too long is refused. Any thread.
    ///
    /// @param refuse runs in the place of `work`, on any thread; must not touch what is the apply thread's
    void request(Runnable work, Runnable refuse) {
        request(work, refuse, Inbox.Kind.ORDINARY);
    }

    /// As [#request], of something that was there before this node led the group, or before a session: others wait for it.
    void goOn(Runnable work, Runnable refuse) {
        request(work, refuse, Inbox.Kind.EARLIER);
    }

    /// As [#request] for the end of something that is gone with the leadership: waits for nobody.
    void farewell(Runnable work, Runnable away) {
        request(work, away, Inbox.Kind.FAREWELL);
    }

    /// As [#request], of something for which others wait: with the next turn, or not at all.
    void attend(Runnable work, Runnable away) {
        request(work, away, Inbox.Kind.URGENT);
    }

    private void request(Runnable work, Runnable refuse, Inbox.Kind kind) {
        inbox.add(work, refuse, kind);
        schedule();
    }

    /// There is to be a turn. Any thread.
    void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            group.execute(
                    this::turn,
                    () -> {
                        scheduled.set(false);
                        port.hurry();
                    });
        }
    }

    void submit(Runnable work, LedQueue queue) {
        submit(
                () -> {
                    work.run();
                    touch(queue);
                });
    }

    /// Asks for a turn if a timer is due, or if something was asked while the group was out of service, and refuses what has waited too long for it. The
    /// ticker's thread.
    ///
    /// @return whether the next call is to come within milliseconds; otherwise [#RESTING_MS] are soon enough, unless it [hurries][DispatcherPort#hurry]
    public boolean tick() {
        long now = nowMs();
        boolean asked = !inbox.isEmpty();
        if (timers.isDue(now) || turnAfterMs <= now || asked) {
            schedule();
        }
        inbox.refuseLate(
                monotonicMs(), () -> group.isPermanentlyFenced() || port.isLedElsewhere(group.id()));
        copies.tick(monotonicMs());
        return asked || timers.isDue(now + RESTING_MS);
    }

    /// The queue at its leader; `null` if it is gone. Marks it for the turn. Apply thread.
    @Nullable LedQueue use(long id) {
        LedQueue queue = queues.get(id);
        if (queue != null) {
            touch(queue);
        }
        return queue;
    }

    // --- life ------------------------------------------------------------------------------------

    /// This node leads the group. Apply thread.
    public void gained() {
        inbox.gained();
        log.gained();
        int present = ++reign;
        claimed = port.awaitClaims(group.id(), () -> submit(() -> claimsEnded(present)));
        Collection<QueueView> known = port.queuesOf(group.id());
        queues.clear();
        delays.end();
        known.forEach(this::add);
        delays.deleteUnknown();
        for (QueueState state : machine.queues()) {
            LedQueue queue = queues.get(state.id());
            if (queue != null) {
                queue.takenOver(state);
                queue.applied();
            } else {
                // The node stopped between the deletion in the topology and here.
                upkeep.delete(state.id());
            }
        }
        dirty.addAll(queues.values());
        turn();
    }

    /// Whether it is still asked what clients have in hand.
    boolean isClaimed() {
        return claimed;
    }

    private void claimsEnded(int present) {
        if (present == reign && claimed) {
            claimed = false;
            dirty.addAll(queues.values());
            schedule();
        }
    }

    /// The highest id among the queues that the log knows, or will before anything that is proposed from here on. Any thread.
    public long newestQueue() {
        return newestQueue;
    }

    /// This node leads the group no more. Apply thread.
    public void lost() {
        inbox.lost();
        reign++;
        claimed = false;
        queues.values().forEach(queue -> queue.end(inaccessible(queue.view)));
        delays.end();
        flushOutlets();
        queues.clear();
        dirty.clear();
        log.lost();
        timers.forgetThoseOfLeader();
        upkeep.lost();
        turnAfterMs = Long.MAX_VALUE;
    }

    private void add(QueueView view) {
        begin(view);
        newestQueue = Math.max(newestQueue, view.id());
    }

    private void begin(QueueView view) {
        if (view.type() == QueueView.Type.DELAYED) {
            delays.add(view);
            return;
        }
        LedQueue queue = LedQueue.of(this, view);
        queues.put(view.id(), queue);
        queue.used();
        QueueState state = machine.queue(view.id());
        if (state == null || !RejectLimits.of(view.settings()).areThoseOf(state)) {
            upkeep.open(view);
        }
    }

    /// Opens those that are new, before anybody sees them in the topology. [#topologyChanged] follows. Apply thread.
    public void coming(Collection<QueueView> changed) {
        if (leading()) {
            changed.stream().filter(view -> !queues.containsKey(view.id())).forEach(this::add);
        }
    }

    /// Queues were declared, deleted or have other settings. Apply thread.
    public void topologyChanged(Collection<QueueView> changed, Collection<Long> gone) {
        copies.gone(gone);
        if (!leading()) {
            flushOutlets();
            return;
        }
        for (long id : gone) {
            LedQueue queue = queues.remove(id);
            if (queue != null) {
                port.stats(queue.view, queue.stats());
                queue.end(Refusals.notFound(queue.view));
                dirty.remove(queue);
                log.forget(queue);
                port.forget(id);
            }
            delays.remove(id);
            upkeep.delete(id);
        }
        for (QueueView view : changed) {
            LedQueue queue = queues.get(view.id());
            if (queue == null) {
                add(view);
            } else {
                RejectLimits before = RejectLimits.of(queue.view.settings());
                queue.view = view;
                queue.changed();
                dirty.add(queue);
                if (!before.equals(RejectLimits.of(view.settings()))) {
                    upkeep.open(view);
                }
            }
        }
        turn();
    }

    @Override
    public void applied(Collection<QueueState> changed, Collection<Long> deleted) {
        copies.applied(changed, deleted);
        if (leading()) {
            changed.forEach(this::opened);
            turn();
        } else if (copies.isWaiting()) {
            turn();
        }
    }

    @Override
    public void delayed(Collection<DelayedState> exchanges) {
        if (leading()) {
            delays.applied(exchanges);
        }
    }

    @Override
    public void refused(Collection<Refused> messages) {
        if (leading()) {
            for (Refused one : messages) {
                LedQueue queue = queues.get(one.queue());
                if (queue != null) {
                    guarded(() -> queue.refused(one));
                }
            }
        }
    }

    private void opened(QueueState state) {
        LedQueue queue = queues.get(state.id());
        if (queue != null) {
            queue.opened(state);
            queue.applied();
            dirty.add(queue);
        }
    }

    @Override
    public void restored(Collection<QueueState> states) {
        // Leadership is told anew after a restore.
        copies.restored();
        if (copies.isWaiting()) {
            schedule();
        }
    }

    // --- turns -----------------------------------------------------------------------------------

    /// Never throws: what goes wrong with one queue must not fence the group, whose state is sound.
    private void turn() {
        scheduled.set(false);
        if (turning) {
            return;
        }
        turning = true;
        try {
            inbox.run(claimed);
            if (turnAfterMs <= nowMs()) {
                turnAfterMs = Long.MAX_VALUE;
            }
            timers.run(nowMs());
            boolean more = copies.deliver();
            if (!claimed) {
                for (LedQueue queue : List.copyOf(dirty)) {
                    dirty.remove(queue);
                    more |= deliver(queue);
                }
            }
            timers.turnAt(delays.work(nowMs()));
            if (leading()) {
                upkeep.letTimePass();
                log.send();
            }
            flushOutlets();
            if (timers.isDue(nowMs() + RESTING_MS)) {
                port.hurry();
            }
            if (more || leading() && !claimed && !inbox.isEmpty()) {
                // Also for who settled just when a delivery began to wait for that.
                schedule();
            }
        } finally {
            turning = false;
        }
    }

    private boolean deliver(LedQueue queue) {
        boolean[] more = new boolean[1];
        guarded(() -> more[0] = queue.deliver());
        if (more[0]) {
            dirty.add(queue);
        }
        if (!queue.settles.isEmpty()) {
            log.settled(queue);
        }
        if (leads(queue)) {
            port.stats(queue.view, queue.stats());
        }
        return more[0];
    }

    static void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.error("a turn of messaging failed in part; the rest goes on", e);
        }
    }

    void flushOutlets() {
        outlets.forEach(Outlet::flush);
        outlets.clear();
    }

    /// Numbers of a queue, exact after what was asked before. Apply thread.
    QueueStats stats(long id) {
        LedQueue queue = queues.get(id);
        return queue == null ? QueueStats.NONE : queue.stats();
    }

    /// A session is gone. Apply thread.
    void close(Outlet outlet, Countdown left) {
        for (LedQueue queue : List.copyOf(outlet.queues)) {
            queue.close(outlet, left);
            queue.forget(outlet);
            touch(queue);
        }
        log.settleNow();
        outlet.queues.clear();
    }
}
