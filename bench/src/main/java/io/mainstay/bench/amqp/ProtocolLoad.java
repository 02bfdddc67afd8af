package io.mainstay.bench.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;

import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQMessageProducer;
import org.apache.activemq.AsyncCallback;
import org.apache.qpid.jms.JmsConnectionFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Sends persistent messages through one queue with a protocol's stock client. Each message is confirmed, and is acked on its own on a second connection.
final class ProtocolLoad implements AutoCloseable {
    private static final byte[] BODY = new byte[1_000];
    private static final int PREFETCH = 1_000;
    private static final String USER = "guest";

    enum Protocol {
        AMQP_091,
        AMQP_10,
        OPENWIRE
    }

    private interface Sender {
        void send() throws Exception;
    }

    private final List<AutoCloseable> connections = new ArrayList<>();
    private final Semaphore confirmed = new Semaphore(0);
    private final Semaphore received = new Semaphore(0);
    private final Sender sender;
    private final boolean transacted;

    /// @param transacted whether the producer commits each message instead
    ProtocolLoad(Protocol protocol, int port, boolean transacted) throws Exception {
        this.transacted = transacted;
        String queue = protocol.name();
        if (protocol != Protocol.OPENWIRE) {
            openChannel(port)
                    .queueDeclare(queue, true, false, false, Map.of("x-queue-type", "quorum"));
        }
        sender =
                switch (protocol) {
                    case AMQP_091 -> connect(port, queue);
                    case AMQP_10 ->
                            connect(
                                    new JmsConnectionFactory("amqp://127.0.0.1:" + port),
                                    "/queues/" + queue);
                    case OPENWIRE ->
                            connect(
                                    new ActiveMQConnectionFactory("tcp://127.0.0.1:" + port),
                                    queue);
                };
    }

    /// Returns the number of messages, all of which are confirmed and received.
    long run(int unconfirmed, int seconds) throws Exception {
        confirmed.release(unconfirmed);
        received.release(PREFETCH);
        long messages = 0;
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
                System.nanoTime() < end;
                messages++) {
            acquire(confirmed, 1);
            acquire(received, 1);
            sender.send();
        }
        acquire(confirmed, unconfirmed);
        acquire(received, PREFETCH);
        return messages;
    }

    private static void acquire(Semaphore permits, int count)
            throws IOException, InterruptedException {
        if (!permits.tryAcquire(count, 20, TimeUnit.SECONDS)) {
            throw new IOException("A message was not confirmed or not received within 20 s");
        }
    }

    private Channel openChannel(int port) throws Exception {
        var factory = new com.rabbitmq.client.ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        var connection = factory.newConnection();
        connections.add(connection);
        return connection.createChannel();
    }

    private Sender connect(int port, String queue) throws Exception {
        Channel consumer = openChannel(port);
        consumer.basicQos(PREFETCH);
        consumer.basicConsume(
                queue,
                (_, delivery) -> {
                    consumer.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    received.release();
                },
                _ -> {});
        Channel producer = openChannel(port);
        if (transacted) {
            producer.txSelect();
            return () -> {
                producer.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, BODY);
                producer.txCommit();
                confirmed.release();
            };
        }
        ConcurrentSkipListSet<Long> pending = new ConcurrentSkipListSet<>();
        producer.confirmSelect();
        producer.addConfirmListener(
                (tag, multiple) -> {
                    Set<Long> done = pending.subSet(multiple ? 0 : tag, true, tag, true);
                    confirmed.release(done.size());
                    done.clear();
                },
                (tag, _) -> System.err.println("Message " + tag + " was rejected"));
        return () -> {
            pending.add(producer.getNextPublishSeqNo());
            producer.basicPublish("", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, BODY);
        };
    }

    private Session openSession(ConnectionFactory factory, boolean isTransacted)
            throws JMSException {
        Connection connection = factory.createConnection(USER, USER);
        connections.add(connection);
        connection.start();
        return connection.createSession(isTransacted, Session.AUTO_ACKNOWLEDGE);
    }

    private Sender connect(ConnectionFactory factory, String queue) throws JMSException {
        Session consumer = openSession(factory, false);
        consumer.createConsumer(consumer.createQueue(queue))
                .setMessageListener(_ -> received.release());
        Session session = openSession(factory, transacted);
        MessageProducer producer = session.createProducer(session.createQueue(queue));
        ConfirmListener listener = new ConfirmListener();
        return () -> {
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(BODY);
            if (transacted) {
                producer.send(message);
                session.commit();
                confirmed.release();
            } else if (producer instanceof ActiveMQMessageProducer activeMq) {
                activeMq.send(message, (AsyncCallback) listener);
            } else {
                producer.send(message, listener);
            }
        };
    }

    private final class ConfirmListener implements AsyncCallback, CompletionListener {
        @Override
        public void onSuccess() {
            confirmed.release();
        }

        @Override
        public void onCompletion(Message message) {
            confirmed.release();
        }

        @Override
        public void onException(JMSException failure) {
            System.err.println("A send failed: " + failure);
        }

        @Override
        public void onException(Message message, Exception failure) {
            onException(new JMSException(failure.toString()));
        }
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable connection : connections) {
            connection.close();
        }
    }
}
