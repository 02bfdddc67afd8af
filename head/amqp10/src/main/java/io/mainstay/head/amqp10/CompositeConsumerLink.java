package io.mainstay.head.amqp10;

import io.mainstay.common.Check;
import io.mainstay.head.amqp10.message.JmsNodeType;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.Capabilities;
import io.mainstay.messaging.api.ConsumerOptions;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.jms.JmsClient;
import io.mainstay.messaging.jms.JmsConsumer;
import io.mainstay.messaging.jms.JmsSubscription;

import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Delivers the messages of a composite destination or a queue wildcard.
final class CompositeConsumerLink extends QueueSourceLink implements JmsConsumer.Listener {
    private final JmsDestination destination;
    private @Nullable JmsConsumer queues;
    private boolean browsing;
    private int priority;

    CompositeConsumerLink(Amqp10Session session, Attach request, JmsDestination destination) {
        super(session, request);
        this.destination = destination;
    }

    /// Returns `null` for a source that [ConsumerLink] serves or refuses.
    static @Nullable JmsDestination destinationOf(Source source, JmsClient jms) {
        boolean isNamed =
                source.getDurable() != TerminusDurability.NONE
                        || Capabilities.contains(source.getCapabilities(), Capabilities.SHARED);
        try {
            return !source.isDynamic()
                            && source.getAddress() != null
                            && NodeAddress.parseTerminus(
                                            NodeAddress.preferExisting(
                                                    source.getAddress(),
                                                    JmsNodeType.ofCapabilities(
                                                            source.getCapabilities()),
                                                    jms::isExistingQueue),
                                            JmsNodeType.ofCapabilities(source.getCapabilities()))
                                    instanceof NodeAddress.Jms(JmsDestination named)
                            && JmsConsumer.hasSeveralQueues(named)
                            && !jms.isExistingQueue(named)
                            && !(isNamed && named.isTopic())
                    ? named
                    : null;
        } catch (ClientException invalid) {
            return null;
        }
    }

    @Override
    void onAttach(Attach request) throws ClientException {
        Source source = request.getSource();
        SourceFilters filters = SourceFilters.of(source, connection.listener().clock()::wallMs);
        if (filters.streamOffset() != null || !filters.stream().isEmpty()) {
            throw Amqp10Exception.invalidField(
                    "Stream filters do not apply to '%s'".formatted(destination.name()));
        }
        if (request.getProperties() != null
                && request.getProperties().get(PRIORITY) instanceof Object value) {
            if (!(value instanceof Number number)) {
                throw Amqp10Exception.invalidField(PRIORITY + " must be a number");
            }
            priority = Math.clamp(number.longValue(), Integer.MIN_VALUE, Integer.MAX_VALUE);
        }
        isJms = JmsNodeType.ofCapabilities(source.getCapabilities()) != null;
        browsing = !destination.isTopic() && COPY.equals(source.getDistributionMode());
        presettled |= browsing;
        queues =
                new JmsConsumer(
                        connection.client(),
                        connection.jms(),
                        new JmsSubscription(
                                destination,
                                null,
                                false,
                                false,
                                false,
                                filters.selector(),
                                filters.noLocal()),
                        browsing,
                        this);
        await(queues.start(connection.channel().eventLoop()), _ -> acceptSource(source));
    }

    @Override
    public ConsumerSpec specFor(JmsSubscription part) {
        String selector =
                part.destination().isTopic() ? "" : Objects.requireNonNullElse(part.selector(), "");
        return new ConsumerSpec(tag, browsing, false, 0, priority, null, new StreamOffset.Next())
                .withOptions(new ConsumerOptions(true, selector, isJms, browsing));
    }

    @Override
    void setQueueCredit(long count, @Nullable Runnable onDrained) {
        Check.present(queues, "the link has no consumer").setCredit(count, onDrained);
    }

    @Override
    boolean isStream() {
        return false;
    }

    @Override
    public void onDelivery(JmsConsumer.Source from, long deliveryTag, Delivery delivery) {
        if (isAttached()
                && deliver(from.consumer(), deliveryTag, delivery)
                && presettled
                && !browsing) {
            from.consumer().settle(deliveryTag, false, Settlement.ACK);
        }
    }

    @Override
    public boolean isPaused() {
        return session.window.isStalled();
    }

    @Override
    public void onEnded(ClientException reason) {
        onSourceEnded(reason);
    }

    @Override
    CompletableFuture<Void> release(Ending ending) {
        discardDeliveries();
        if (!(queues instanceof JmsConsumer closing)) {
            return CompletableFuture.completedFuture(null);
        }
        // A JMS client has settled all that the application saw; the rest was only prefetched.
        Settlement rest =
                isJms && ending != Ending.FAILED ? Settlement.RELEASE : Settlement.REQUEUE;
        return closing.close(
                () -> closing.sources().forEach(each -> each.consumer().settle(0, true, rest)));
    }
}
