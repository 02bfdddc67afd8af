package io.mainstay.messaging.queue.delay;

import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.command.QueueCommand;

import java.util.function.Consumer;

/// What delayed exchanges need of whoever leads their raft group.
public interface DelayedExchangeContext {

    /// The raft group's time, by which is judged what is due.
    long nowMs();

    TopologyView topology();

    MessageLoader messageLoader();

    /// A way to queues of any raft groups whose answers come in turns. It needs no end.
    QueueSession openPublishSession();

    /// Sends a command into the log. `done` runs on any thread.
    void proposeControl(QueueCommand command, Consumer<ProposalOutcome> done);

    /// Runs `work` in a turn. Any thread.
    void submit(Runnable work);

    /// Runs `work` in a turn at that time.
    void runAt(long atMs, Runnable work);

    /// Runs `work` now; what it throws is told and stops nothing else.
    void runGuarded(Runnable work);

    /// Numbers of an exchange after a turn.
    void reportStats(QueueView exchange, QueueStats stats);

    /// The exchange is gone.
    void removeStats(long exchange);
}
