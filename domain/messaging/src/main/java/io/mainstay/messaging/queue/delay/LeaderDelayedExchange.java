package io.mainstay.messaging.queue.delay;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.RoutedMessage;
import io.mainstay.messaging.api.ScheduledDelivery;
import io.mainstay.messaging.api.ScheduledMessages;
import io.mainstay.messaging.api.ScheduledMessages.Deletion;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.DeathHeaders;
import io.mainstay.messaging.message.DelayHeader;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommandCodec;
import io.mainstay.messaging.queue.ingress.HandoffSource;
import io.mainstay.messaging.queue.ingress.RepublishedMessage;
import io.mainstay.messaging.queue.state.DelayedExchangeState;
import io.mainstay.messaging.queue.state.DelayedMessage;

import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A delayed exchange on its leader. Routes due messages with the bindings that exist at that time.
///
/// A message is settled only after all target queues have stored it. After a crash in between,
/// the next leader repeats the handoff, which the targets deduplicate. Apply thread only.
final class LeaderDelayedExchange {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderDelayedExchange.class);

    /// The limits of one batch that is read and routed. A batch has at least one message, whatever
    /// its size.
    private static final int BATCH_MESSAGES = 1_024;

    private static final long BATCH_BYTES = 1 << 20;

    /// The delay before a failed publish or proposal is retried.
    static final long RETRY_BACKOFF_MS = 100;

    private final DelayedExchangeContext context;
    private final DelayedExchangeManager manager;
    private final QueueView view;
    private @Nullable DelayedExchangeState state;
    private long duplicatesBaseline;

    /// The sizes of the messages being read, routed or settled, by address.
    private final Long2LongHashMap inFlight = new Long2LongHashMap(-1);

    private long inFlightBytes;

    /// The addresses of messages that cannot be read.
    private final LongHashSet unreadable = new LongHashSet();

    /// The callbacks of the deletions in flight, by address.
    private final Map<Long, Consumer<Result<Deletion>>> deletions = new TreeMap<>();

    private boolean reading;
    private boolean settling;
    private boolean closed;
    private long[] routedKeys = new long[64];
    private int routedKeyCount;
    private long nextDueMs = Long.MAX_VALUE;

    private record ReadRequest(DelayedMessage message, long[] chunks) {}

    /// @param bytes `null` if the message cannot be read
    private record Loaded(DelayedMessage message, @Nullable ByteBuffer bytes) {}

    LeaderDelayedExchange(
            DelayedExchangeContext context, DelayedExchangeManager manager, QueueView view) {
        this.context = context;
        this.manager = manager;
        this.view = view;
    }

    QueueView view() {
        return view;
    }

    /// Attaches the exchange's replicated state.
    void onOpened(DelayedExchangeState opened) {
        state = opened;
    }

    /// Attaches state that predates this node's leadership. Its earlier duplicates are not counted
    /// in [#stats].
    void onTakenOver(DelayedExchangeState existing) {
        duplicatesBaseline = existing.duplicates();
        onOpened(existing);
    }

    /// Stops routing, because the exchange was deleted or leadership was lost.
    void close() {
        closed = true;
        state = null;
        deletions
                .values()
                .forEach(
                        done ->
                                done.accept(
                                        new Result.Unknown<>(
                                                "The exchange lost its leader or was deleted; the message may have been deleted")));
        deletions.clear();
    }

    /// Settles a message without routing it. It counts as in flight, so it cannot become due
    /// meanwhile.
    void delete(ScheduledMessages.Id id, Consumer<Result<Deletion>> done) {
        DelayedMessage message = state == null ? null : state.find(id.dueMs(), id.address());
        if (message == null) {
            done.accept(new Result.Applied<>(Deletion.NOT_FOUND));
        } else if (inFlight.containsKey(id.address())) {
            done.accept(new Result.Applied<>(Deletion.IN_FLIGHT));
        } else {
            inFlight.put(id.address(), 0);
            deletions.put(id.address(), done);
            context.submit(
                    () -> {
                        if (!closed) {
                            markRouted(message);
                        }
                    });
        }
    }

    boolean isDrained() {
        return inFlight.isEmpty();
    }

    QueueStats stats() {
        DelayedExchangeState waiting = state;
        return waiting == null
                ? QueueStats.NONE
                : new QueueStats(
                        waiting.messages(),
                        0,
                        waiting.bytes(),
                        0,
                        0,
                        0,
                        0,
                        0,
                        0,
                        waiting.duplicates() - duplicatesBaseline);
    }

    /// Publishes due messages and settles those that their queues have stored.
    void routeDue(long reachedMs) {
        DelayedExchangeState waiting = state;
        if (waiting == null) {
            return;
        }
        nextDueMs = Long.MAX_VALUE;
        boolean more = !manager.isPaused();
        while (more
                && !reading
                && inFlight.size() <= BATCH_MESSAGES
                && inFlightBytes <= BATCH_BYTES) {
            List<ReadRequest> batch = nextDueBatch(waiting, reachedMs);
            more = !batch.isEmpty();
            if (more) {
                loadAndRoute(batch);
            }
        }
        proposeSettle();
    }

    /// Returns the time at which the exchange needs an iteration that no other event triggers.
    long nextDueMs() {
        return nextDueMs;
    }

    /// Returns the next batch of due messages, and records when the following message is due.
    private List<ReadRequest> nextDueBatch(DelayedExchangeState waiting, long reachedMs) {
        List<ReadRequest> batch = new ArrayList<>();
        // An array, so that the lambda can update it.
        long[] bytes = {0};
        waiting.forEach(
                message -> {
                    if (inFlight.containsKey(message.address())
                            || unreadable.contains(message.address())) {
                        return true;
                    }
                    if (message.dueMs() > reachedMs) {
                        nextDueMs = message.dueMs();
                        return false;
                    }
                    bytes[0] += size(message);
                    if (!batch.isEmpty() && bytes[0] > BATCH_BYTES) {
                        return false;
                    }
                    batch.add(
                            new ReadRequest(
                                    message, context.messageLoader().chunksOf(message.entry())));
                    return batch.size() < BATCH_MESSAGES;
                });
        return batch;
    }

    private static int size(DelayedMessage message) {
        return Math.max(message.bytes(), message.bodyBytes());
    }

    private void loadAndRoute(List<ReadRequest> batch) {
        List<Loaded> cached = new ArrayList<>(batch.size());
        for (ReadRequest item : batch) {
            inFlight.put(item.message.address(), size(item.message));
            inFlightBytes += size(item.message);
            ByteBuffer bytes = context.messageLoader().cached(item.message.entry());
            if (bytes != null) {
                cached.add(new Loaded(item.message, bytes));
            }
        }
        if (cached.size() == batch.size()) {
            route(cached);
        } else {
            reading = true;
            context.messageLoader().executeRead(() -> load(batch));
        }
    }

    /// Reads the batch in address order, so that messages that were published together are read
    /// together. They are still routed in the order of `batch`. Reader thread only.
    private void load(List<ReadRequest> batch) {
        Integer[] order = new Integer[batch.size()];
        Arrays.setAll(order, i -> i);
        Arrays.sort(order, Comparator.comparingLong(i -> batch.get(i).message.address()));
        Loaded[] loaded = new Loaded[batch.size()];
        for (int i : order) {
            ReadRequest item = batch.get(i);
            ByteBuffer bytes = null;
            try {
                bytes = context.messageLoader().load(item.message.entry(), item.chunks);
            } catch (IOException | RuntimeException e) {
                LOG.error(
                        "Cannot read a delayed message of exchange '{}' in vhost '{}'; it is skipped until the node restarts. Run"
                                + " 'mainstay journal verify': {}",
                        view.name(),
                        view.vhost(),
                        e.toString());
            }
            loaded[i] = new Loaded(item.message, bytes);
        }
        context.submit(
                () -> {
                    reading = false;
                    if (!closed) {
                        route(List.of(loaded));
                        manager.markDirty(this);
                    }
                });
    }

    private void route(List<Loaded> batch) {
        for (Loaded item : batch) {
            if (item.bytes == null) {
                unreadable.add(item.message.address());
                removeInFlight(item.message.address());
            } else {
                route(item.message, new StoredMessage(item.bytes));
            }
        }
    }

    private void route(DelayedMessage message, StoredMessage stored) {
        MessageProperties properties = properties(stored);
        FieldTable headers = DelayHeader.negated(properties.headers());
        MessageProperties after = properties.withHeaders(headers);
        Set<QueueView> targets = targets(stored, after);
        if (targets.isEmpty()) {
            context.onUnroutable(view);
            markRouted(message);
            return;
        }

        context.handOff(
                new HandoffSource(view, message.address(), message.dueMs()),
                new RepublishedMessage(
                        stored.exchange(),
                        stored.routingKey(),
                        after.stored(),
                        stored.body(),
                        ttlMs(after),
                        Math.max(0, after.priority()),
                        after.persistent(),
                        0,
                        null),
                List.copyOf(targets),
                (sequence, outcome) -> onPublished(message, outcome));
    }

    private Set<QueueView> targets(StoredMessage message, MessageProperties properties) {
        FieldTable headers = properties.headers();
        String source = isScheduler() ? message.exchange() : view.name();
        Set<QueueView> targets = new LinkedHashSet<>();
        VhostView vhost = context.topology().vhost(view.vhost());
        ExchangeView exchange = vhost == null ? null : vhost.exchange(source);
        if (vhost != null && exchange != null) {
            List<String> keys = new ArrayList<>(List.of(message.routingKey()));
            keys.addAll(DeathHeaders.extraRoutingKeys(headers, "CC"));
            keys.addAll(DeathHeaders.extraRoutingKeys(headers, "BCC"));
            vhost.route(exchange, keys, RoutedMessage.republished(properties), targets);
        }
        return targets;
    }

    private static MessageProperties properties(StoredMessage message) {
        try {
            return MessageProperties.ofStored(message.storedProperties());
        } catch (FieldTableException e) {
            // The properties were validated at publish time.
            throw new IllegalStateException(e);
        }
    }

    /// Returns the message's TTL, which starts now.
    private static long ttlMs(MessageProperties properties) {
        String expiration = properties.expiration();
        // The expiration was validated at publish time.
        return expiration == null ? -1 : Long.parseLong(expiration);
    }

    /// A full queue parks the message, so any other outcome than a confirm needs a retry.
    private void onPublished(DelayedMessage message, PublishOutcome outcome) {
        if (closed) {
            return;
        }
        if (outcome == PublishOutcome.CONFIRMED) {
            markRouted(message);
        } else {
            retryLater(message);
        }
    }

    private boolean isScheduler() {
        return view.name().equals(ScheduledDelivery.EXCHANGE);
    }

    /// The message stays in flight meanwhile, which limits the rate of retries.
    private void retryLater(DelayedMessage message) {
        context.runAt(
                context.nowMs() + RETRY_BACKOFF_MS,
                () -> {
                    removeInFlight(message.address());
                    manager.markDirty(this);
                });
    }

    private void markRouted(DelayedMessage message) {
        if (routedKeyCount == routedKeys.length) {
            routedKeys = Arrays.copyOf(routedKeys, routedKeyCount * 2);
        }
        routedKeys[routedKeyCount++] = message.dueMs();
        routedKeys[routedKeyCount++] = message.address();
        manager.markDirty(this);
    }

    /// Keeps at most one settle command in flight, so that messages routed meanwhile are batched.
    private void proposeSettle() {
        if (settling || routedKeyCount == 0) {
            return;
        }
        settling = true;
        int size = Math.min(routedKeyCount, QueueCommandCodec.MAX_LONGS & ~1);
        long[] keys = Arrays.copyOf(routedKeys, size);
        System.arraycopy(routedKeys, size, routedKeys, 0, routedKeyCount - size);
        routedKeyCount -= size;
        context.proposeControl(
                new QueueCommand.SettleDelayed(view.id(), keys),
                outcome -> context.submit(() -> onSettled(keys, outcome)));
    }

    private void onSettled(long[] keys, ProposalOutcome outcome) {
        if (closed) {
            return;
        }
        if (outcome instanceof ProposalOutcome.Applied) {
            settling = false;
            for (int i = 1; i < keys.length; i += 2) {
                removeInFlight(keys[i]);
                Consumer<Result<Deletion>> deletion = deletions.remove(keys[i]);
                if (deletion != null) {
                    deletion.accept(new Result.Applied<>(Deletion.DELETED));
                }
            }
            manager.markDirty(this);
        } else {
            // Settling is idempotent, so a retry is safe.
            context.runAt(
                    context.nowMs() + RETRY_BACKOFF_MS,
                    () ->
                            context.proposeControl(
                                    new QueueCommand.SettleDelayed(view.id(), keys),
                                    retryOutcome ->
                                            context.submit(() -> onSettled(keys, retryOutcome))));
        }
    }

    private void removeInFlight(long address) {
        long size = inFlight.remove(address);
        inFlightBytes -= Math.max(0, size);
    }
}
