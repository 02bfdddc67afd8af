package io.mainstay.head.amqp;

import io.mainstay.head.messaging.StallLimit;
import io.mainstay.messaging.client.ConnectionWindow;

/// Limits on input from untrusted clients and on the resources of one connection.
final class AmqpLimits {

    /// Maximum frame size in bytes, as in RabbitMQ.
    static final int FRAME_MAX = 131_072;

    /// Maximum frame size before the client is authenticated, as in RabbitMQ 4.1 and later.
    static final int INITIAL_FRAME_MAX = 8192;

    /// Smallest frame size that can be negotiated, as the protocol specifies.
    static final int FRAME_MIN = 4096;

    static final int HEARTBEAT_SECONDS = 60;

    /// Time allowed from the accept until the connection is open, also for AMQP 1.0.
    static final long HANDSHAKE_TIMEOUT_SECONDS = 10;

    /// Time to wait for close-ok before the socket is closed.
    static final long CLOSE_TIMEOUT_MS = 10_000;

    /// Time for a client that sent a malformed frame to read the error before the socket is closed.
    static final long FRAME_ERROR_LINGER_MS = 1_000;

    static final int CONSUMERS_PER_CHANNEL = 4096;

    /// Maximum number of queued methods per connection. Above it, reads are paused.
    static final int INBOX_METHODS = 4096;

    /// Maximum size of the arguments, properties and bodies of the queued methods. Above it, reads
    /// are paused.
    static final int INBOX_BYTES = 8 << 20;

    /// Applies to a consumer of large messages.
    static final StallLimit STALL_LIMIT = new StallLimit(64 << 10, 10);

    /// Delay before `connection.blocked` is sent to a connection that reached its pending limit on
    /// leaderless queues. A normal leader change finishes within this time.
    static final long LEADERLESS_MS = 3_000;

    /// Interval for rechecking a connection that waits for a queue leader.
    static final long LEADER_CHECK_MS = 500;

    /// Unread output above which `basic.get` waits, and the interval for rechecking it. Above
    /// [ConnectionWindow#MAX_BYTES], so that the connection's consumers do not starve it.
    static final long GET_UNREAD_BYTES = 2 * ConnectionWindow.MAX_BYTES;

    static final long GET_CHECK_MS = 20;

    /// The direct replies of one connection that may be unwritten, besides its other deliveries.
    static final long DIRECT_REPLY_BYTES = 16 << 20;

    /// The copies that a connection's fan-outs may add in one iteration, before others get their turn.
    static final int FANOUT_COPIES = 32_768;

    /// The same limit once the event loop's [FanoutBudget] is exhausted.
    static final int MIN_FANOUT_COPIES = 512;

    /// Maximum size of a connection's partially received messages, as a multiple of the maximum
    /// message size.
    static final int MAX_PARTIAL_MESSAGES = 4;

    private AmqpLimits() {}
}
