package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.ingress.DroppableMessage;
import io.mainstay.messaging.queue.ingress.HandoffSource;
import io.mainstay.messaging.queue.ingress.PublishTargets;
import io.mainstay.messaging.queue.ingress.RepublishedMessage;
import io.mainstay.messaging.queue.state.HandoffState;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Publishes the messages that a raft group's leader moves to other queues, in order, so that each
/// target stores them once.
///
/// 1. A [BeginHandoff] command records the message's [HandoffId] in the source's log.
/// 2. The message is published with that id, which its targets deduplicate. A full one parks it.
/// 3. The caller settles the message in its source, which also removes the id.
///
/// A retry, by this leader or a later one, finds the id and repeats step 2. Apply thread only.
final class HandoffPublisher {

    /// The maximum number of handoffs that begin in one log entry.
    private static final int MAX_BATCH = 2_048;

    /// @param source `null` if no queue has the message, so that no later leader repeats it
    private record Request(
            @Nullable HandoffSource source,
            RepublishedMessage message,
            List<QueueView> targets,
            PublishListener listener) {}

    private record Handoff(Request request, @Nullable HandoffId id) {}

    private final QueueDispatcher dispatcher;
    private final HandoffState state;
    private final HandoffIdGenerator ids;
    private final ArrayDeque<Request> waiting = new ArrayDeque<>();

    private @Nullable QueueSession session;

    /// The batch whose ids are being logged. Later messages wait for it.
    private @Nullable List<Handoff> beginning;

    HandoffPublisher(QueueDispatcher dispatcher, HandoffState state) {
        this.dispatcher = dispatcher;
        this.state = state;
        this.ids = new HandoffIdGenerator(state, () -> dispatcher.context().randomId());
    }

    /// Adds a message, which the next [#flush] begins to publish. The listener is not notified if
    /// the leadership ends before that.
    void publish(
            @Nullable HandoffSource source,
            RepublishedMessage message,
            List<QueueView> targets,
            PublishListener listener) {
        waiting.add(new Request(source, message, targets, listener));
    }

    /// Returns the handoffs of a queue that have begun and are not settled.
    List<BeginHandoff> pendingOf(long queue) {
        return state.pendingOf(queue);
    }

    @Nullable BeginHandoff find(long queue, long sequence) {
        return state.find(queue, sequence);
    }

    /// Called at the end of each iteration.
    void flush() {
        while (beginning == null) {
            ids.removeSettled();
            if (waiting.isEmpty()) {
                return;
            }
            beginBatch();
        }
    }

    private void beginBatch() {
        List<Handoff> batch = new ArrayList<>();
        List<QueueCommand> commands = new ArrayList<>();
        Durability durability = Durability.LEADER_MEMORY;
        while (batch.size() < MAX_BATCH && waiting.poll() instanceof Request request) {
            HandoffSource source = request.source;
            HandoffId id = loggedId(request);
            if (source != null && id == null) {
                BeginHandoff begin = ids.assign(source);
                id = begin.id();
                commands.add(begin);
                // This entry gives out no sequence number, so other nodes make no difference.
                if (PublishTargets.durability(request.message, List.of(source.queue()), true)
                        .requiresSyncBeforeApply()) {
                    durability = Durability.QUORUM_FSYNC;
                }
            }
            batch.add(new Handoff(request, id));
        }
        if (commands.isEmpty()) {
            send(batch);
        } else {
            beginning = batch;
            propose(batch, commands, durability);
        }
    }

    private @Nullable HandoffId loggedId(Request request) {
        HandoffSource source = request.source;
        return source == null ? null : state.idOf(source.queue().id(), source.key());
    }

    private void propose(List<Handoff> batch, List<QueueCommand> commands, Durability durability) {
        Runnable retry = () -> propose(batch, commands, durability);
        dispatcher.proposeControl(
                commands,
                durability,
                outcome -> dispatcher.submit(() -> onProposalCompleted(batch, outcome, retry)));
    }

    @SuppressWarnings("ReferenceEquality")
    private void onProposalCompleted(List<Handoff> batch, ProposalOutcome outcome, Runnable retry) {
        if (beginning != batch) {
            return;
        }
        if (outcome instanceof ProposalOutcome.Applied) {
            beginning = null;
            send(batch);
        } else {
            dispatcher.runAt(dispatcher.nowMs() + QueueDispatcher.RETRY_BACKOFF_MS, retry);
        }
    }

    /// The log has no id for a message whose source was deleted meanwhile. It is still published.
    private void send(List<Handoff> batch) {
        QueueSession open = session;
        if (open == null) {
            open = dispatcher.context().openPublishSession(dispatcher);
            session = open;
        }
        for (Handoff handoff : batch) {
            Request request = handoff.request;
            HandoffId id = loggedId(request) instanceof HandoffId logged ? logged : handoff.id;
            OutgoingMessage message = request.message.withHandoffId(id);
            open.publish(
                    request.source != null && isAtMostOnce(request.source.queue())
                            ? new DroppableMessage(message)
                            : message,
                    request.targets,
                    id == null ? request.listener : retryingRejections(request),
                    0);
        }
        open.flush();
    }

    private boolean isAtMostOnce(QueueView source) {
        return DeadLetterStrategy.of(source, dispatcher.context().topologyView())
                == DeadLetterStrategy.AT_MOST_ONCE;
    }

    /// A full queue parks a handoff, so a queue's rejection means that a chunk of the body was lost.
    private static PublishListener retryingRejections(Request request) {
        return (sequence, outcome) ->
                request.listener.onPublishOutcome(
                        sequence,
                        outcome == PublishOutcome.REJECTED ? PublishOutcome.FAILED : outcome);
    }

    /// Discards the messages that wait. The next leader finds them in their sources.
    void onLeadershipLost() {
        waiting.clear();
        beginning = null;
        ids.reset();
        session = null;
    }
}
