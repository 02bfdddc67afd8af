package io.mainstay.head.amqp;

import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.client.ClientServices;

/// The services and state shared by all connections of the AMQP listener.
record AmqpSharedState(AmqpHeadConfig config, MessagingListener listener) {
    ClientServices services() {
        return listener.services();
    }

    Messaging messaging() {
        return listener.messaging();
    }
}
