package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;
import io.mainstay.messaging.api.QueueStats;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.function.Supplier;

/// A consumer of a queue.
///
/// @param nextOffset streams only: the next offset to deliver
/// @param lag streams only: the number of undelivered messages
record ConsumerJson(
        String tag,
        String queue,
        String vhost,
        String connection,
        String connectionName,
        String client,
        String user,
        int channel,
        long channelUnacked,
        boolean autoAck,
        boolean exclusive,
        int prefetch,
        boolean active,
        @Nullable Long nextOffset,
        @Nullable Long lag,
        Map<String, @Nullable Object> arguments) {

    static ConsumerJson of(
            String connectionId,
            ConnectionInfo connection,
            ChannelInfo channel,
            ConsumerInfo info,
            Supplier<QueueStats> queueStats) {
        boolean stream = info.nextOffset() >= 0;
        return new ConsumerJson(
                info.tag(),
                info.queue(),
                connection.vhost(),
                connectionId,
                connection.name(),
                connection.clientName(),
                connection.user(),
                channel.number(),
                channel.unacked(),
                info.autoAck(),
                info.exclusive(),
                info.prefetch(),
                info.active(),
                stream ? info.nextOffset() : null,
                stream ? info.lag(queueStats.get()) : null,
                AdminFieldTableJson.toJson(info.arguments()));
    }
}
