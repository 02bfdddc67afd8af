package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.message.MessageExporter;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.platform.DiscardReason;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Delivers direct replies, which no queue stores. A reply is dropped if the link has no credit.
final class DirectReplyLink extends SendingLink {
    static final Symbol CAPABILITY = Symbol.valueOf("rabbitmq:volatile-queue");

    private @Nullable String key;

    DirectReplyLink(Amqp10Session session, Attach request) {
        super(session, request);
    }

    @Override
    void onAttach(Attach request) throws ClientException {
        Map<Symbol, Object> filters = request.getSource().getFilter();
        if (filters != null && !filters.isEmpty()) {
            throw Amqp10Exception.invalidField("Filters do not apply to direct replies");
        }
        key = connection.client().receiveReplies(this::onReply);
        Source source =
                new Source()
                        .setAddress(NodeAddress.format("", key))
                        .setDynamic(true)
                        .setExpiryPolicy(TerminusExpiryPolicy.LINK_DETACH)
                        .setCapabilities(CAPABILITY);
        accept(attach -> attach.setSource(source));
    }

    private void onReply(StoredMessage reply) {
        if (isAttached() && credit() > 0) {
            send(
                    null,
                    0,
                    MessageExporter.encode(
                            new Delivery(0, false, 0, reply), QueueView.Type.CLASSIC, false));
        } else {
            connection.client().recordDiscard(DiscardReason.DIRECT_REPLY);
        }
    }

    @Override
    void onFlow(Flow flow) {
        updateCredit(flow);
        if (flow.getDrain() || flow.getEcho()) {
            sendFlow(flow.getDrain());
        }
    }

    @Override
    CompletableFuture<Void> release(Ending ending) {
        if (key != null) {
            connection.client().stopReplies(key);
        }
        session.window.discard(this);
        return CompletableFuture.completedFuture(null);
    }
}
