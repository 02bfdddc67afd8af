package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpMethod.BasicPublish;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.MessageSpan.Outcome;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.MessagingProtocol;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TailQueues;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.ChannelPublishStats;
import io.mainstay.messaging.client.DirectReplyRouter;
import io.mainstay.messaging.client.HeldPublishHandler;
import io.mainstay.messaging.client.PublishRules;
import io.mainstay.messaging.client.PublishSpans;
import io.mainstay.messaging.client.SingleWriterCounter;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// Handles `basic.publish` and publisher confirms for one channel. Confined to the event loop,
/// except for [#publishedCount] and [#unconfirmedCount].
final class AmqpPublishHandler implements PublishListener {

    /// The tag of a publish that needs no confirm.
    private static final long NO_CONFIRM_TAG = 0;

    private final AmqpChannel channel;
    private final TransactionMethods transactions;
    private final PublishRules<AmqpException> rules;
    private final AmqpConsumeHandler consumeHandler;

    /// `null` if tracing is disabled.
    private final @Nullable PublishSpans spans;

    private final ChannelPublishStats stats;
    private final SingleWriterCounter published = new SingleWriterCounter();
    private final SingleWriterCounter unconfirmed = new SingleWriterCounter();
    private final List<QueueView> targets = new ArrayList<>();
    private @Nullable PublisherConfirmTracker confirms;
    private volatile boolean confirming;
    private int pendingCount;

    AmqpPublishHandler(
            AmqpChannel channel,
            TransactionMethods transactions,
            AmqpConsumeHandler consumeHandler) {
        this.channel = channel;
        this.transactions = transactions;
        this.rules = channel.connection().client().newPublishRules();
        this.consumeHandler = consumeHandler;
        this.stats =
                new ChannelPublishStats(
                        channel.connection().shared().messaging().traffic(),
                        MessagingProtocol.AMQP091,
                        channel.connection().peer().vhost());
        MessageSpanFactory traces = channel.connection().shared().messaging().tracer();
        this.spans =
                traces == null
                        ? null
                        : new PublishSpans(traces, channel.connection().peer().vhost());
    }

    void enableConfirms() {
        if (confirms == null) {
            confirms = new PublisherConfirmTracker();
            confirming = true;
        }
    }

    boolean isConfirming() {
        return confirming;
    }

    /// The number of publishes that the messaging domain has not completed.
    int pendingCount() {
        return pendingCount;
    }

    void publish(AmqpCommand command) throws AmqpException {
        AmqpContent content = command.content();
        if (content == null) {
            throw new AmqpException(ReplyCode.UNEXPECTED_FRAME, "basic.publish without content");
        }
        if (spans != null) {
            content.span(spans.begin(content));
        }
        boolean retained = false;
        try {
            retained = publish(content);
        } catch (AmqpException error) {
            PublishSpans.onRejected(content.span(), error.code().name(), error.replyText());
            throw error;
        } finally {
            if (!retained) {
                content.release();
            }
        }
    }

    /// @return whether a transaction retains the content
    private boolean publish(AmqpContent content) throws AmqpException {
        published.add(1);
        BasicPublish publish = content.publish();
        if (publish.immediate()) {
            throw new AmqpException(ReplyCode.NOT_IMPLEMENTED, "immediate=true");
        }
        VhostView vhost = channel.connection().vhost();
        ExchangeView exchange =
                rules.requireExchange(vhost, publish.exchange(), publish.routingKey());
        validate(content);
        stats.recordReceived(publish.exchange(), content.bodyBytes(), confirms != null);
        channel.connection().markDirty(channel);
        targets.clear();
        if (publish.exchange().isEmpty() && DirectReplyRouter.isReplyKey(publish.routingKey())) {
            publishDirectReply(content);
            return false;
        }
        if (HeldPublishHandler.handles(content.parsedProperties())) {
            if (HeldPublishHandler.isHold(content.parsedProperties())) {
                // It is routed again on commit, when there is no user to authorize.
                rules.route(vhost, exchange, content, content.parsedProperties(), targets);
            }
            publishHeld(content);
            recordFlows(targets);
            return false;
        }
        rules.route(vhost, exchange, content, content.parsedProperties(), targets);
        if (publish.mandatory()) {
            TailQueues.clearIfUnroutable(targets);
        }
        if (transactions.isSelected()) {
            transactions.buffer(content, List.copyOf(targets));
            return true;
        }
        if (targets.isEmpty()) {
            handleUnroutable(content);
        } else {
            pendingCount++;
            recordRouted(publish.exchange(), targets);
            long tag = confirms == null ? NO_CONFIRM_TAG : confirms.add();
            PublishListener listener =
                    spans == null ? this : spans.wrapListener(content.span(), targets.size(), this);
            channel.connection().session().publish(content, targets, listener, tag);
            channel.connection().onPublished(targets.size());
        }
        return false;
    }

    /// Validates the properties and stores the parsed values in the content.
    private void validate(AmqpContent content) throws AmqpException {
        MessageProperties properties = content.parsedProperties();
        rules.checkUserId(properties);
        content.ttlMs(rules.ttlMs(properties));
        properties = rules.resolveReplyTo(properties, consumeHandler.replyKey());
        PublishId id = rules.checkHeaders(properties);
        if (id != null) {
            content.publishId(id);
            properties = properties.withHeaders(PublishId.stripHeaders(properties.headers()));
        }
        content.properties(properties);
    }

    private void publishHeld(AmqpContent content) throws AmqpException {
        HeldPublishHandler.Request request =
                new HeldPublishHandler<>(channel.connection().client())
                        .parseRequest(content, content.parsedProperties(), confirms != null);
        long tag = confirms == null ? NO_CONFIRM_TAG : confirms.add();
        pendingCount++;
        request.execute(
                done ->
                        channel.connection()
                                .runOnEventLoop(
                                        () ->
                                                onPublishOutcome(
                                                        tag,
                                                        done
                                                                ? PublishOutcome.CONFIRMED
                                                                : PublishOutcome.FAILED)));
    }

    private void publishDirectReply(AmqpContent content) {
        DirectReplyRouter replies = channel.connection().shared().services().replies();
        if (replies.reply(content.routingKey(), content)) {
            PublishSpans.end(content.span(), Outcome.REPLIED);
            confirmImmediately();
        } else {
            handleUnroutable(content);
        }
    }

    private void handleUnroutable(AmqpContent content) {
        stats.recordUnroutable(content.publish().mandatory());
        if (content.publish().mandatory()) {
            sendReturn(content);
            PublishSpans.end(content.span(), Outcome.RETURNED);
        } else {
            PublishSpans.end(content.span(), Outcome.UNROUTABLE);
        }
        confirmImmediately();
    }

    /// Sends `basic.return` for an unroutable message, before its confirm.
    void sendReturn(AmqpContent content) {
        channel.out()
                .basicReturn(
                        channel.number(),
                        ReplyCode.NO_ROUTE,
                        ReplyCode.NO_ROUTE.name(),
                        content.exchange(),
                        content.routingKey());
        channel.connection()
                .transport()
                .frames()
                .writeContent(
                        channel.number(),
                        content.parsedProperties().withoutBcc().bytes(),
                        content.bodyCopy());
        channel.connection().markDirty(channel);
    }

    private void confirmImmediately() {
        if (confirms != null) {
            confirms.complete(confirms.add(), true);
            stats.recordConfirmed();
        }
    }

    @Override
    public void onPublishOutcome(long sequence, PublishOutcome outcome) {
        pendingCount--;
        if (outcome != PublishOutcome.CONFIRMED) {
            channel.connection().traffic().onError();
        }
        if (sequence != NO_CONFIRM_TAG && confirms != null) {
            boolean confirmed = outcome == PublishOutcome.CONFIRMED;
            confirms.complete(sequence, confirmed);
            if (confirmed) {
                stats.recordConfirmed();
            }
        }
        if (!channel.isClosed()) {
            channel.connection().markDirty(channel);
        }
    }

    /// Records the stats of a transactional publish that is routed to the given queues.
    void recordTransactionalPublish(AmqpContent content, List<QueueView> queues) {
        if (!queues.isEmpty()) {
            recordRouted(content.publish().exchange(), queues);
        } else {
            stats.recordUnroutable(content.publish().mandatory());
        }
    }

    private void recordRouted(String exchange, List<QueueView> queues) {
        stats.recordRouted(exchange, queues.size());
        recordFlows(queues);
    }

    private void recordFlows(List<QueueView> queues) {
        for (int i = 0; i < queues.size(); i++) {
            QueueView queue = queues.get(i);
            FlowKind kind =
                    queue.type() == QueueView.Type.DELAYED
                            ? FlowKind.DELAYED_WRITE
                            : FlowKind.QUEUE_WRITE;
            channel.connection().traffic().flow(kind, queue.name()).add(1);
        }
    }

    void sendConfirms() {
        stats.flush();
        if (confirms != null) {
            confirms.sendConfirms(channel.out(), channel.number());
            unconfirmed.set(confirms.pendingCount());
        }
    }

    /// Flushes the stats and ends pending spans when the channel closes.
    void close() {
        stats.flush();
        if (spans != null) {
            spans.end();
        }
    }

    long publishedCount() {
        return published.get();
    }

    long unconfirmedCount() {
        return unconfirmed.get();
    }
}
