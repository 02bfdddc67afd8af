package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import java.util.Locale;

/// A virtual host.
record VhostSummaryJson(
        String name, String description, String defaultQueueType, int queues, int exchanges) {

    static VhostSummaryJson of(VhostView vhost) {
        QueueView.Type type = vhost.profile().defaultQueueType();
        return new VhostSummaryJson(
                vhost.name(),
                vhost.description(),
                (type == null ? QueueView.Type.CLASSIC : type).name().toLowerCase(Locale.ROOT),
                vhost.queues().size(),
                vhost.exchanges().size());
    }
}
