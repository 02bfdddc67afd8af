package io.mainstay.head.openwire;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.messaging.MessagingHeadFactory;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.messaging.MessagingPorts;

import java.io.IOException;
import java.util.List;

/// Declares the OpenWire port, and starts its server.
public final class OpenWireHeadFactory extends MessagingHeadFactory {

    @Override
    public List<HeadPort> ports() {
        return List.of(MessagingPorts.OPENWIRE);
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        MessagingListener listener = MessagingListener.of(context, ClientProtocol.OPENWIRE);
        var advisors = new TempDestinationAdvisor.Registry();
        return listen(context, listener, _ -> new OpenWireConnection(listener, advisors));
    }
}
