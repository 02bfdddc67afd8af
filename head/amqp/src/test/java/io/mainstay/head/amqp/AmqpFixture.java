package io.mainstay.head.amqp;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.backup.CommitGate;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.mainstay.head.messaging.ConnectionCleanupTracker;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.client.ClientQuotas;
import io.mainstay.messaging.client.ClientServices;
import io.mainstay.messaging.client.DirectReplyRouter;
import io.mainstay.platform.real.RealPlatform;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;

/// Runs the AMQP listener on a free loopback port, backed by [FakeMessaging] or another
/// implementation.
final class AmqpFixture implements AutoCloseable {

    static final int MESSAGE_MAX_BYTES = 1 << 20;

    static final int MAX_CONNECTIONS = 20;

    static final int TRANSACTION_MAX_BYTES = 4 << 20;

    final Messaging messaging;
    final AmqpHead head;

    AmqpFixture(Messaging messaging) throws IOException {
        this(messaging, Authenticator.allowAll(), PublishAlarm.never(), null);
    }

    AmqpFixture(
            Messaging messaging,
            Authenticator authenticator,
            PublishAlarm alarm,
            AmqpHeadConfig.Tls tls)
            throws IOException {
        this.messaging = messaging;
        AmqpHeadConfig config =
                new AmqpHeadConfig(
                        "127.0.0.1",
                        0,
                        tls,
                        MESSAGE_MAX_BYTES,
                        MAX_CONNECTIONS,
                        AmqpHeadConfig.CHANNEL_MAX,
                        TRANSACTION_MAX_BYTES,
                        AmqpHeadConfig.LOOPBACK_USERS,
                        "test");
        ClientServices services =
                new ClientServices(
                        messaging,
                        new ClientQuotas(config.maxConnections(), MemoryTree.ofJvm(0)),
                        alarm,
                        DirectReplyRouter.start(messaging.replyForwarder()),
                        (_, lock, token) -> lock.equals("held") && token == 7,
                        HalfMessageStore.NONE,
                        new CommitGate(),
                        config.messageMaxBytes(),
                        config.transactionMaxBytes());
        MessagingListener listener =
                new MessagingListener(
                        ClientProtocol.AMQP,
                        services,
                        new ConnectionCleanupTracker(),
                        authenticator,
                        config.loopbackUsers(),
                        RealPlatform.at(Path.of("target", "unused")).clock(),
                        config.nodeName());
        alarm.addListener(listener::onAlarmChanged);
        this.head = AmqpHead.start(config, listener, ProtocolTraffic.untracked("amqp"), null);
    }

    ConnectionFactory factory() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(head.port());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setChannelRpcTimeout(60_000);
        factory.setConnectionTimeout(60_000);
        factory.setHandshakeTimeout(60_000);
        return factory;
    }

    Connection connect() throws IOException, TimeoutException {
        return factory().newConnection();
    }

    @Override
    public void close() {
        head.close();
    }
}
