package io.mainstay.head.amqp10;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.head.amqp10.management.ManagementResponse;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.head.amqp10.wire.TransferPayload;
import io.mainstay.head.amqp10.wire.ValueWriter;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Sends the responses for the [ManagementRequestLink] of the same name.
final class ManagementResponseLink extends SendingLink {

    private static final int MAX_QUEUED_BYTES = 1 << 20;

    private String name = "";

    ManagementResponseLink(Amqp10Session session, Attach request) {
        super(session, request);
    }

    @Override
    void onAttach(Attach request) throws ClientException {
        name = NodeAddress.checkLength(request.getName());
        accept(
                attach ->
                        attach.setSource(new Source().setAddress(ManagementRequestLink.ADDRESS))
                                .setSenderSettleMode(SenderSettleMode.SETTLED)
                                .setProperties(ManagementRequestLink.PAIRED));
    }

    boolean isPairedWith(String requestLink) {
        return isAttached() && name.equals(requestLink);
    }

    boolean canRespond() {
        return credit() > 0 && connection.queuedResponseBytes <= MAX_QUEUED_BYTES;
    }

    @Override
    void onFlow(Flow flow) {
        updateCredit(flow);
        if (flow.getDrain() || flow.getEcho()) {
            sendFlow(flow.getDrain());
        }
    }

    void respond(Object requestId, ManagementResponse response) {
        ValueWriter message =
                new ValueWriter()
                        .write(
                                new Properties()
                                        .setCorrelationId(requestId)
                                        .setSubject(Integer.toString(response.status())))
                        .write(new ApplicationProperties(Map.of("http:response", "1.1")))
                        .beginSection(AmqpValue.DESCRIPTOR_CODE)
                        .write(response.body());
        send(null, 0, new TransferPayload().add(message.bytes()));
    }

    @Override
    CompletableFuture<Void> release(Ending ending) {
        session.window.discard(this);
        return completedFuture(null);
    }
}
