import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.ProducerInfo;
import org.apache.activemq.command.SessionId;

/**
 * Moves the pending messages of a queue or a durable subscription from ActiveMQ to Mainstay, or
 * those of a queue back. It names no JMS type, so it runs with the libraries of ActiveMQ 5 and 6.
 */
public class MoveMessages {

    private static final long IDLE_MS = Long.getLong("idle.ms", 5_000);

    public static void main(String[] args) throws Exception {
        boolean isQueue = args.length == 4 && args[2].equals("queue");
        if (!isQueue && (args.length < 6 || args.length > 7 || !args[2].equals("subscription"))) {
            System.err.println("Usage: SOURCE_URL TARGET_URL queue NAME");
            System.err.println(
                    "   or: SOURCE_URL TARGET_URL subscription CLIENT_ID NAME TOPIC [SELECTOR]");
            System.exit(2);
        }
        ActiveMQConnection source = connect(args[0], "SOURCE", isQueue ? null : args[3]);
        try {
            ActiveMQConnection target = connect(args[1], "TARGET", isQueue ? null : args[3]);
            try {
                System.out.println("Moved " + move(source, target, isQueue, args) + " messages");
            } finally {
                target.close();
            }
        } finally {
            source.close();
        }
    }

    private static ActiveMQConnection connect(String url, String side, String clientId)
            throws Exception {
        var factory = new ActiveMQConnectionFactory(url);
        factory.setUserName(System.getenv(side + "_USER"));
        factory.setPassword(System.getenv(side + "_PASSWORD"));
        factory.setClientID(clientId);
        // An interruption then leaves at most one message in both brokers.
        factory.setSendAcksAsync(false);
        var connection = (ActiveMQConnection) factory.createConnection();
        connection.start();
        return connection;
    }

    private static long move(
            ActiveMQConnection source, ActiveMQConnection target, boolean isQueue, String[] args)
            throws Exception {
        var from = source.createSession(false, ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE);
        var to = target.createSession(false, ActiveMQSession.AUTO_ACKNOWLEDGE);
        if (isQueue) {
            var queue = new ActiveMQQueue(args[3]);
            to.createProducer(queue).close();
            return drain((ActiveMQMessageConsumer) from.createConsumer(queue), target, queue);
        }
        // Only ActiveMQ reports its URL.
        if (target.getBrokerInfo().getBrokerURL() != null) {
            throw new IllegalArgumentException("The target of a subscription must be Mainstay");
        }
        var topic = new ActiveMQTopic(args[5]);
        String selector = args.length > 6 ? args[6] : null;
        boolean noLocal = Boolean.getBoolean("no.local");
        to.createDurableSubscriber(topic, args[4], selector, noLocal).close();
        // Sending to the topic would also reach the other subscriptions.
        String clientId = args[3].replace("%", "%25").replace(".", "%2E");
        var queue = new ActiveMQQueue("jms.durable." + clientId + "." + args[4]);
        var subscriber = from.createDurableSubscriber(topic, args[4], selector, noLocal);
        return drain((ActiveMQMessageConsumer) subscriber, target, queue);
    }

    private static long drain(
            ActiveMQMessageConsumer consumer, ActiveMQConnection target, ActiveMQQueue queue)
            throws Exception {
        // Every connection has the session -1.
        var producer =
                new ProducerId(new SessionId(target.getConnectionInfo().getConnectionId(), -1), 1);
        target.syncSendPacket(new ProducerInfo(producer));
        long moved = 0;
        ActiveMQMessage message;
        while ((message = (ActiveMQMessage) consumer.receive(IDLE_MS)) != null) {
            var copy = message.copy();
            copy.setDestination(queue);
            copy.setProducerId(producer);
            copy.setTransactionId(null);
            // After an interruption, Mainstay recognizes the messages that it already has.
            // A dead letter queue may hold copies of one message from several queues.
            String identity =
                    message.getJMSMessageID() + " " + message.getMessageId().getBrokerSequenceId();
            copy.setProperty("x-deduplication-publisher", identity);
            copy.setProperty("x-deduplication-sequence", 0L);
            // A producer would replace the id, the timestamp and the expiry.
            target.syncSendPacket(copy);
            message.acknowledge();
            moved++;
        }
        return moved;
    }
}
