package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.service.MessagingTotals;

import java.io.IOException;
import java.util.List;

/// Starts the listener on RabbitMQ's metrics port with the node. The reported node details come
/// from [RabbitHeadFactory].
public final class RabbitMetricsHeadFactory implements HeadFactory {

    private static final HeadPort PORT =
            new HeadPort(
                    "rabbitmq-metrics",
                    15692,
                    "RabbitMQ-compatible Prometheus metrics",
                    Encryption.WITH_CERTIFICATE);

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        return RabbitMetricsHead.start(
                WebServerConfig.of(context, PORT),
                context.services().get(RabbitHeadConfig.class),
                context.services().get(Messaging.class),
                context.services().get(MessagingTotals.class),
                context.platform().clock(),
                context.authenticator(ClientProtocol.RABBITMQ_METRICS),
                context.services()
                        .get(FeatureEventLoops.class)
                        .of(FeatureEventLoops.Feature.RABBITMQ));
    }
}
