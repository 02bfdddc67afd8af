package io.mainstay.head.dtm;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.platform.Secrets;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Answer;
import io.vertx.core.Context;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/// A queue of this node, in one virtual host, to which senders answer that were asked what became of their local transactions. It lives as long as the node listens to it. On its loop only.
final class Answers implements DeliveryListener {

    private static final Logger LOG = LoggerFactory.getLogger(Answers.class);

    private enum State {
        NONE,
        BEGINNING,
        LISTENING
    }

    private final Messaging messaging;
    private final QueueSession session;
    private final String vhost;
    private final Context loop;
    private final Map<String, Consumer<CallResult>> expected = new HashMap<>();

    /// Questions that are to be sent when somebody listens to answers.
    private final Map<String, Consumer<String>> questions = new HashMap<>();

    private State state = State.NONE;
    private String queue = "";

    Answers(Messaging messaging, QueueSession session, String vhost, Context loop) {
        this.messaging = messaging;
        this.session = session;
        this.vhost = vhost;
        this.loop = loop;
    }

    /// @param id that the answer names
    /// @param send told the name of the queue when answers are heard there
    void expect(String id, Consumer<CallResult> done, Consumer<String> send) {
        expected.put(id, done);
        if (state == State.LISTENING) {
            send.accept(queue);
            return;
        }
        questions.put(id, send);
        if (state == State.NONE) {
            begin();
        }
    }

    void end(String id, CallResult result) {
        questions.remove(id);
        Consumer<CallResult> waiting = expected.remove(id);
        if (waiting != null) {
            waiting.accept(result);
        }
    }

    private void begin() {
        state = State.BEGINNING;
        queue = "transactions.answers." + Secrets.text(12);
        messaging
                .topology()
                .change(
                        new TopologyChange.DeclareQueue(
                                vhost, queue, false, true, "", FieldTable.EMPTY))
                .thenAccept(outcome -> loop.runOnContext(_ -> declared(outcome)));
    }

    private void declared(TopologyOutcome outcome) {
        VhostView view = messaging.topology().view().vhost(vhost);
        QueueView declared = view == null ? null : view.queue(queue);
        if (!(outcome instanceof TopologyOutcome.Done) || declared == null) {
            lost("the queue for answers was not made: " + outcome);
            return;
        }
        session.consume(
                declared,
                new ConsumerSpec("transactions", true, false, 0, 0, null, new StreamOffset.Next()),
                this);
    }

    /// The next question begins anew.
    private void lost(String why) {
        state = State.NONE;
        LOG.debug("{}", why);
        for (String id : questions.keySet().toArray(String[]::new)) {
            end(id, CallResult.unknown(why));
        }
    }

    @Override
    public void onSubscribed(QueueConsumer consumer) {
        state = State.LISTENING;
        Map<String, Consumer<String>> waiting = new HashMap<>(questions);
        questions.clear();
        waiting.values().forEach(send -> send.accept(queue));
    }

    @Override
    public void onRejected(QueueConsumer consumer, TopologyOutcome.Reason reason, String message) {
        lost(message);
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
            case "commit" -> end(id, new CallResult(Answer.SUCCESS, ""));
            case "rollback" ->
                    end(id, new CallResult(Answer.FAILURE, "its sender has rolled it back"));
            default ->
                    end(id, CallResult.unknown("its sender answered neither commit nor rollback"));
        }
    }

    @Override
    public void onDeliveryBatchEnd() {}

    @Override
    public void onCancelled(QueueConsumer consumer, String why) {
        lost(why);
    }

    @Override
    public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {}
}
