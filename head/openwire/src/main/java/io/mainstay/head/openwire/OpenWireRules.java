package io.mainstay.head.openwire;

import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.jms.DestinationSyntax;
import io.mainstay.messaging.message.FieldTableCodec;
import io.netty.buffer.ByteBufUtil;

import java.util.List;

/// Rejects, by name, the features of ActiveMQ that are not supported.
final class OpenWireRules {

    /// The limit of each of a connection's sessions, consumers and producers with a window.
    private static final int MAX_OBJECTS = 4_096;

    private OpenWireRules() {}

    /// Returns the parts of a destination that may be composite.
    static List<JmsDestination> checkParts(JmsDestination destination, boolean forConsumer)
            throws ClientException {
        List<JmsDestination> parts = DestinationSyntax.split(destination);
        for (JmsDestination part : parts) {
            checkDestination(part, forConsumer);
        }
        return parts;
    }

    static void checkDestination(JmsDestination destination, boolean forConsumer)
            throws ClientException {
        String name = destination.name();
        if (name.isEmpty()
                || ByteBufUtil.utf8Bytes(destination.routingKey())
                        > FieldTableCodec.MAX_SHORT_STRING_BYTES) {
            throw new ClientException(
                    ClientErrors.Kind.NOT_FOUND, "A destination name must have 1 to 255 bytes");
        }
        if (name.indexOf(',') >= 0) {
            throw unsupported(
                    "Creating or deleting the composite destination '%s'".formatted(name));
        }
        if (name.startsWith("ActiveMQ.Advisory.")
                || name.startsWith("ActiveMQ.Statistics.")
                || name.startsWith("ActiveMQ.Scheduler.")) {
            throw unsupported("Management destination '%s'".formatted(name));
        }
        if (forConsumer && destination.isTopic() && DestinationSyntax.hasWord(name, "#")) {
            throw unsupported("The word # in topic '%s'".formatted(name));
        }
        if (!forConsumer && DestinationSyntax.hasWildcard(name)) {
            throw unsupported("A wildcard outside a consumer ('%s')".formatted(name));
        }
    }

    static void checkCount(int existing, String objects) throws ClientException {
        if (existing >= MAX_OBJECTS) {
            throw new ClientException(
                    ClientErrors.Kind.LIMIT_REACHED,
                    "A connection may have at most %d %s".formatted(MAX_OBJECTS, objects));
        }
    }

    static ClientException unsupported(String feature) {
        return new ClientException(ClientErrors.Kind.UNSUPPORTED, feature + " is not supported");
    }

    static ClientException invalid(String message) {
        return new ClientException(ClientErrors.Kind.INVALID, message);
    }
}
