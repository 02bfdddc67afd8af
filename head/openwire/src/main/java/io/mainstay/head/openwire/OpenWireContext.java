package io.mainstay.head.openwire;

import io.mainstay.head.messaging.MessagingSocket;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.jms.JmsClient;

/// The parts that the handlers of one logged-in connection share.
record OpenWireContext(
        MessagingSocket socket,
        OpenWireResponder responder,
        JmsClient jms,
        TempDestinationAdvisor.Registry advisors) {

    BrokerClient client() {
        return socket.client();
    }

    long nowMs() {
        return socket.listener().clock().wallMs();
    }
}
