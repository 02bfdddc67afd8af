package io.mainstay.messaging.queue.delay;

import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.command.QueueCommand;

import java.util.function.Consumer;

/// The services that delayed exchanges need from the leader of their raft group.
public interface DelayedExchangeContext {

    /// Returns the raft group's time, which determines when a message is due.
    long nowMs();

    TopologyView topology();

    MessageLoader messageLoader();

    /// Opens a session for publishing to queues of any raft group. Its callbacks run in dispatcher
    /// iterations. It need not be closed.
    QueueSession openPublishSession();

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

    /// Removes the stats of a deleted exchange.
    void removeStats(long exchange);
}
