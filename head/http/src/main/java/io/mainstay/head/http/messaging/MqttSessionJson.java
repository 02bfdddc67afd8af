package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.MqttAdmin;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// An MQTT session. The times are absent while it is connected.
record MqttSessionJson(
        String clientId,
        String user,
        boolean connected,
        @Nullable Long disconnectedMs,
        @Nullable Long expiresMs,
        int subscriptions,
        List<String> filters,
        @Nullable String queue,
        long ready,
        long unacked) {
    static MqttSessionJson of(
            MqttAdmin.SessionSummary session, Messaging messaging, VhostView vhost) {
        QueueView queue = vhost.queue(session.queue());
        QueueStats stats = queue == null ? QueueStats.NONE : messaging.stats(queue);
        return new MqttSessionJson(
                session.clientId(),
                session.user(),
                session.isConnected(),
                session.isConnected() ? null : session.disconnectedMs(),
                session.isConnected() ? null : session.disconnectedMs() + session.expiryMs(),
                session.subscriptions(),
                session.filters(),
                queue == null ? null : queue.name(),
                stats.ready(),
                stats.unacked() + session.staged());
    }
}
