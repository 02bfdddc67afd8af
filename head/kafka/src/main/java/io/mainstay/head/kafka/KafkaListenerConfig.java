package io.mainstay.head.kafka;

import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.TlsKeyFiles;

import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// The configuration of one port on which Kafka clients connect.
///
/// @param id the name among the node's endpoints; clients are directed to the listener with the
///     same id on other nodes
/// @param host the address to bind
/// @param port the port, or 0 for a free one
/// @param advertised the advertised address, or `null` for the one that the client connected to
/// @param tls the certificate and key, or `null` for plaintext
record KafkaListenerConfig(
        String id,
        String host,
        int port,
        @Nullable AdvertisedAddress advertised,
        @Nullable TlsKeyFiles tls,
        Authentication authentication) {

    enum Authentication {
        /// Requires SASL as soon as the node has users or listens beyond loopback.
        NODE_DEFAULT,
        /// Always requires SASL.
        SASL,
        /// No authentication: every client is `User:ANONYMOUS`.
        NONE
    }

    /// Returns the listener's name in the settings, in upper case.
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
