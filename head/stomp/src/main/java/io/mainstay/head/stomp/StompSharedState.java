package io.mainstay.head.stomp;

import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.messaging.fanout.TopicFanout;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The services that all STOMP connections share.
///
/// @param hostNames values of the `host` header that name this server
/// @param isActiveMq whether ActiveMQ's behaviour applies where it conflicts with RabbitMQ's
/// @param server the `server` header
record StompSharedState(
        MessagingListener listener,
        TopicFanout fanout,
        StompMetrics metrics,
        List<String> hostNames,
        boolean isActiveMq,
        String server) {

    /// Returns the virtual host that a `host` header names, or `null` for the user's own. Many clients send the server's address. Any other unknown name stays an error, so that a typo cannot reach the wrong queues. ActiveMQ ignores the header, so its dialect accepts any name.
    @Nullable String vhostOf(@Nullable String host) {
        if (host == null || listener.messaging().topology().view().vhost(host) != null) {
            return host;
        }
        return isActiveMq
                        || host.isEmpty()
                        || hostNames.contains(host)
                        || NetUtil.isValidIpV4Address(host)
                        || NetUtil.isValidIpV6Address(host)
                ? null
                : host;
    }
}
