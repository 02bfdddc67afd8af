package io.mainstay.bench.amqp;

import io.mainstay.head.amqp.AmqpHead;
import io.mainstay.head.amqp.AmqpHeadConfig;
import io.mainstay.head.base.Authenticator;
import io.mainstay.platform.real.RealPlatform;

import java.io.IOException;
import java.nio.file.Path;

/// The floor for AMQP brokers: Mainstay's AMQP head in front of in-memory queues. It copies bodies
/// in and out, writes nothing to disk, and confirms at the end of the event loop iteration.
///
/// Takes a directory as its only argument, prints its port to standard output, and runs until
/// standard input is closed.
public final class NullBroker {

    private static final int MAX_CONNECTIONS = 1_000;

    private NullBroker() {}

    public static void main(String[] args) throws IOException {
        AmqpHead head =
                AmqpHead.start(
                        new AmqpHeadConfig(
                                "127.0.0.1",
                                0,
                                null,
                                AmqpHeadConfig.MESSAGE_MAX_BYTES,
                                MAX_CONNECTIONS,
                                AmqpHeadConfig.CHANNEL_MAX,
                                AmqpHeadConfig.TRANSACTION_MAX_BYTES,
                                AmqpHeadConfig.LOOPBACK_USERS,
                                "null"),
                        new NullMessaging(),
                        Authenticator.allowAll(),
                        RealPlatform.at(Path.of(args[0])));
        System.out.println(head.port());
        while (System.in.read() >= 0) {}
        head.close();
    }
}
