package io.mainstay.head.amqp;

import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.tcp.TcpConnection;

import org.jspecify.annotations.Nullable;

/// Creates the connection for a client of the AMQP ports that sends the header of AMQP 1.0.
public interface Amqp10Factory {

    /// @param certificateName the user named by the client's verified certificate, if it has one
    TcpConnection create(
            MessagingListener listener, int maxSessions, @Nullable String certificateName);
}
