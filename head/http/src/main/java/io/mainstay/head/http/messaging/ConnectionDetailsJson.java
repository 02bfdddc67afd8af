package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// A client connection, with its channels.
///
/// @param clientProperties the properties that the client reported
record ConnectionDetailsJson(
        @JsonUnwrapped ConnectionJson summary,
        Map<String, @Nullable Object> clientProperties,
        String authMechanism,
        int channelMax,
        long frameMax,
        int heartbeatSeconds,
        List<ChannelDetailsJson> channelItems) {

    static ConnectionDetailsJson of(
            ConnectionJson summary, ConnectionInfo info, List<ChannelDetailsJson> channels) {

        return new ConnectionDetailsJson(
                summary,
                AdminFieldTableJson.toJson(info.clientProperties()),
                info.authMechanism(),
                info.channelMax(),
                info.frameMax(),
                info.heartbeatSeconds(),
                channels);
    }
}
