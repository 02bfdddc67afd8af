package io.mainstay.transactions.calls;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.platform.Secrets;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// This node's reply queue in one virtual host. Senders of transactional messages publish their
/// responses to check calls here. A check call asks the sender whether its local transaction was
/// committed.
///
/// The queue exists for as long as this node consumes from it. Confined to the thread of its [QueueBranchCaller].
final class CheckReplyQueue implements DeliveryListener {

    private static final Logger LOG = LoggerFactory.getLogger(CheckReplyQueue.class);

    private enum State {
        NONE,
        STARTING,
        LISTENING
    }

    private final Messaging messaging;
    private final QueueSession session;
    private final String vhost;
    private final Executor loop;
    private final Map<String, Consumer<CallResult>> pendingReplies = new HashMap<>();

    /// Check requests to send once the consumer has subscribed.
    private final Map<String, Consumer<String>> unsentChecks = new HashMap<>();

    private State state = State.NONE;
    private String queue = "";

    CheckReplyQueue(Messaging messaging, QueueSession session, String vhost, Executor loop) {
        this.messaging = messaging;
        this.session = session;
        this.vhost = vhost;
        this.loop = loop;
    }

    /// @param id the correlation id of the expected reply
    /// @param send receives the queue name once the consumer has subscribed
    void expect(String id, Consumer<CallResult> done, Consumer<String> send) {
        pendingReplies.put(id, done);
        if (state == State.LISTENING) {
            send.accept(queue);
            return;
        }
        unsentChecks.put(id, send);
        if (state == State.NONE) {
            declareQueue();
        }
    }

    void complete(String id, CallResult result) {
        unsentChecks.remove(id);
        Consumer<CallResult> waiting = pendingReplies.remove(id);
        if (waiting != null) {
            waiting.accept(result);
        }
    }

    private void declareQueue() {
        state = State.STARTING;
        queue = "transactions.answers." + Secrets.text(12);
        messaging
                .topology()
                .change(
                        new TopologyChange.DeclareQueue(
                                vhost, queue, false, true, "", FieldTable.EMPTY))
                .thenAccept(outcome -> loop.execute(() -> onDeclared(outcome)));
    }

    private void onDeclared(Result<TopologyUpdate> outcome) {
        VhostView view = messaging.topology().view().vhost(vhost);
        QueueView declared = view == null ? null : view.queue(queue);
        if (!outcome.isApplied() || declared == null) {
            onQueueLost("failed to declare the reply queue: " + outcome);
            return;
        }
        session.consume(
                declared,
                new ConsumerSpec("transactions", true, false, 0, 0, null, new StreamOffset.Next()),
                this);
    }

    /// Fails the unsent checks. The next check declares a new queue.
    private void onQueueLost(String reason) {
        state = State.NONE;
        LOG.debug("{}", reason);
        for (String id : unsentChecks.keySet().toArray(String[]::new)) {
            complete(id, CallResult.unknown(reason));
        }
    }

    @Override
    public void onSubscribed(QueueConsumer consumer) {
        state = State.LISTENING;
        Map<String, Consumer<String>> waiting = new HashMap<>(unsentChecks);
        unsentChecks.clear();
        waiting.values().forEach(send -> send.accept(queue));
    }

    @Override
    public void onRejected(QueueConsumer consumer, MessagingError reason, String message) {
        onQueueLost(message);
    }

    @Override
    public void onDelivery(QueueConsumer consumer, Delivery delivery) {
        String id;
        try {
            id = MessageProperties.ofStored(delivery.message().storedProperties()).correlationId();
        } catch (FieldTableException unreadable) {
            return;
        }
        if (id == null) {
            return;
        }
        String body = StandardCharsets.UTF_8.decode(delivery.message().body()).toString();
        switch (body.strip().toLowerCase(Locale.ROOT)) {
            case "commit" -> complete(id, new CallResult(Kind.SUCCESS, ""));
            case "rollback" ->
                    complete(
                            id,
                            new CallResult(
                                    Kind.FAILURE, "the sender rolled back its local transaction"));
            default ->
                    complete(
                            id,
                            CallResult.unknown(
                                    "the sender's reply was neither 'commit' nor 'rollback'"));
        }
    }

    @Override
    public void onDeliveryBatchEnd() {}

    @Override
    public void onCancelled(QueueConsumer consumer, String reason) {
        onQueueLost(reason);
    }

    @Override
    public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {}
}
