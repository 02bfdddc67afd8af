package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.Method.BasicPublish;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.MessageSpan.Outcome;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// `basic.publish` and confirms of one channel. Event loop only, but for the numbers whose names end in `Now`.
final class Publishing implements PublishListener {

    /// A publish that the client is not told of.
    private static final long UNCONFIRMED = 0;

    private final AmqpChannel channel;
    private final TransactionMethods transactions;
    private final PublishChecks checks;
    private final HoldMethods holds;

    /// `null`: nothing is traced.
    private final @Nullable PublishSpans spans;

    private final PublishCounts counts;
    private final Counter published = new Counter();
    private final Counter unconfirmed = new Counter();
    private final List<QueueView> targets = new ArrayList<>();
    private @Nullable ConfirmBook confirms;
    private volatile boolean confirming;
    private int unanswered;

    Publishing(AmqpChannel channel, TransactionMethods transactions, Consuming consuming) {
        this.channel = channel;
        this.transactions = transactions;
        this.checks = new PublishChecks(channel, consuming);
        this.holds = new HoldMethods(channel);
        this.counts =
                new PublishCounts(
                        channel.connection().shared().messaging().traffic(),
                        channel.connection().peer().vhost());
        MessageSpanFactory traces = channel.connection().shared().messaging().tracer();
        this.spans =
                traces == null
                        ? null
                        : new PublishSpans(traces, channel.connection().peer().vhost());
    }

    void confirm() {
        if (confirms == null) {
            confirms = new ConfirmBook();
            confirming = true;
        }
    }

    boolean confirming() {
        return confirming;
    }

    /// Publishes that messaging has not answered.
    int unanswered() {
        return unanswered;
    }

    void publish(Command command) throws AmqpException {
        Content content = command.content();
        if (content == null) {
            throw new AmqpException(ReplyCode.UNEXPECTED_FRAME, "basic.publish without content");
        }
        if (spans != null) {
            spans.begin(content);
        }
        boolean kept = false;
        try {
            kept = publish(content);
        } catch (AmqpException refused) {
            PublishSpans.refused(content, refused);
            throw refused;
        } finally {
            if (!kept) {
                content.release();
            }
        }
    }

    /// @return whether the content is kept for a transaction
    private boolean publish(Content content) throws AmqpException {
        published.add(1);
        BasicPublish publish = content.publish();
        if (publish.immediate()) {
            throw new AmqpException(ReplyCode.NOT_IMPLEMENTED, "immediate=true");
        }
        VhostView vhost = channel.connection().vhost();
        ExchangeView exchange = exchange(vhost, publish);
        checks.check(content);
        counts.received(publish.exchange(), content.bodyBytes(), confirms != null);
        channel.connection().dirty(channel);
        targets.clear();
        if (publish.exchange().isEmpty() && DirectReplies.isReplyKey(publish.routingKey())) {
            reply(content);
            return false;
        }
        if (holds.concerns(content)) {
            hold(content);
            return false;
        }
        route(vhost, exchange, content);
        if (transactions.selected()) {
            transactions.hold(content, List.copyOf(targets));
            return true;
        }
        if (targets.isEmpty()) {
            unroutable(content);
        } else {
            unanswered++;
            counts.routed(publish.exchange(), targets.size());
            long tag = confirms == null ? UNCONFIRMED : confirms.add();
            PublishListener told =
                    spans == null ? this : spans.answered(content.span(), targets.size(), this);
            channel.connection().session().publish(content, targets, told, tag);
        }
        return false;
    }

    private void hold(Content content) throws AmqpException {
        HoldMethods.Request request = holds.read(content, confirms != null);
        long tag = confirms == null ? UNCONFIRMED : confirms.add();
        unanswered++;
        request.begin(
                done ->
                        channel.connection()
                                .onLoop(
                                        () ->
                                                onPublishOutcome(
                                                        tag,
                                                        done
                                                                ? PublishOutcome.CONFIRMED
                                                                : PublishOutcome.FAILED)));
    }

    private ExchangeView exchange(VhostView vhost, BasicPublish publish) throws AmqpException {
        Rights rights = channel.connection().rights();
        rights.exchange(Operation.WRITE, publish.exchange());
        ExchangeView exchange = Names.exchange(vhost, publish.exchange());
        if (exchange.internal()) {
            throw new AmqpException(
                    ReplyCode.ACCESS_REFUSED,
                    "cannot publish to internal exchange '%s' in vhost '%s'"
                            .formatted(exchange.name(), vhost.name()));
        }
        rights.topic(Operation.WRITE, exchange, publish.routingKey());
        return exchange;
    }

    private void route(VhostView vhost, ExchangeView exchange, Content content)
            throws AmqpException {
        List<String> copies = checks.copies(content);
        if (copies.isEmpty()) {
            vhost.route(exchange, content.routingKey(), content, targets);
        } else {
            copies.addFirst(content.routingKey());
            vhost.route(exchange, copies, content, targets);
        }
    }

    private void reply(Content content) {
        DirectReplies replies = channel.connection().shared().replies();
        if (replies.reply(content.routingKey(), content::stored)) {
            PublishSpans.end(content, Outcome.REPLIED);
            confirmAtOnce();
        } else {
            unroutable(content);
        }
    }

    private void unroutable(Content content) {
        counts.unroutable(content.publish().mandatory());
        if (content.publish().mandatory()) {
            giveBack(content);
            PublishSpans.end(content, Outcome.RETURNED);
        } else {
            PublishSpans.end(content, Outcome.UNROUTABLE);
        }
        confirmAtOnce();
    }

    /// `basic.return` of a message that no queue takes; goes out before its confirm.
    void giveBack(Content content) {
        channel.out()
                .basicReturn(
                        channel.number(),
                        ReplyCode.NO_ROUTE,
                        ReplyCode.NO_ROUTE.name(),
                        content.exchange(),
                        content.routingKey());
        channel.connection()
                .wire()
                .frames()
                .content(
                        channel.number(),
                        content.read().withoutBcc().bytes(),
                        content.copiedBody());
        channel.connection().dirty(channel);
    }

    private void confirmAtOnce() {
        if (confirms != null) {
            confirms.answer(confirms.add(), true);
            counts.confirmed();
        }
    }

    @Override
    public void onPublishOutcome(long sequence, PublishOutcome outcome) {
        unanswered--;
        if (sequence != UNCONFIRMED && confirms != null) {
            boolean confirmed = outcome == PublishOutcome.CONFIRMED;
            confirms.answer(sequence, confirmed);
            if (confirmed) {
                counts.confirmed();
            }
        }
        if (!channel.closed()) {
            channel.connection().dirty(channel);
        }
    }

    /// A transaction brings a message to that many queues.
    void committing(Content content, int queues) {
        if (queues > 0) {
            counts.routed(content.publish().exchange(), queues);
        } else {
            counts.unroutable(content.publish().mandatory());
        }
    }

    void tellConfirms() {
        counts.tell();
        if (confirms != null) {
            confirms.tell(channel.out(), channel.number());
            unconfirmed.set(confirms.waiting());
        }
    }

    /// The channel ends.
    void end() {
        counts.tell();
        if (spans != null) {
            spans.end();
        }
    }

    long publishedNow() {
        return published.get();
    }

    long unconfirmedNow() {
        return unconfirmed.get();
    }
}
