package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.delay.DelayedExchangeContext;
import io.mainstay.messaging.queue.delay.DelayedExchangeManager;
import io.mainstay.messaging.queue.flow.ThrottledQueues;
import io.mainstay.messaging.queue.state.DelayedExchangeState;
import io.mainstay.messaging.queue.state.QueueStateListener;
import io.mainstay.messaging.queue.state.QueueMachine;
import io.mainstay.messaging.queue.state.QueueMemory;
import io.mainstay.messaging.queue.state.QueueState;
import io.mainstay.messaging.queue.state.RejectedMessage;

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
public final class QueueDispatcher implements QueueStateListener, DelayedExchangeContext {

    private static final Logger LOG = LoggerFactory.getLogger(QueueDispatcher.class);

    /// How often there is a tick at least.
    public static final int IDLE_TICK_MS = 50;

    /// What could not be logged, or not dead-lettered, is tried again after so long.
    static final long RETRY_BACKOFF_MS = 100;

    private static final long NEVER = -1;

    private final RaftGroup group;
    private final QueueMachine machine;
    private final DispatcherContext context;
    private final Map<Long, AbstractLeaderQueue> queues = new HashMap<>();
    private final MessageLoader messageLoader;
    private final DelayedExchangeManager delayedExchanges;
    private final StreamReplicaManager streamReplicas;
    private final QueueHousekeeper housekeeper;
    private final DispatcherInbox inbox = new DispatcherInbox();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Set<AbstractLeaderQueue> dirty = new LinkedHashSet<>();
    private final Set<SessionOutbox> outboxes = new LinkedHashSet<>();
    private final DispatcherTimers timers = new DispatcherTimers();
    private final DispatcherLogWriter logWriter = new DispatcherLogWriter(this);

    /// See [#requestIterationAfter]. Written by the apply thread.
    private volatile long iterationAfterMs = Long.MAX_VALUE;

    /// Counts the times when this node began to lead.
    private int leadershipEpoch;

    /// What clients have in hand is not known yet: nothing is given away, and what they ask waits.
    private boolean recovering;

    /// The highest id of a queue that the log knows, or is about to.
    private volatile long newestQueue = Long.MIN_VALUE;

    private boolean iterating;

    public QueueDispatcher(RaftGroup group, QueueMachine machine, DispatcherContext context) {
        this.group = group;
        this.machine = machine;
        this.context = context;
        this.messageLoader = new MessageLoader(group, machine, context::executeRead);
        this.delayedExchanges = new DelayedExchangeManager(machine, this);
        this.housekeeper = new QueueHousekeeper(this, machine);
        this.streamReplicas = new StreamReplicaManager(this, group, machine);
    }

    // --- for queues ------------------------------------------------------------------------------

    /// The raft group's time, by which entries are stamped and is judged what is due.
    @Override
    public long nowMs() {
        return group.timeMs();
    }

    long monotonicMs() {
        return context.monotonicMs();
    }

    ThrottledQueues throttledQueues() {
        return context.throttledQueues();
    }

    long consumerTimeoutMs() {
        return context.consumerTimeoutMs();
    }

    @Override
    public TopologyView topology() {
        return context.topologyView();
    }

    /// `null`: nothing is traced.
    @Nullable MessageSpanFactory traces() {
        return context.tracer();
    }

    @Override
    public MessageLoader messageLoader() {
        return messageLoader;
    }

    /// What queues may keep in the heap.
    QueueMemory memory() {
        return machine.memory();
    }

    void publish(OutgoingMessage message, List<QueueView> targets, PublishListener listener) {
        context.publish(message, targets, listener, this);
    }

    /// Waits for messages that were published before and that the log does not have yet.
    ///
    /// @param callback runs in a turn once they are in their queues, or refused
    /// @return false if there are none: then `callback` does not run
    boolean awaitPendingPublishes(Runnable callback) {
        return context.awaitPendingPublishes(group.id(), () -> submit(callback));
    }

    /// The queue deletes itself. `done` runs on the apply thread, also if it could not; if nobody
    /// leads the group any more, `onUnavailable` runs in its place, on any thread.
    void deleteQueue(QueueView view, Runnable done, Runnable onUnavailable) {
        context.deleteQueue(view, () -> requestTeardown(done, onUnavailable));
    }

    /// Sends a command into the log at once, beside what is logged at the end of turns. `done` runs on any thread.
    @Override
    public void proposeControl(QueueCommand command, Consumer<ProposalOutcome> done) {
        proposeControl(List.of(command), Durability.QUORUM_FSYNC, done);
    }

    void proposeControl(List<QueueCommand> commands, Durability durability, Consumer<ProposalOutcome> done) {
        context.proposeControl(group.id(), commands, durability, done);
    }

    /// Why nothing can be asked of a queue of this group. Any thread.
    TopologyOutcome.Rejected inaccessibleRejection(QueueView queue) {
        return QueueRejections.inaccessible(queue, group.name());
    }

    /// Whether this node leads the group. Any thread.
    public boolean isLeader() {
        return inbox.isLeader();
    }

    /// See [RaftGroup#isReplicated].
    boolean isReplicated() {
        return group.isReplicated();
    }

    @Nullable AbstractLeaderQueue queue(long id) {
        return queues.get(id);
    }

    void enqueueCommand(QueueCommand command) {
        logWriter.add(command);
    }

    /// What is settled goes to the log with this turn.
    void flushSettlements() {
        logWriter.flushSettlements();
    }

    void markForFlush(SessionOutbox outbox) {
        outboxes.add(outbox);
    }

    /// Whether it is there, and this node leads it.
    boolean isActive(AbstractLeaderQueue queue) {
        return queues.get(queue.view.id()) == queue;
    }

    void markDirty(AbstractLeaderQueue queue) {
        if (queue instanceof StreamReplica replica) {
            streamReplicas.markDirty(replica);
        } else {
            dirty.add(queue);
        }
    }

    /// Streams that are read here whoever leads.
    StreamReplicaManager streamReplicas() {
        return streamReplicas;
    }

    /// Readers of a copy came, went or got something.
    void reportReplicaStats(StreamReplica stream) {
        context.reportReplicaStats(stream.view, stream.stats());
    }

    void wake(AbstractLeaderQueue queue, long atMs) {
        if (atMs < queue.wakeAtMs || queue.wakeAtMs <= nowMs()) {
            queue.wakeAtMs = atMs;
            // By its id: it may be gone long before.
            long id = queue.view.id();
            runAt(atMs, () -> wake(queues.get(id)));
        }
    }

    private void wake(@Nullable AbstractLeaderQueue queue) {
        if (queue != null && queue.wakeAtMs <= nowMs()) {
            queue.wakeAtMs = NEVER;
            queue.onWakeUp();
            markDirty(queue);
        }
    }

    void retryLater(Runnable work, AbstractLeaderQueue queue) {
        timers.schedule(
                nowMs() + RETRY_BACKOFF_MS,
                queue instanceof StreamReplica,
                () -> {
                    work.run();
                    markDirty(queue);
                });
    }

    @Override
    public void runAt(long atMs, Runnable work) {
        timers.schedule(atMs, false, work);
    }

    /// There is to be a turn within [#IDLE_TICK_MS] after that time: nobody is woken for it in
    /// particular.
    void requestIterationAfter(long atMs) {
        iterationAfterMs = Math.min(iterationAfterMs, atMs);
    }

    // --- for delayed exchanges ------------------------------------------------------------------

    @Override
    public QueueSession openPublishSession() {
        return context.openPublishSession(this);
    }

    @Override
    public void runGuarded(Runnable work) {
        runSafely(work);
    }

    @Override
    public void reportStats(QueueView exchange, QueueStats stats) {
        context.reportStats(exchange, stats);
    }

    @Override
    public void removeStats(long exchange) {
        context.removeStats(exchange);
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
        context.requestTick();
    }

    /// Runs `work` as [#submit] does, once this node leads the group; what waits for that too long
    /// is refused. Any thread.
    ///
    /// @param reject runs in the place of `work`, on any thread; must not touch what is the apply
    ///     thread's
    void request(Runnable work, Runnable reject) {
        request(work, reject, DispatcherInbox.Kind.ORDINARY);
    }

    /// As [#request], of something that was there before this node led the group, or before a session: others wait for it.
    void requestResume(Runnable work, Runnable reject) {
        request(work, reject, DispatcherInbox.Kind.RESUME);
    }

    /// As [#request] for the end of something that is gone with the leadership: waits for nobody.
    void requestTeardown(Runnable work, Runnable onUnavailable) {
        request(work, onUnavailable, DispatcherInbox.Kind.TEARDOWN);
    }

    /// As [#request], of something for which others wait: with the next turn, or not at all.
    void requestUrgent(Runnable work, Runnable onUnavailable) {
        request(work, onUnavailable, DispatcherInbox.Kind.URGENT);
    }

    private void request(Runnable work, Runnable reject, DispatcherInbox.Kind kind) {
        inbox.add(work, reject, kind);
        schedule();
    }

    /// There is to be a turn. Any thread.
    void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            group.execute(
                    this::runIteration,
                    () -> {
                        scheduled.set(false);
                        context.requestTick();
                    });
        }
    }

    void submit(Runnable work, AbstractLeaderQueue queue) {
        submit(
                () -> {
                    work.run();
                    markDirty(queue);
                });
    }

    /// Asks for a turn if a timer is due, or if something was asked while the group was out of
    /// service, and refuses what has waited too long for it. The ticker's thread.
    ///
    /// @return whether the next call is to come within milliseconds; otherwise [#IDLE_TICK_MS] are
    ///     soon enough, unless it [hurries][DispatcherContext#requestTick]
    public boolean tick() {
        long now = nowMs();
        boolean hasRequests = !inbox.isEmpty();
        if (timers.isDue(now) || iterationAfterMs <= now || hasRequests) {
            schedule();
        }
        inbox.rejectOverdue(
                monotonicMs(), () -> group.isPermanentlyFenced() || context.hasRemoteLeader(group.id()));
        streamReplicas.tick(monotonicMs());
        return hasRequests || timers.isDue(now + IDLE_TICK_MS);
    }

    /// The queue at its leader; `null` if it is gone. Marks it for the turn. Apply thread.
    @Nullable AbstractLeaderQueue markAndGet(long id) {
        AbstractLeaderQueue queue = queues.get(id);
        if (queue != null) {
            markDirty(queue);
        }
        return queue;
    }

    // --- life ------------------------------------------------------------------------------------

    /// This node leads the group. Apply thread.
    public void onLeadershipGained() {
        inbox.onLeadershipGained();
        logWriter.onLeadershipGained();
        int epoch = ++leadershipEpoch;
        recovering = context.awaitUnackedRecovery(group.id(), () -> submit(() -> onRecoveryCompleted(epoch)));
        Collection<QueueView> known = context.queuesOf(group.id());
        queues.clear();
        delayedExchanges.onLeadershipLost();
        known.forEach(this::add);
        delayedExchanges.deleteOrphans();
        for (QueueState state : machine.queues()) {
            AbstractLeaderQueue queue = queues.get(state.id());
            if (queue != null) {
                queue.onTakenOver(state);
                queue.onApplied();
            } else {
                // The node stopped between the deletion in the topology and here.
                housekeeper.delete(state.id());
            }
        }
        dirty.addAll(queues.values());
        runIteration();
    }

    /// Whether it is still asked what clients have in hand.
    boolean isRecovering() {
        return recovering;
    }

    private void onRecoveryCompleted(int epoch) {
        if (epoch == leadershipEpoch && recovering) {
            recovering = false;
            dirty.addAll(queues.values());
            schedule();
        }
    }

    /// The highest id among the queues that the log knows, or will before anything that is proposed from here on. Any thread.
    public long newestQueue() {
        return newestQueue;
    }

    /// This node leads the group no more. Apply thread.
    public void onLeadershipLost() {
        inbox.onLeadershipLost();
        leadershipEpoch++;
        recovering = false;
        queues.values().forEach(queue -> queue.shutDown(inaccessibleRejection(queue.view)));
        delayedExchanges.onLeadershipLost();
        flushOutboxes();
        queues.clear();
        dirty.clear();
        logWriter.onLeadershipLost();
        timers.cancelLeaderTimers();
        housekeeper.onLeadershipLost();
        iterationAfterMs = Long.MAX_VALUE;
    }

    private void add(QueueView view) {
        register(view);
        newestQueue = Math.max(newestQueue, view.id());
    }

    private void register(QueueView view) {
        if (view.type() == QueueView.Type.DELAYED) {
            delayedExchanges.add(view);
            return;
        }
        AbstractLeaderQueue queue = AbstractLeaderQueue.of(this, view);
        queues.put(view.id(), queue);
        queue.markUsed();
        QueueState state = machine.queue(view.id());
        if (state == null || !RejectLimits.of(view.settings()).matches(state)) {
            housekeeper.open(view);
        }
    }

    /// Opens those that are new, before anybody sees them in the topology. [#onTopologyChanged]
    /// follows. Apply thread.
    public void onQueuesDeclared(Collection<QueueView> changed) {
        if (isLeader()) {
            changed.stream().filter(view -> !queues.containsKey(view.id())).forEach(this::add);
        }
    }

    /// Queues were declared, deleted or have other settings. Apply thread.
    public void onTopologyChanged(Collection<QueueView> changed, Collection<Long> deletedIds) {
        streamReplicas.onDeleted(deletedIds);
        if (!isLeader()) {
            flushOutboxes();
            return;
        }
        for (long id : deletedIds) {
            AbstractLeaderQueue queue = queues.remove(id);
            if (queue != null) {
                context.reportStats(queue.view, queue.stats());
                queue.shutDown(QueueRejections.notFound(queue.view));
                dirty.remove(queue);
                logWriter.removeQueue(queue);
                context.removeStats(id);
            }
            delayedExchanges.remove(id);
            housekeeper.delete(id);
        }
        for (QueueView view : changed) {
            AbstractLeaderQueue queue = queues.get(view.id());
            if (queue == null) {
                add(view);
            } else {
                RejectLimits previous = RejectLimits.of(queue.view.settings());
                queue.view = view;
                queue.onSettingsChanged();
                dirty.add(queue);
                if (!previous.equals(RejectLimits.of(view.settings()))) {
                    housekeeper.open(view);
                }
            }
        }
        runIteration();
    }

    @Override
    public void onApplied(Collection<QueueState> changed, Collection<Long> deleted) {
        streamReplicas.onApplied(changed, deleted);
        if (isLeader()) {
            changed.forEach(this::onQueueChanged);
            runIteration();
        } else if (streamReplicas.hasWork()) {
            runIteration();
        }
    }

    @Override
    public void onDelayedExchangesChanged(Collection<DelayedExchangeState> exchanges) {
        if (isLeader()) {
            delayedExchanges.onApplied(exchanges);
        }
    }

    @Override
    public void onPublishesRejected(Collection<RejectedMessage> messages) {
        if (isLeader()) {
            for (RejectedMessage rejected : messages) {
                AbstractLeaderQueue queue = queues.get(rejected.queue());
                if (queue != null) {
                    runSafely(() -> queue.onPublishRejected(rejected));
                }
            }
        }
    }

    private void onQueueChanged(QueueState state) {
        AbstractLeaderQueue queue = queues.get(state.id());
        if (queue != null) {
            queue.onOpened(state);
            queue.onApplied();
            dirty.add(queue);
        }
    }

    @Override
    public void onRestored(Collection<QueueState> states) {
        // Leadership is told anew after a restore.
        streamReplicas.onRestored();
        if (streamReplicas.hasWork()) {
            schedule();
        }
    }

    // --- turns -----------------------------------------------------------------------------------

    /// Never throws: what goes wrong with one queue must not fence the group, whose state is sound.
    private void runIteration() {
        scheduled.set(false);
        if (iterating) {
            return;
        }
        iterating = true;
        try {
            inbox.run(recovering);
            if (iterationAfterMs <= nowMs()) {
                iterationAfterMs = Long.MAX_VALUE;
            }
            timers.runDue(nowMs());
            boolean more = streamReplicas.deliver();
            if (!recovering) {
                for (AbstractLeaderQueue queue : List.copyOf(dirty)) {
                    dirty.remove(queue);
                    more |= deliver(queue);
                }
            }
            timers.requestIterationAt(delayedExchanges.routeDue(nowMs()));
            if (isLeader()) {
                housekeeper.scheduleExpiry();
                logWriter.proposeIfDue();
            }
            flushOutboxes();
            if (timers.isDue(nowMs() + IDLE_TICK_MS)) {
                context.requestTick();
            }
            if (more || isLeader() && !recovering && !inbox.isEmpty()) {
                // Also for who settled just when a delivery began to wait for that.
                schedule();
            }
        } finally {
            iterating = false;
        }
    }

    private boolean deliver(AbstractLeaderQueue queue) {
        boolean[] more = new boolean[1];
        runSafely(() -> more[0] = queue.deliver());
        if (more[0]) {
            dirty.add(queue);
        }
        if (!queue.settlements.isEmpty()) {
            logWriter.onSettled(queue);
        }
        if (isActive(queue)) {
            context.reportStats(queue.view, queue.stats());
        }
        return more[0];
    }

    static void runSafely(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.error("A queue dispatcher task failed; continuing with the remaining tasks", e);
        }
    }

    void flushOutboxes() {
        outboxes.forEach(SessionOutbox::flush);
        outboxes.clear();
    }

    /// Numbers of a queue, exact after what was asked before. Apply thread.
    QueueStats stats(long id) {
        AbstractLeaderQueue queue = queues.get(id);
        return queue == null ? QueueStats.NONE : queue.stats();
    }

    /// A session is gone. Apply thread.
    void closeSession(SessionOutbox outbox, CompletionCountdown countdown) {
        for (AbstractLeaderQueue queue : List.copyOf(outbox.queues)) {
            queue.closeSession(outbox, countdown);
            queue.detachSession(outbox);
            markDirty(queue);
        }
        logWriter.flushSettlements();
        outbox.queues.clear();
    }
}
