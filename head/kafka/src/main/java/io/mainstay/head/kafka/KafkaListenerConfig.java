package io.mainstay.head.kafka;

import io.mainstay.head.base.TlsKeyFiles;

import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// One port on which Kafka clients connect.
///
/// @param id its name among the node's endpoints; clients are sent to the listener with the same id
///     on other nodes
/// @param host address to bind
/// @param port 0: a free one
/// @param advertised `null`: the address that a client connected to
/// @param tls `null`: unencrypted
record KafkaListenerConfig(
        String id,
        String host,
        int port,
        @Nullable AdvertisedAddress advertised,
        @Nullable TlsKeyFiles tls,
        Authentication authentication) {

    enum Authentication {
        /// SASL as soon as the node has users or listens beyond loopback.
        NODE_DEFAULT,
        /// SASL always.
        SASL,
        /// None: every client is `User:ANONYMOUS`.
        NONE
    }

    /// Its name in the settings, in upper case.
    String name() {
        return id.substring(id.indexOf('.') + 1).toUpperCase(Locale.ROOT);
    }

    SecurityProtocol protocol() {
        if (authentication == Authentication.NONE) {
            return tls == null ? SecurityProtocol.PLAINTEXT : SecurityProtocol.SSL;
        }
        return tls == null ? SecurityProtocol.SASL_PLAINTEXT : SecurityProtocol.SASL_SSL;
    }
}
