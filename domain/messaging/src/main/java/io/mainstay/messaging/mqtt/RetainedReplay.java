package io.mainstay.messaging.mqtt;

import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StoredSubscription;
import io.mainstay.messaging.mqtt.state.RetainedStore;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;

/// Reads the retained messages of one subscription, a page at a time. Confined to the event loop.
final class RetainedReplay {
    final ArrayDeque<PendingDelivery> page = new ArrayDeque<>();
    private final MqttSession session;
    private final MqttSender sender;
    private final StoredSubscription subscription;
    private @Nullable String after;
    private boolean isReading;

    /// The size and QoS of the next message if it is large and was dropped for lack of room; else 0.
    private int largeWeight;

    private int largeQos;

    RetainedReplay(MqttSession session, MqttSender sender, StoredSubscription subscription) {
        this.session = session;
        this.sender = sender;
        this.subscription = subscription;
        this.after = subscription.retainedAfter();
    }

    String filter() {
        return subscription.filter();
    }

    boolean isComplete() {
        return after == null && page.isEmpty();
    }

    /// Reads the next page if the last one is sent.
    void refill() {
        if (isReading || after == null || !page.isEmpty()) {
            return;
        }
        if (largeWeight > 0 && !sender.tryHoldRetained(largeQos, largeWeight)) {
            return;
        }
        isReading = true;
        var request = new RetainedStore.PageRequest(session.vhost, filter(), after);
        var _ =
                session.<RetainedStore.Page>read(
                                done -> session.service.store.readRetained(request, done))
                        .whenComplete(
                                (next, failure) -> {
                                    if (failure == null) {
                                        onPage(next);
                                    } else {
                                        session.transport.fail(ClientException.of(failure));
                                    }
                                });
    }

    private void onPage(RetainedStore.Page next) {
        isReading = false;
        largeWeight = 0;
        if (!sender.isReplaying(this)) {
            session.onWritable();
            return;
        }
        String last = after;
        after = next.next();
        for (MqttApplicationMessage message : next.messages()) {
            PendingDelivery delivery = PendingDelivery.of(message, List.of(subscription), true);
            delivery.source = new SessionChange.FromRetained(filter());
            // A large message ends its page. Reading it again costs less than holding it for a slow
            // client.
            if (delivery.weight > ReplayMemory.ALLOWANCE_BYTES
                    && !(page.isEmpty() && sender.tryHoldRetained(delivery.qos, delivery.weight))) {
                after = last;
                largeWeight = delivery.weight;
                largeQos = delivery.qos;
                break;
            }
            page.add(delivery);
            last = message.topic();
        }
        if (page.isEmpty() || page.element().weight <= ReplayMemory.ALLOWANCE_BYTES) {
            sender.releaseReplayMemory();
        }
        session.onWritable();
    }
}
