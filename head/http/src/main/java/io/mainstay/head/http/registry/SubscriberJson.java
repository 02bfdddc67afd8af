package io.mainstay.head.http.registry;

import io.mainstay.registry.push.PushSubscription;

import java.util.List;
import java.util.Map;

/// A client that subscribes to a service over the streaming protocol.
record SubscriberJson(
        String who,
        String namespace,
        String service,
        List<String> zones,
        Map<String, String> labels,
        long revision,
        long presentRevision,
        long behindMs) {

    static SubscriberJson of(PushSubscription subscription) {

        return new SubscriberJson(
                subscription.clientName(),
                subscription.namespace(),
                subscription.service(),
                List.copyOf(subscription.selector().zones()),
                subscription.selector().labels(),
                subscription.revision(),
                subscription.latestRevision(),
                subscription.lagNanos() / 1_000_000);
    }
}
