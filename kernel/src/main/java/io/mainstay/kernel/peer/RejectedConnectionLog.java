package io.mainstay.kernel.peer;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Logs rejected connections, with a rate limit. A client that keeps reconnecting, such as a node
/// that starts before its peers know it, is logged once a minute. Confined to the event loop.
final class RejectedConnectionLog {

    private static final Logger LOG = LoggerFactory.getLogger(RejectedConnectionLog.class);
    private static final Duration SUPPRESSION_PERIOD = Duration.ofMinutes(1);

    /// The max lines per minute, so that untrusted clients cannot flood the log.
    static final int MAX_LINES = 100;

    private final EventLoop loop;
    private final Set<String> recentlyLogged = new HashSet<>();

    RejectedConnectionLog(EventLoop loop) {
        this.loop = loop;
    }

    /// @param reason the text that follows "Connection from HOST"
    void log(Level level, Channel from, String reason) {
        String host =
                from.remoteAddress() instanceof InetSocketAddress address
                        ? address.getAddress().getHostAddress()
                        : "an unknown host";
        String message = "Connection from %s %s".formatted(host, reason);
        if (recentlyLogged.size() < MAX_LINES && recentlyLogged.add(message)) {
            LOG.atLevel(level).log(message);
            loop.schedule(
                    () -> recentlyLogged.remove(message),
                    SUPPRESSION_PERIOD.toMillis(),
                    TimeUnit.MILLISECONDS);
        }
    }
}
