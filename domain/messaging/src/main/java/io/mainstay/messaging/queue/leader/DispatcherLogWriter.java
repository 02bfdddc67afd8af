package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// What the turns of a [QueueDispatcher] have to write to the log: what was settled, and other
/// commands of its queues. One list of commands is under way at a time, so that what comes
/// meanwhile goes together. Apply thread only.
final class DispatcherLogWriter {

    /// Acknowledgements wait so long for others. Nobody is told that they are in the log: after a crash their messages come again, marked as redelivered.
    private static final long ACK_LINGER_MS = 10;

    /// Likewise where the group has copies: each entry costs questions, answers and syncs on all their nodes, and the next leader is told by other nodes what their clients
    /// acknowledged lately.
    private static final long REPLICATED_ACK_LINGER_MS = 40;

    /// Bytes of commands in a proposal; the rest goes with the next one.
    private static final long MAX_PROPOSAL_BYTES = 512 << 10;

    private static final long NEVER = Long.MAX_VALUE;

    private final QueueDispatcher dispatcher;
    private final List<QueueCommand> commands = new ArrayList<>();
    private final Set<AbstractLeaderQueue> settling = new LinkedHashSet<>();

    /// When the oldest acknowledgement that is not in the log came.
    private long settlingSinceMs = NEVER;

    private long lingerMs = ACK_LINGER_MS;
    private boolean flushRequested;
    private boolean inFlight;

    DispatcherLogWriter(QueueDispatcher dispatcher) {
        this.dispatcher = dispatcher;
    }

    void add(QueueCommand command) {
        commands.add(command);
    }

    /// The queue has something settled.
    void onSettled(AbstractLeaderQueue queue) {
        settling.add(queue);
        flushRequested |= queue.settlements.shouldFlush() || RejectLimits.of(queue.view.settings()).isLimited();
    }

    /// What is settled goes with this turn.
    void flushSettlements() {
        flushRequested = true;
    }

    void onLeadershipGained() {
        inFlight = false;
        commands.clear();
    }

    void onLeadershipLost() {
        settling.clear();
        settlingSinceMs = NEVER;
    }

    void removeQueue(AbstractLeaderQueue queue) {
        settling.remove(queue);
    }

    /// Writes what is to be written now, if nothing is under way.
    void proposeIfDue() {
        if (inFlight || commands.isEmpty() && !areSettlementsDue()) {
            return;
        }
        settlingSinceMs = NEVER;
        flushRequested = false;
        List<QueueCommand> batch = new ArrayList<>(commands);
        commands.clear();
        for (AbstractLeaderQueue queue : settling) {
            batch.addAll(queue.settlements.drain(queue.view.id()));
        }
        settling.clear();
        if (batch.isEmpty()) {
            return;
        }
        inFlight = true;
        List<QueueCommand> sent = new ArrayList<>();
        long bytes = 0;
        for (QueueCommand command : batch) {
            bytes += QueueCommandCodec.maxEncodedBytes(command);
            if (bytes > MAX_PROPOSAL_BYTES) {
                requeue(command);
            } else {
                sent.add(command);
            }
        }
        dispatcher.proposeControl(
                sent, durability(sent), outcome -> dispatcher.submit(() -> onProposalCompleted(sent, outcome)));
    }

    /// A power cut may take an acknowledgement: the message comes again, marked, as a durable queue's reservation is on the disk before anything is delivered
    /// by it.
    private Durability durability(List<QueueCommand> sent) {
        for (QueueCommand command : sent) {
            if (command instanceof QueueCommand.Reserve reserve) {
                AbstractLeaderQueue queue = dispatcher.queue(reserve.queue());
                if (queue != null && queue.view.durable()) {
                    return Durability.QUORUM_FSYNC;
                }
            }
        }
        return Durability.LEADER_MEMORY;
    }

    private boolean areSettlementsDue() {
        if (settling.isEmpty()) {
            return false;
        }
        long now = dispatcher.nowMs();
        if (settlingSinceMs == NEVER) {
            settlingSinceMs = now;
            if (dispatcher.isReplicated()) {
                lingerMs = REPLICATED_ACK_LINGER_MS;
                dispatcher.requestIterationAfter(now + lingerMs);
            } else {
                lingerMs = ACK_LINGER_MS;
                dispatcher.runAt(now + lingerMs, () -> {});
            }
        }
        return flushRequested || now - settlingSinceMs >= lingerMs;
    }

    private void onProposalCompleted(List<QueueCommand> sent, ProposalOutcome outcome) {
        inFlight = false;
        if (dispatcher.isLeader() && !(outcome instanceof ProposalOutcome.Applied)) {
            // Nothing is lost by settling twice.
            dispatcher.runAt(
                    dispatcher.nowMs() + QueueDispatcher.RETRY_BACKOFF_MS, () -> sent.forEach(this::requeue));
        }
    }

    private void requeue(QueueCommand command) {
        if (command instanceof QueueCommand.Settle settle) {
            AbstractLeaderQueue queue = dispatcher.queue(settle.queue());
            if (queue != null) {
                queue.settlements.restore(settle);
                settling.add(queue);
            }
        } else {
            commands.add(command);
        }
    }
}
