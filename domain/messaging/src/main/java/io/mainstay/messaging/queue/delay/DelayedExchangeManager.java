package io.mainstay.messaging.queue.delay;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledMessages;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.DelayedExchangeState;
import io.mainstay.messaging.queue.state.QueueMachine;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Manages the delayed exchanges of one data group (a raft group that stores queues) on its leader.
/// A delayed exchange holds each message until its `x-delay` has passed. Apply thread only.
public final class DelayedExchangeManager {

    /// The clocks of the nodes can jump ahead of the raft group's time, as when one first responds.
    private static final long MAX_WAIT_MS = 1_000;

    private final QueueMachine machine;
    private final DelayedExchangeContext context;
    private final Map<Long, LeaderDelayedExchange> exchanges = new HashMap<>();
    private final Set<LeaderDelayedExchange> dirty = new LinkedHashSet<>();
    private long nextDueMs = Long.MAX_VALUE;
    private boolean paused;

    public DelayedExchangeManager(QueueMachine machine, DelayedExchangeContext context) {
        this.machine = machine;
        this.context = context;
    }

    /// While paused, the messages in flight are completed, and further ones stay in their exchange.
    public void setPaused(boolean value) {
        paused = value;
        dirty.addAll(exchanges.values());
    }

    boolean isPaused() {
        return paused;
    }

    /// Whether no message is being routed or settled.
    public boolean isDrained() {
        return exchanges.values().stream().allMatch(LeaderDelayedExchange::isDrained);
    }

    void markDirty(LeaderDelayedExchange exchange) {
        dirty.add(exchange);
    }

    /// Registers a delayed exchange. Its open command enters the log before any client can publish
    /// to it.
    public void add(QueueView view) {
        if (exchanges.containsKey(view.id())) {
            return;
        }
        LeaderDelayedExchange exchange = new LeaderDelayedExchange(context, this, view);
        exchanges.put(view.id(), exchange);
        DelayedExchangeState state = machine.delayedExchange(view.id());
        if (state == null) {
            open(exchange);
        } else {
            exchange.onTakenOver(state);
            dirty.add(exchange);
        }
    }

    /// Retries until it succeeds, because the state machine drops messages for an unknown exchange.
    private void open(LeaderDelayedExchange exchange) {
        context.proposeControl(
                new QueueCommand.OpenDelayed(exchange.view().id()),
                outcome -> {
                    if (!(outcome instanceof ProposalOutcome.Applied)) {
                        context.submit(() -> retryOpen(exchange));
                    }
                });
    }

    private void retryOpen(LeaderDelayedExchange exchange) {
        context.runAt(
                context.nowMs() + LeaderDelayedExchange.RETRY_BACKOFF_MS,
                () -> {
                    // Otherwise it was deleted, or the next leader opens it.
                    if (exchanges.get(exchange.view().id()) == exchange) {
                        open(exchange);
                    }
                });
    }

    /// Proposes to delete state whose exchange no longer exists. Such state remains if the node
    /// stopped between the deletion from the topology and the deletion here.
    public void deleteOrphans() {
        for (DelayedExchangeState state : machine.delayedExchanges()) {
            if (!exchanges.containsKey(state.id())) {
                context.proposeControl(new QueueCommand.Delete(state.id()), outcome -> {});
            }
        }
    }

    public void remove(long id) {
        LeaderDelayedExchange exchange = exchanges.remove(id);
        if (exchange != null) {
            exchange.close();
            dirty.remove(exchange);
            context.removeStats(id);
        }
    }

    /// Serves [ScheduledMessages#list]. `done` runs on a reader thread.
    public void listMessages(
            long exchange,
            ScheduledMessages.Id from,
            int limit,
            boolean isWhole,
            Consumer<List<ScheduledMessages.Summary>> done) {
        DelayedExchangeState state = machine.delayedExchange(exchange);
        new DelayedMessagePreviewer(context.messageLoader(), isWhole)
                .read(
                        state == null ? List.of() : state.list(from.dueMs(), from.address(), limit),
                        done);
    }

    /// Serves [ScheduledMessages#delete], or returns false if this node does not lead the exchange.
    public boolean deleteMessage(
            long exchange,
            ScheduledMessages.Id id,
            Consumer<Result<ScheduledMessages.Deletion>> done) {
        LeaderDelayedExchange led = exchanges.get(exchange);
        if (led != null) {
            led.delete(id, done);
        }
        return led != null;
    }

    /// Drops all exchanges after this node has lost leadership.
    public void onLeadershipLost() {
        exchanges.values().forEach(LeaderDelayedExchange::close);
        exchanges.clear();
        dirty.clear();
        nextDueMs = Long.MAX_VALUE;
    }

    /// Marks the exchanges that applied entries have changed.
    public void onApplied(Collection<DelayedExchangeState> changed) {
        for (DelayedExchangeState state : changed) {
            LeaderDelayedExchange exchange = exchanges.get(state.id());
            if (exchange != null) {
                exchange.onOpened(state);
                dirty.add(exchange);
            }
        }
    }

    /// Runs one iteration. Returns the raft group's time at which the next one is needed.
    public long routeDue(long groupMs) {
        if (dirty.isEmpty() && nextDueMs == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        long reachedMs = context.delayClock().reachedMs(groupMs);
        if (!dirty.isEmpty() || nextDueMs <= reachedMs) {
            routeUpTo(reachedMs);
        }
        return nextDueMs == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : groupMs + Math.min(MAX_WAIT_MS, nextDueMs - reachedMs);
    }

    private void routeUpTo(long reachedMs) {
        for (LeaderDelayedExchange exchange : exchanges.values()) {
            if (exchange.nextDueMs() <= reachedMs) {
                dirty.add(exchange);
            }
        }
        for (LeaderDelayedExchange exchange : List.copyOf(dirty)) {
            dirty.remove(exchange);
            context.runGuarded(() -> exchange.routeDue(reachedMs));
            context.reportStats(exchange.view(), exchange.stats());
        }
        nextDueMs = Long.MAX_VALUE;
        for (LeaderDelayedExchange exchange : exchanges.values()) {
            nextDueMs = Math.min(nextDueMs, exchange.nextDueMs());
        }
    }
}
