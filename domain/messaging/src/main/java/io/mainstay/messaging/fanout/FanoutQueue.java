package io.mainstay.messaging.fanout;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.client.ConnectionWindow;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// The exclusive queue of one node and virtual host. It has one binding for each distinct key of its subscribers. Confined to the fan-out thread.
final class FanoutQueue implements DeliveryListener {
    /// If the event loops fall this far behind, the oldest messages are dropped.
    private static final long MAX_BACKLOG_BYTES = 256L << 20;

    private static final class Binding {
        final String key;
        final Set<FanoutSubscriber> subscribers = new HashSet<>(2);
        final ArrayList<Consumer<Result<TopologyUpdate>>> waiters = new ArrayList<>();

        /// Whether the binding is known to be in the topology.
        boolean isBound;

        boolean isChanging;

        Binding(String key) {
            this.key = key;
        }

        void complete(Result<TopologyUpdate> outcome) {
            waiters.forEach(waiter -> waiter.accept(outcome));
            waiters.clear();
            waiters.trimToSize();
        }
    }

    private final Topology topology;
    private final Executor thread;
    private final String vhost;
    private final String name;
    private final QueueSession session;

    /// Bounds the messages that wait for event loops.
    private final ConnectionWindow window;

    private final Map<String, Binding> bindings = new HashMap<>();
    private final BindingKeyTrie<Binding> trie = new BindingKeyTrie<>();
    private final Map<Executor, Map<FanoutSubscriber, List<StoredMessage>>> batch = new HashMap<>();
    private long batchCost;
    private @Nullable QueueConsumer consumer;
    private boolean closed;

    FanoutQueue(Messaging messaging, Executor thread, String vhost, String name) {
        this.topology = messaging.topology();
        this.thread = thread;
        this.vhost = vhost;
        this.name = name;
        this.session = messaging.openSession(thread, name);
        this.window = new ConnectionWindow(() -> thread.execute(this::onWindowOpened));
    }

    void open() {
        FieldTable arguments =
                FieldTable.EMPTY
                        .with("x-max-length-bytes", MAX_BACKLOG_BYTES)
                        .with("x-overflow", "drop-head");
        change(
                new TopologyChange.DeclareQueue(vhost, name, false, false, name, arguments),
                outcome -> {
                    if (outcome instanceof Result.Applied(TopologyUpdate done)
                            && done.queue() != null) {
                        session.consume(
                                done.queue(),
                                new QueueSession.ConsumerSpec(
                                        name,
                                        true,
                                        true,
                                        0,
                                        0,
                                        window,
                                        new QueueSession.StreamOffset.Next()),
                                this);
                    } else {
                        close(outcome);
                    }
                });
    }

    private void change(TopologyChange change, Consumer<Result<TopologyUpdate>> done) {
        var _ =
                topology.change(change)
                        .thenAccept(outcome -> thread.execute(() -> done.accept(outcome)));
    }

    void add(String key, FanoutSubscriber subscriber, Consumer<Result<TopologyUpdate>> done) {
        Binding binding = bindings.computeIfAbsent(key, Binding::new);
        trie.put(key, binding);
        binding.subscribers.add(subscriber);
        binding.waiters.add(done);
        reconcile(binding);
    }

    void remove(String key, FanoutSubscriber subscriber) {
        Binding binding = bindings.get(key);
        if (binding != null && binding.subscribers.remove(subscriber)) {
            reconcile(binding);
        }
    }

    /// Binds or unbinds a key. It has one change in flight at a time.
    private void reconcile(Binding binding) {
        if (closed || consumer == null || binding.isChanging) {
            return;
        }
        if (binding.isBound || binding.subscribers.isEmpty()) {
            binding.complete(TopologyUpdate.UNCHANGED);
        }
        if (binding.subscribers.isEmpty()) {
            unbind(binding);
        } else if (!binding.isBound) {
            bind(binding);
        }
    }

    private void bind(Binding binding) {
        binding.isChanging = true;
        change(
                new TopologyChange.Bind(
                        vhost, TopicFanout.EXCHANGE, name, false, binding.key, FieldTable.EMPTY),
                outcome -> {
                    binding.isChanging = false;
                    binding.isBound = outcome.isApplied();
                    if (!binding.isBound) {
                        binding.subscribers.clear();
                    }
                    binding.complete(outcome);
                    reconcile(binding);
                });
    }

    private void unbind(Binding binding) {
        binding.isChanging = true;
        binding.isBound = false;
        change(
                new TopologyChange.Unbind(
                        vhost, TopicFanout.EXCHANGE, name, false, binding.key, FieldTable.EMPTY),
                outcome -> {
                    binding.isChanging = false;
                    if (!binding.waiters.isEmpty()) {
                        reconcile(binding);
                    } else if (outcome.isApplied()) {
                        bindings.remove(binding.key);
                        trie.remove(binding.key);
                    }
                });
    }

    /// Retries failed unbinds, and deletes the queue if it has no bindings.
    void cleanUp() {
        bindings.values().forEach(this::reconcile);
        if (bindings.isEmpty()) {
            close(TopologyUpdate.UNCHANGED);
        }
    }

    boolean isClosed() {
        return closed;
    }

    private void close(Result<TopologyUpdate> outcome) {
        if (!closed) {
            closed = true;
            bindings.values().forEach(binding -> binding.complete(outcome));
            session.close();
            var _ = topology.onConnectionClosed(name);
        }
    }

    private void onWindowOpened() {
        if (consumer != null && !closed) {
            consumer.onWindowOpened();
        }
    }

    @Override
    public void onSubscribed(QueueConsumer subscribed) {
        consumer = subscribed;
        bindings.values().forEach(this::reconcile);
    }

    @Override
    public void onRejected(QueueConsumer rejected, MessagingError reason, String message) {
        close(new Result.Rejected<>(reason, message));
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onDelivery(QueueConsumer from, Delivery delivery) {
        StoredMessage message = delivery.message();
        batchCost += ConnectionWindow.cost(message.bodyBytes());
        if (message.exchange().isEmpty()) {
            // It was addressed to this queue by name, which bypasses topic permissions.
            return;
        }
        trie.forEachMatch(
                message.routingKey(),
                binding -> {
                    for (FanoutSubscriber subscriber : binding.subscribers) {
                        List<StoredMessage> messages =
                                batch.computeIfAbsent(subscriber.eventLoop(), _ -> new HashMap<>())
                                        .computeIfAbsent(subscriber, _ -> new ArrayList<>());
                        if (messages.isEmpty() || messages.getLast() != message) {
                            messages.add(message);
                            // Each reference counts, or many subscribers would multiply the window.
                            window.onWritten(-Long.BYTES);
                            batchCost += Long.BYTES;
                        }
                    }
                });
    }

    @Override
    public void onDeliveryBatchEnd() {
        long cost = batchCost;
        batchCost = 0;
        AtomicInteger remaining = new AtomicInteger(batch.size() + 1);
        Runnable countDown =
                () -> {
                    if (remaining.decrementAndGet() == 0) {
                        window.onWritten(cost);
                    }
                };
        batch.forEach(
                (eventLoop, messages) -> {
                    Runnable deliver =
                            () -> {
                                try {
                                    messages.forEach(FanoutSubscriber::deliver);
                                } finally {
                                    countDown.run();
                                }
                            };
                    if (!FanoutSubscriber.execute(eventLoop, deliver)) {
                        countDown.run();
                    }
                });
        batch.clear();
        countDown.run();
    }

    @Override
    public void onCancelled(QueueConsumer cancelled, String reason) {
        close(new Result.Rejected<>(MessagingError.UNAVAILABLE, reason));
        bindings.values()
                .forEach(binding -> binding.subscribers.forEach(each -> each.fail(reason)));
    }

    @Override
    public void onAckTimeout(QueueConsumer timedOut, long sequence, long timeoutMs) {
        // Deliveries are settled at once.
    }
}
