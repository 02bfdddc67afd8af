package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.delay.DelayClock;
import io.mainstay.messaging.queue.delay.DelayedExchangeContext;
import io.mainstay.messaging.queue.ingress.HandoffSource;
import io.mainstay.messaging.queue.ingress.RepublishedMessage;
import io.mainstay.platform.DiscardReason;

import java.util.List;
import java.util.function.Consumer;

/// Gives delayed exchanges the services of their raft group's [QueueDispatcher], which delivers the
/// group's messages: timers, proposals, message loading and stats.
record DelayedExchangeAdapter(QueueDispatcher dispatcher, DispatcherContext context)
        implements DelayedExchangeContext {

    @Override
    public long nowMs() {
        return dispatcher.nowMs();
    }

    @Override
    public DelayClock delayClock() {
        return context.delayClock();
    }

    @Override
    public TopologyView topology() {
        return context.topologyView();
    }

    @Override
    public MessageLoader messageLoader() {
        return dispatcher.messageLoader();
    }

    @Override
    public void proposeControl(QueueCommand command, Consumer<ProposalOutcome> done) {
        dispatcher.proposeControl(command, done);
    }

    @Override
    public void submit(Runnable work) {
        dispatcher.submit(work);
    }

    @Override
    public void runAt(long atMs, Runnable work) {
        dispatcher.runAt(atMs, work);
    }

    @Override
    public void handOff(
            HandoffSource source,
            RepublishedMessage message,
            List<QueueView> targets,
            PublishListener listener) {
        dispatcher.handoffs().publish(source, message, targets, listener);
    }

    @Override
    public void runGuarded(Runnable work) {
        QueueDispatcher.runSafely(work);
    }

    @Override
    public void reportStats(QueueView exchange, QueueStats stats) {
        context.reportStats(exchange, stats);
    }

    @Override
    public void onUnroutable(QueueView exchange) {
        context.recordDiscard(
                DiscardReason.DELAYED_UNROUTABLE,
                1,
                () -> "exchange '%s' in vhost '%s'".formatted(exchange.name(), exchange.vhost()));
    }

    @Override
    public void removeStats(long exchange) {
        context.removeStats(exchange);
    }
}
