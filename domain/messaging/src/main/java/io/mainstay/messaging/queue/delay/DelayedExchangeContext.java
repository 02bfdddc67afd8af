package io.mainstay.messaging.queue.delay;

import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.ingress.HandoffSource;
import io.mainstay.messaging.queue.ingress.RepublishedMessage;

import java.util.List;
import java.util.function.Consumer;

/// The services that delayed exchanges need from the leader of their raft group.
public interface DelayedExchangeContext {

    /// Returns the raft group's time, which is that of [#runAt].
    long nowMs();

    DelayClock delayClock();

    TopologyView topology();

    MessageLoader messageLoader();

    /// Publishes a due message to queues of any raft group. Each stores it once, also if the call is
    /// repeated. The listener runs in a dispatcher iteration.
    void handOff(
            HandoffSource source,
            RepublishedMessage message,
            List<QueueView> targets,
            PublishListener listener);

    /// Proposes a command. `done` runs on any thread.
    void proposeControl(QueueCommand command, Consumer<ProposalOutcome> done);

    /// Runs `work` in a dispatcher iteration. Any thread.
    void submit(Runnable work);

    /// Runs `work` in a dispatcher iteration at the given time.
    void runAt(long atMs, Runnable work);

    /// Runs `work` now. An exception is logged and does not propagate.
    void runGuarded(Runnable work);

    /// Reports an exchange's stats after an iteration.
    void reportStats(QueueView exchange, QueueStats stats);

    /// Counts a due message that has no route.
    void onUnroutable(QueueView exchange);

    /// Removes the stats of a deleted exchange.
    void removeStats(long exchange);
}
