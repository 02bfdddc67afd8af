package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.message.FieldValues;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.Amqp10Frame;
import io.mainstay.head.amqp10.wire.Capabilities;
import io.mainstay.messaging.client.ClientDetails;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.FieldTable;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Open;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.regex.Pattern;

/// Interprets a client's `open`, and builds the server's.
final class OpenNegotiation {

    static final long IDLE_TIMEOUT_MS = 60_000;

    private static final long MIN_CLIENT_IDLE_TIMEOUT_MS = 100;
    private static final String VHOST_PREFIX = "vhost:";

    /// The container id of a Qpid JMS connection without a client id.
    private static final Pattern GENERATED_ID = Pattern.compile("ID:[0-9a-f-]{36}:[0-9]+");

    private OpenNegotiation() {}

    /// A generated id is unique without a lock, which would take a write and a permission.
    static boolean needsContainerLock(Open request) {
        return Capabilities.contains(request.getDesiredCapabilities(), Capabilities.SOLE_CONNECTION)
                && !GENERATED_ID.matcher(request.getContainerId()).matches();
    }

    static void check(Open request) throws ClientException {
        if (request.getMaxFrameSize() < Amqp10Frame.MIN_MAX_BYTES) {
            throw new Amqp10Exception(
                    AmqpError.FRAME_SIZE_TOO_SMALL,
                    "max-frame-size is %d (allowed: at least %d)"
                            .formatted(request.getMaxFrameSize(), Amqp10Frame.MIN_MAX_BYTES));
        }
        if (request.getIdleTimeout() > 0 && request.getIdleTimeout() < MIN_CLIENT_IDLE_TIMEOUT_MS) {
            throw Amqp10Exception.invalidField(
                    "idle-time-out is %d ms (allowed: 0, or at least %d)"
                            .formatted(request.getIdleTimeout(), MIN_CLIENT_IDLE_TIMEOUT_MS));
        }
    }

    /// Returns `null` if the client names no virtual host.
    static @Nullable String vhost(Open request) {
        String hostname = request.getHostname();
        return hostname != null && hostname.startsWith(VHOST_PREFIX)
                ? hostname.substring(VHOST_PREFIX.length())
                : null;
    }

    static ClientDetails details(Open request) {
        FieldTable properties = FieldValues.toTable(request.getProperties());
        return new ClientDetails(
                "AMQP 1-0",
                properties.get("connection_name") instanceof String name
                        ? name
                        : request.getContainerId(),
                (int) (request.getIdleTimeout() / 1000),
                properties);
    }

    /// The product and version are RabbitMQ's, because its clients check them. They use SQL filters and direct reply-to from 4.2 on.
    static Open accept(String nodeName, int maxSessions) {
        return new Open()
                .setContainerId(nodeName)
                .setMaxFrameSize(Amqp10Frame.MAX_BYTES)
                .setChannelMax(maxSessions - 1)
                .setIdleTimeout(IDLE_TIMEOUT_MS / 2)
                .setOfferedCapabilities(
                        Capabilities.ANONYMOUS_RELAY,
                        Capabilities.LINK_PAIR,
                        Capabilities.DELAYED_DELIVERY,
                        Capabilities.SHARED_SUBSCRIPTIONS,
                        Capabilities.SOLE_CONNECTION)
                .setProperties(
                        Map.of(
                                Symbol.valueOf("product"),
                                "RabbitMQ",
                                Symbol.valueOf("version"),
                                "4.2.0",
                                Symbol.valueOf("platform"),
                                "Mainstay",
                                Symbol.valueOf("node"),
                                nodeName));
    }

    /// Returns the `open` that must precede the `close` of a refused connection.
    static Open refuse(String nodeName) {
        return new Open()
                .setContainerId(nodeName)
                .setProperties(
                        Map.of(Symbol.valueOf("amqp:connection-establishment-failed"), true));
    }

    static ErrorCondition refusal(ClientException error) {
        return error.kind() == Kind.QUEUE_LOCKED
                ? new ErrorCondition(
                        AmqpError.INVALID_FIELD,
                        "Another connection uses this container id",
                        Map.of(Symbol.valueOf("invalid-field"), Symbol.valueOf("container-id")))
                : Amqp10Exception.toCondition(error);
    }
}
