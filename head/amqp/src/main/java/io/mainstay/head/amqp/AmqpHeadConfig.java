package io.mainstay.head.amqp;

import io.mainstay.common.Check;
import io.mainstay.head.base.CertificateName;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Set;

/// Addresses and limits of the AMQP listener.
///
/// @param host the address to bind
/// @param port the plaintext port; 0 picks a free one, and [#NO_PORT] opens none
/// @param tls the TLS settings, or `null` to disable TLS
/// @param messageMaxBytes the maximum message body size, from 1 byte to 512 MiB
/// @param maxConnections the maximum number of client connections, at least 1
/// @param channelMax the maximum number of channels per connection, 1 to 65,535
/// @param transactionMaxBytes the maximum total body size of a transaction, at least 1
/// @param loopbackUsers users that may connect from localhost only, such as `guest` with its
///     well-known password
/// @param nodeName reported to clients as `cluster_name`, and used in connection ids
public record AmqpHeadConfig(
        String host,
        int port,
        @Nullable Tls tls,
        int messageMaxBytes,
        int maxConnections,
        int channelMax,
        long transactionMaxBytes,
        Set<String> loopbackUsers,
        String nodeName) {

    public static final int NO_PORT = -1;

    /// RabbitMQ's default since 4.0.
    public static final int MESSAGE_MAX_BYTES = 16 << 20;

    /// RabbitMQ's default.
    public static final int CHANNEL_MAX = 2047;

    public static final long TRANSACTION_MAX_BYTES = 64L << 20;

    /// RabbitMQ's default.
    public static final Set<String> LOOPBACK_USERS = Set.of("guest");

    private static final int MESSAGE_SIZE_CEILING_BYTES = 512 << 20;

    public AmqpHeadConfig {
        Check.that(port >= NO_PORT && port <= 65_535, "amqp.port is %s, allowed: 0 to 65535", port);
        Check.that(
                maxConnections > 0,
                "amqp.max-connections is %s, allowed: at least 1",
                maxConnections);
        Check.that(
                channelMax > 0 && channelMax <= 65_535,
                "amqp.channel-max is %s, allowed: 1 to 65535",
                channelMax);
        Check.that(
                transactionMaxBytes > 0,
                "amqp.transaction-max-bytes is %s, allowed: at least 1",
                transactionMaxBytes);
        Check.that(
                messageMaxBytes > 0 && messageMaxBytes <= MESSAGE_SIZE_CEILING_BYTES,
                "amqp.message-max-bytes is %s, allowed: 1 to %s",
                messageMaxBytes,
                MESSAGE_SIZE_CEILING_BYTES);
    }

    /// @param port the TLS port; 0 picks a free one
    /// @param certificate PEM file with the certificate chain
    /// @param key PEM file with the private key
    /// @param clients the client certificate settings, or `null` to request no client certificates
    public record Tls(int port, Path certificate, Path key, @Nullable ClientCertificates clients) {

        public Tls {
            Check.that(port >= 0 && port <= 65_535, "amqps.port is %s, allowed: 0 to 65535", port);
        }
    }

    /// Client certificate settings. A client whose certificate is signed by a CA in `ca` is offered
    /// the EXTERNAL mechanism.
    ///
    /// @param ca PEM file with the CA certificates that sign client certificates
    /// @param required whether the TLS handshake rejects clients without a certificate
    /// @param name the part of the certificate that is used as the user name
    public record ClientCertificates(Path ca, boolean required, CertificateName name) {}
}
