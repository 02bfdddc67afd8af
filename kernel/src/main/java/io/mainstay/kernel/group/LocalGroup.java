package io.mainstay.kernel.group;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/// What a group's driver half ([GroupEngine]) and apply half ([GroupApplier]) share, and the door
/// for everybody else.
final class LocalGroup implements RaftGroup {

    private static final Logger LOG = LoggerFactory.getLogger(LocalGroup.class);

    final GroupInfo info;
    final int id;
    final String name;
    final int nodeId;
    final Journal journal;
    final Clock clock;
    final GroupClock time;
    final Queue<Proposal> proposals = new ConcurrentLinkedQueue<>();
    final Queue<ReadIndex.Read> readRequests = new ConcurrentLinkedQueue<>();
    final Queue<Runnable> driverTasks = new ConcurrentLinkedQueue<>();
    final ProposalForwarder forwarder;
    final PendingProposals pending = new PendingProposals(this);
    final List<LeadershipListener> listeners = new CopyOnWriteArrayList<>();
    final AtomicLong pendingBytes = new AtomicLong();
    final long snapshotLogBytes;
    private final RaftOutbox outbox;
    private final ProposalAdmission admission;
    final HoldRules rules;
    private final GroupCommit commit;
    private final WorkSignal driverSignal;
    private final WorkSignal applySignal;

    /// Set when the engine is made; another one after a rebuild.
    volatile @Nullable ReadIndex reads;

    /// Replaced by a rebuild, on the driver.
    volatile JournalRaftLog log;

    /// As above.
    volatile JournalPayloadStore payloads;

    /// The term that this member leads, or -1. Written by the driver.
    volatile int leaderTerm = -1;

    volatile boolean hasLiveLeader;

    /// See [#followers()]. Written by the driver.
    volatile List<ReplicaProgress> followers = List.of();

    /// Something happened since the last turn of the driver's half, see [GroupRunner#isIdle].
    volatile boolean active = true;

    /// The term whose leadership the listeners know of, -1 if none: everything of earlier terms is applied. Written by the apply thread.
    volatile int notifiedTerm = -1;

    /// Whether this member is the only voter. Written by the driver, some time after it changed.
    volatile boolean soleVoter = true;

    volatile DiskQuorum diskQuorum = DiskQuorum.OWN_DISK_DECIDES;

    volatile int term;
    volatile int leader = -1;
    volatile boolean stopping;
    private volatile @Nullable Fence fence;
    private volatile boolean rebuildAborted;

    /// Why nothing more of the log can be applied by this program, though nothing is wrong with it.
    private volatile @Nullable NewerFormatException newerFormat;

    /// See [RaftGroups#limitFormatLevel].
    volatile IntSupplier maxFormatLevel = () -> FormatLevel.NEWEST;

    private volatile boolean closed;
    volatile long applied = -1;
    volatile long snapshotOffset;

    /// Behind the last entry of [Durability#LEADER_MEMORY] that the operating system has and a lone voter may apply before it is synced. Written by the
    /// driver.
    volatile long memoryOnlyEnd;

    /// The last entry that the views show. After a rebuild the machines are behind it for a while.
    volatile long publishedOffset = -1;

    /// When other members asked this one for the log last, by node: those that have what its snapshot has. Written by the driver.
    final Map<Integer, Long> fetchedAt = new ConcurrentHashMap<>();

    final FollowerAcks acks = new FollowerAcks();

    /// Bodies need less of the journal than it was told, and the driver has not seen it yet.
    final AtomicBoolean payloadsReleased = new AtomicBoolean();

    /// How often the group was rebuilt. Written by the driver.
    volatile long rebuilds;

    private final PayloadStore payloadStore;
    private final LargeCommands largeCommands;

    private final ApplyTaskQueue applyTasks = new ApplyTaskQueue(this::runCallback);

    LocalGroup(
            GroupInfo info,
            int nodeId,
            RaftGroupsConfig config,
            Journal journal,
            JournalRaftLog log,
            JournalPayloadStore payloads,
            Clock clock,
            GroupClock time,
            HoldRules rules,
            RaftOutbox outbox,
            long incarnation,
            GroupCommit commit,
            LargeCommands largeCommands,
            WorkSignal driverSignal,
            WorkSignal applySignal) {
        this.info = info;
        this.id = info.id();
        this.name = info.name();
        this.nodeId = nodeId;
        this.snapshotLogBytes = config.snapshotLogBytes();
        this.admission = new ProposalAdmission(this, config.maxPendingBytes());
        this.journal = journal;
        this.log = log;
        this.payloads = payloads;
        this.clock = clock;
        this.time = time;
        this.rules = rules;
        this.outbox = outbox;
        this.commit = commit;
        this.largeCommands = largeCommands;
        this.payloadStore = new ChunkJoiningPayloadStore(() -> this.payloads, largeCommands);
        this.driverSignal = driverSignal;
        this.applySignal = applySignal;
        this.forwarder = new ProposalForwarder(this, outbox, config.maxPendingBytes(), incarnation);
    }

    @Override
    public void execute(Runnable task, Runnable dropped) {
        whenApplied(-1, task, reason -> dropped.run());
    }

    String displayName(int node) {
        return outbox.displayName(node);
    }

    @Override
    public PayloadStore payloads() {
        return payloadStore;
    }

    @Override
    public LargeCommands largeCommands() {
        return largeCommands;
    }

    @Override
    public boolean acceptsLargeCommands() {
        return maxFormatLevel.getAsInt() >= LargeCommands.LEVEL;
    }

    @Override
    public GroupInfo info() {
        return info;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void propose(Proposal proposal) {
        propose(proposal, false);
    }

    @Override
    public void proposeFreeing(Proposal proposal) {
        propose(proposal, true);
    }

    private void propose(Proposal proposal, boolean freeing) {
        ProposalOutcome.Rejected rejected = checkAdmission(proposal, freeing);
        if (rejected != null) {
            proposal.completion().onComplete(rejected);
            return;
        }
        enqueue(proposal);
    }

    @Override
    public void submit(Proposal proposal, boolean freeing) {
        Check.that(
                proposal.durability() == Durability.QUORUM_FSYNC,
                "a proposal with durability %s cannot be submitted",
                proposal.durability());
        if (soleVoter) {
            propose(proposal, freeing);
            return;
        }
        ProposalOutcome.Rejected rejected = admission.checkAvailable(proposal);
        if (rejected != null) {
            proposal.completion().onComplete(rejected);
            return;
        }
        forwarder.add(proposal, freeing);
        if (closed) {
            forwarder.failAll("the node is stopping", true);
        }
        wakeDriver();
    }

    @Override
    public void enableInlineCommit(Executor afterIteration) {
        driverSignal.registerInlineWorker(afterIteration);
    }

    @Override
    public GroupCommit groupCommit() {
        return commit;
    }

    /// Takes what was not [refused][#checkAdmission].
    void enqueue(Proposal proposal) {
        pendingBytes.addAndGet(proposal.bytes());
        proposals.add(proposal);
        if (closed) {
            // The node stopped between the question above and here: nobody else looks at the queue
            // any more.
            rejectQueuedProposals("the node is stopping");
        }
        wakeDriver();
    }

    /// See [ProposalAdmission#checkAppend].
    ProposalOutcome.@Nullable Rejected checkAdmission(Proposal proposal, boolean freeing) {
        return admission.checkAppend(proposal, freeing);
    }

    @Override
    public void awaitReadable(Runnable ready, Consumer<ProposalOutcome> failed) {
        if (isFenced() || stopping) {
            failed.accept(admission.unavailable());
            return;
        }
        long deadline = clock.nanoTime() + ReadIndex.TIMEOUT_NANOS;
        readRequests.add(new ReadIndex.Read(deadline, ready, failed));
        if (closed) {
            rejectQueuedReads(new ProposalOutcome.Rejected(Reason.UNAVAILABLE, "the node is stopping"));
        }
        wakeDriver();
    }

    /// Apply thread: the group has a leader, and this member shows what that leader had committed when it was heard first, if anybody looks at it.
    boolean isReady() {
        if (isActiveLeader()) {
            return true;
        }
        boolean follows = leader >= 0 && leader != nodeId && !isFenced();
        // Who wants something of queues asks their leader: a member that still gets what they hold
        // need not be waited for.
        return follows
                && (info.kind() == GroupKind.QUEUES
                        || log.hasLeaderHighWatermark() && applied + 1 >= log.committedEnd());
    }

    /// Leads, and everything of earlier terms is applied: leader time and reads build on that.
    boolean isActiveLeader() {
        return activeLeaderTerm() >= 0;
    }

    /// The term in which this member takes commands, or -1.
    int activeLeaderTerm() {
        int ledTerm = leaderTerm;
        return notifiedTerm == ledTerm ? ledTerm : -1;
    }

    /// Runs `task` on the apply thread once `offset` is applied, or `failed` if that will not happen in this process.
    void whenApplied(long offset, Runnable task, Consumer<String> failed) {
        applyTasks.add(offset, task, failed);
        if (closed) {
            failApplyTasks("the node is stopping");
        }
        applySignal.wake();
        if (isFenced()) {
            wakeDriver();
        }
    }

    boolean hasApplyTasks() {
        return !applyTasks.isEmpty();
    }

    /// Apply thread: runs what has become due.
    void runApplyTasks() {
        applyTasks.runDue(applied);
    }

    /// Apply thread, of a group that is fenced: nothing that waits here comes any more.
    void onApplierStopped() {
        notifyLeadershipLost(notifiedTerm);
        failApplyTasks("raft group " + name + " is fenced");
        wakeDriver();
    }

    void failApplyTasks(String reason) {
        applyTasks.failAll(reason);
    }

    /// Apply thread.
    void notifyLeadershipGained(int gainedTerm) {
        if (gainedTerm == leaderTerm) {
            notifiedTerm = gainedTerm;
            listeners.forEach(listener -> runCallback("leadership listener", () -> listener.onLeadershipGained(gainedTerm)));
        }
    }

    /// Apply thread.
    void notifyLeadershipLost(int ledTerm) {
        if (ledTerm >= 0 && ledTerm == notifiedTerm) {
            notifiedTerm = -1;
            listeners.forEach(listener -> runCallback("leadership listener", () -> listener.onLeadershipLost(ledTerm)));
        }
    }

    /// Runs what a domain gave us: its failure is its own and harms neither the group nor who waits behind it.
    void runCallback(String description, Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.error("Raft group {}: a service's {} failed; the group keeps running", name, description, e);
        }
    }

    @Override
    public boolean hasLiveLeader() {
        return hasLiveLeader && !isFenced();
    }

    @Override
    public List<ReplicaProgress> followers() {
        return followers;
    }

    @Override
    public boolean isReplicated() {
        return !soleVoter;
    }

    @Override
    public FollowerAcks followerAcks() {
        return acks;
    }

    @Override
    public GroupStatus status() {
        Role role =
                isFenced() || newerFormat != null
                        ? Role.FENCED
                        : isActiveLeader()
                                ? Role.LEADER
                                : leader < 0 || leader == nodeId ? Role.STARTING : Role.FOLLOWER;
        ReadIndex index = reads;
        if (role == Role.FOLLOWER && index != null && !index.voters().contains(nodeId)) {
            role = Role.OBSERVER;
        }
        JournalRaftLog current = log;
        return new GroupStatus(
                id,
                name,
                role,
                term,
                leader,
                index == null ? List.of(nodeId) : index.voters(),
                applied,
                current.committedEnd(),
                current.endOffset().offset(),
                snapshotOffset,
                current.startOffset(),
                pendingBytes.get(),
                rebuilds,
                current.appendedBytes());
    }

    @Override
    public void addListener(LeadershipListener listener) {
        whenApplied(
                -1,
                () -> {
                    listeners.add(listener);
                    // Not leaderTerm: that is set before earlier terms are applied.
                    if (notifiedTerm >= 0) {
                        listener.onLeadershipGained(notifiedTerm);
                    }
                },
                reason -> listeners.add(listener));
    }

    /// Takes the group out of service; the others go on. What waits is answered here and by the
    /// next turns of the driver and the apply thread, as one of them may be at work on it.
    ///
    /// @param description what failed, for the log
    /// @param failedOffset the offset of the entry that could not be applied, or -1
    void fence(String description, Throwable cause, long failedOffset) {
        fence(new Fence(description, cause, failedOffset, false));
    }

    void fence(String description, Throwable cause) {
        fence(new Fence(description, cause, -1, false));
    }

    /// Takes the group out of service until the node is restarted.
    void fencePermanently(String description, Throwable cause) {
        fence(new Fence(description, cause, -1, true));
    }

    private void fence(Fence requested) {
        synchronized (this) {
            Fence before = fence;
            if (before != null && (before.permanent || !requested.permanent)) {
                return;
            }
            fence = requested;
            leaderTerm = -1;
        }
        if (requested.permanent || journal.hasFailed()) {
            LOG.error(
                    "Raft group {} is fenced until the node is restarted, after a failure in {}: {}",
                    name,
                    requested.activity,
                    requested.cause.toString());
        } else {
            LOG.error(
                    "Raft group {} is fenced after a failure in {}; the other groups keep running",
                    name,
                    requested.activity,
                    requested.cause);
        }
        failProposals("raft group " + name + " was fenced: " + requested.cause);
        if (requested.permanent) {
            forwarder.failAll("raft group " + name + " is fenced", true);
        }
        applySignal.wake();
        wakeDriver();
    }

    boolean isFenced() {
        return fence != null;
    }

    @Override
    public boolean isPermanentlyFenced() {
        Fence current = fence;
        return newerFormat != null || current != null && (current.permanent || rebuildAborted);
    }

    @Override
    public long timeMs() {
        return time.nowMs(soleVoter);
    }

    /// Apply thread: an entry or a snapshot is of a later release. The member goes on to store and to vote; its views stay as they are, and it does not lead.
    void onNewerFormat(NewerFormatException exception, long offset) {
        if (newerFormat == null) {
            newerFormat = exception;
            LOG.error(
                    "Raft group {} requires a later release at offset {}: {}. No data is corrupt: start the release that wrote it",
                    name,
                    offset,
                    exception.getMessage());
            notifyLeadershipLost(notifiedTerm);
            failProposals("raft group " + name + " requires a later release");
        }
    }

    @Nullable NewerFormatException newerFormat() {
        return newerFormat;
    }

    /// Driver thread: nobody tries to bring the group back any more.
    void abortRebuild() {
        rebuildAborted = true;
        forwarder.failAll("raft group " + name + " is fenced", true);
    }

    @Nullable Fence fence() {
        return fence;
    }

    /// Driver thread: the rebuild failed too.
    synchronized void onRebuildFailed(Throwable cause) {
        Fence before = Check.present(fence, "group %d is not fenced", id);
        fence = new Fence("its rebuild", cause, -1, before.permanent);
    }

    /// Driver thread: the group begins anew with this log, as after a restart of the node; it is still fenced.
    void resetStorage(JournalRaftLog newLog, JournalPayloadStore newPayloads) {
        log = newLog;
        payloads = newPayloads;
        leaderTerm = -1;
        leader = -1;
        memoryOnlyEnd = 0;
    }

    /// Driver thread: back in service with new halves; false if meanwhile something happened that only a restart mends.
    synchronized boolean unfence() {
        Fence before = Check.present(fence, "group %d is not fenced", id);
        if (before.permanent) {
            return false;
        }
        fence = null;
        rebuilds++;
        return true;
    }

    /// After the threads have ended: answers whatever is left, and whatever still comes.
    void close() {
        closed = true;
        failProposals("the node is stopping");
        forwarder.failAll("the node is stopping", true);
        failApplyTasks("the node is stopping");
        ProposalOutcome stopped = new ProposalOutcome.Rejected(Reason.UNAVAILABLE, "the node is stopping");
        ReadIndex index = reads;
        if (index != null) {
            index.failAll(stopped);
        }
        rejectQueuedReads(stopped);
    }

    /// Answers everything that is under way: what was appended may have happened, what was not did not.
    void failProposals(String reason) {
        rejectQueuedProposals(reason);
        pending.failAll(reason);
    }

    private void rejectQueuedProposals(String reason) {
        for (Proposal p = proposals.poll(); p != null; p = proposals.poll()) {
            complete(p, new ProposalOutcome.Rejected(Reason.UNAVAILABLE, reason));
        }
    }

    void rejectQueuedReads(ProposalOutcome outcome) {
        for (ReadIndex.Read read = readRequests.poll(); read != null; read = readRequests.poll()) {
            ReadIndex.Read rejected = read;
            runCallback("read callback", () -> rejected.failed().accept(outcome));
        }
    }

    void complete(Proposal proposal, ProposalOutcome outcome) {
        pendingBytes.addAndGet(-proposal.bytes());
        runCallback("proposal callback", () -> proposal.completion().onComplete(outcome));
    }

    /// The driver's half has something to do. Any thread.
    void wakeDriver() {
        active = true;
        driverSignal.wake();
    }

    /// Runs a task with the next turn of the driver's half. Any thread.
    void runOnDriver(Runnable task) {
        driverTasks.add(task);
        wakeDriver();
    }

    /// Bodies need less of the journal than before. Any thread.
    void onPayloadsReleased() {
        payloadsReleased.set(true);
        wakeDriver();
    }

    /// Who waits for an entry of the log.
    interface OutcomeListener {
        void onOutcome(ProposalOutcome outcome);
    }

    /// Why a group is out of service.
    ///
    /// @param failedOffset the offset of the entry that could not be applied, or -1
    /// @param permanent only a restart of the node may help
    record Fence(String activity, Throwable cause, long failedOffset, boolean permanent) {}
}
