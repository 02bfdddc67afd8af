package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.jms.admin.RMQConnectionFactory;

import io.mainstay.platform.sim.Fuzzer;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import jakarta.jms.BytesMessage;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTextMessage;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.ConsumerId;
import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.ExceptionResponse;
import org.apache.activemq.command.LocalTransactionId;
import org.apache.activemq.command.MessageAck;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.MessagePull;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.SessionId;
import org.apache.activemq.command.TransactionInfo;
import org.apache.activemq.transport.failover.FailoverTransport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Runs ActiveMQ's client, single commands and rabbitmq-jms against a node in another process.
class OpenWireTest extends ActiveMqClientCases {

    private static final int MESSAGE_MAX_BYTES = 1 << 20;

    @AutoClose private static NodeProcess node;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = NodeProcess.start(home, "amqp.message-max-bytes=" + MESSAGE_MAX_BYTES);
    }

    @AfterAll
    static void checkLog() {
        assertThat(node.process().log()).doesNotContain("ERROR");
    }

    @Override
    String url() {
        return "tcp://127.0.0.1:" + node.port("openwire");
    }

    private static com.rabbitmq.client.Connection amqp() throws Exception {
        var factory = new com.rabbitmq.client.ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.port("amqp"));
        return factory.newConnection();
    }

    @Test
    void amqpClientAnswersAJmsRequest() throws Exception {
        Session session = session();
        Queue replies = session.createTemporaryQueue();
        Message request = session.createTextMessage("😀");
        request.setJMSReplyTo(replies);
        request.setIntProperty("n", 1);
        session.createProducer(session.createQueue(name)).send(request);
        try (var connection = amqp()) {
            var channel = connection.createChannel();
            // The client could not parse an advisory with this name.
            channel.queueDeclare("jms.temp-queue.", false, true, false, null);
            session();
            var got = channel.basicGet(name, true);
            assertThat(got.getBody()).asString(StandardCharsets.UTF_8).isEqualTo("😀");
            assertThat(got.getProps().getHeaders()).containsEntry("n", 1);
            var json =
                    new AMQP.BasicProperties.Builder()
                            .contentType("application/json")
                            .correlationId(got.getProps().getMessageId())
                            .replyTo("a?b=%")
                            .headers(Map.of("n", 2L))
                            .build();
            channel.basicPublish("", got.getProps().getReplyTo(), json, got.getBody());
            channel.basicPublish("", got.getProps().getReplyTo(), json, new byte[] {-1});
        }
        MessageConsumer consumer = session.createConsumer(replies, "n = 2");
        assertThat(expect(consumer, "😀").getJMSCorrelationID())
                .isEqualTo(request.getJMSMessageID());
        assertThat(((BytesMessage) receive(consumer)).readByte()).isEqualTo((byte) -1);
    }

    @Test
    void rabbitMqJmsUsesQueuesAndDurableSubscriptions() throws Exception {
        var factory = new RMQConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.port("amqp"));
        Session session = session(connect(factory, name), Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue(name);
        Topic topic = session.createTopic(name);
        MessageConsumer subscriber = session.createDurableSubscriber(topic, name + ".s");
        send(session, queue, "a");
        send(session, topic, "b");
        session.commit();
        MessageConsumer consumer = session.createConsumer(queue);
        expect(consumer, "a");
        session.rollback();
        assertThat(expect(consumer, "a").getJMSRedelivered()).isTrue();
        expect(subscriber, "b");
    }

    @Test
    void unsupportedFeaturesAreRejectedByName() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name);
        assertThatThrownBy(() -> send(session, session.createQueue("a,b.>"), "a"))
                .hasMessageContaining("wildcard");
        assertThatThrownBy(
                        () ->
                                session.createConsumer(
                                        session.createTopic("ActiveMQ.Advisory.Queue")))
                .hasMessageContaining("Advisory");
        assertThatThrownBy(() -> session.createConsumer(queue, "XPATH '/a'"))
                .isInstanceOf(InvalidSelectorException.class);
        Message cron = session.createMessage();
        cron.setStringProperty("AMQ_SCHEDULED_CRON", "0 * * * *");
        assertThatThrownBy(() -> session.createProducer(queue).send(cron))
                .hasMessageContaining("AMQ_SCHEDULED_CRON");
    }

    @Test
    void oversizedMessageRollsBackItsTransaction() throws Exception {
        for (boolean compressed : new boolean[] {false, true}) {
            Session session = session("useCompression=" + compressed, Session.SESSION_TRANSACTED);
            Queue queue = session.createQueue(name + compressed);
            send(session, queue, "rolled back");
            session.createProducer(queue)
                    .send(session.createTextMessage("a".repeat(2 * MESSAGE_MAX_BYTES)));
            assertThatThrownBy(session::commit)
                    .isInstanceOf(TransactionRolledBackException.class)
                    .hasMessageContaining("amqp.message-max-bytes");
            send(session, queue, "next");
            session.commit();
            expect(session.createConsumer(queue), "next");
        }
    }

    @Test
    void oversizedMessageFreesTheProducerWindow() throws Exception {
        Session session =
                session("useAsyncSend=true&producerWindowSize=20000", Session.AUTO_ACKNOWLEDGE);
        Queue queue = session.createQueue(name);
        send(session, queue, "a".repeat(MESSAGE_MAX_BYTES), "next");
        expect(session.createConsumer(queue), "next");
    }

    @Test
    void durableSubscriptionKeepsTheMessageThatALazyAckSkips() throws Exception {
        Session lazy =
                session(
                        connect(factory("prefetchPolicy.all=8"), name),
                        Session.DUPS_OK_ACKNOWLEDGE);
        Topic topic = lazy.createTopic(name);
        try (MessageConsumer subscriber = lazy.createDurableSubscriber(topic, name)) {
            checkThrowingListener(subscriber);
        }
        expect(lazy.createDurableSubscriber(topic, name), "0", "1");
    }

    @Test
    void exclusiveConsumerTakesOverMessageGroups() throws Exception {
        Session session = session("sendAcksAsync=false", Session.CLIENT_ACKNOWLEDGE);
        Queue queue = session.createQueue(name);
        MessageConsumer first = session.createConsumer(queue);
        sendInGroups(session, queue, "idle", "busy");
        expect(first, "idle").acknowledge();
        Message unacked = expect(first, "busy");
        MessageConsumer exclusive =
                session().createConsumer(session.createQueue(name + "?consumer.exclusive=true"));
        sendInGroups(session, queue, "busy", "idle");
        expect(exclusive, "idle");
        unacked.acknowledge();
        expect(exclusive, "busy");
    }

    private static void sendInGroups(Session session, Queue queue, String... groups)
            throws JMSException {
        for (String group : groups) {
            Message message = session.createTextMessage(group);
            message.setStringProperty("JMSXGroupID", group);
            session.createProducer(queue).send(message);
        }
    }

    /// Declared queues are spread over the raft groups. The large messages take several log entries.
    @Test
    void commitOverDeclaredQueuesIsAllOrNothing() throws Exception {
        declareQueueForOneMessage();
        List<String> others = List.of(name + ".a", name + ".b", name + ".c");
        try (var connection = amqp()) {
            for (String other : others) {
                connection.createChannel().queueDeclare(other, true, false, false, null);
            }
        }
        Session plain = session();
        send(plain, plain.createQueue(name), "filler");
        for (String other : others) {
            send(plain, plain.createQueue(other), "input");
        }
        String large = "a".repeat(MESSAGE_MAX_BYTES - 1_000);

        assertThatThrownBy(replaceInputs(others, "rolled back", large)::commit)
                .isInstanceOf(JMSException.class);
        Session emptying = session(Session.SESSION_TRANSACTED);
        MessageConsumer ofFull = emptying.createConsumer(emptying.createQueue(name));
        expect(ofFull, "filler");
        emptying.commit();
        replaceInputs(others, "committed", large).commit();

        expect(ofFull, "committed");
        for (String other : others) {
            expect(plain.createConsumer(plain.createQueue(other)), "committed", large, large);
        }
    }

    /// Returns the session of the open transaction, which also sends to the queue for one message.
    private Session replaceInputs(List<String> queues, String text, String large)
            throws JMSException {
        Session session = session("prefetchPolicy.all=0", Session.SESSION_TRANSACTED);
        for (String each : queues) {
            Queue queue = session.createQueue(each);
            expect(session.createConsumer(queue), "input");
            for (String body : List.of(text, large, large)) {
                session.createProducer(queue).send(session.createTextMessage(body));
            }
        }
        send(session, session.createQueue(name), text);
        return session;
    }

    @Test
    void rejectingProtocolDecidesInAQueueWithoutDeadLetterSettings() throws Exception {
        Session session =
                session("redeliveryPolicy.maximumRedeliveries=0", Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue(name);
        try (var connection = amqp()) {
            var channel = connection.createChannel();
            channel.queueDeclare(name, true, false, false, null);
            send(session(), queue, name + " dropped", name + " kept");
            channel.basicReject(
                    channel.basicGet(name, false).getEnvelope().getDeliveryTag(), false);
        }
        expect(session.createConsumer(queue), name + " kept");
        session.rollback();
        expect(
                session()
                        .createConsumer(
                                session.createQueue("ActiveMQ.DLQ"), "text LIKE '" + name + "%'"),
                name + " kept");
    }

    @Test
    void scheduledMessageWaitsForSpaceInItsQueue() throws Exception {
        declareQueueForOneMessage();
        Session session = session();
        Queue full = session.createQueue(name);
        Queue other = session.createQueue(name + ".other");
        send(session, full, "first");
        Message scheduled = session.createTextMessage("scheduled");
        scheduled.setLongProperty("AMQ_SCHEDULED_DELAY", 1);
        session.createProducer(full).send(scheduled);
        session.createProducer(other).send(scheduled);
        expect(session.createConsumer(other), "scheduled");
        expect(session.createConsumer(full), "first", "scheduled");
    }

    @Test
    void pullContinuesAfterTheClientSuppressesADuplicate() throws Exception {
        var factory =
                new ActiveMQConnectionFactory("failover:(" + url() + ")?jms.prefetchPolicy.all=0");
        var connection = (ActiveMQConnection) connect(factory, null);
        Session session = session(connection, Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue(name);
        send(session(), queue, "a", "b", "c");
        MessageConsumer consumer = session.createConsumer(queue);
        expect(consumer, "a", "b", "c");
        connection
                .getTransport()
                .narrow(FailoverTransport.class)
                .handleTransportFailure(new IOException("reconnect"));
        send(session(connection), queue, "d");
        expect(consumer, "d");
    }

    @Test
    void repeatsCannotShareADeduplicationId() throws Exception {
        Session session = session();
        Message repeated = session.createMessage();
        repeated.setLongProperty("AMQ_SCHEDULED_PERIOD", 1);
        repeated.setIntProperty("AMQ_SCHEDULED_REPEAT", 1);
        repeated.setStringProperty("x-deduplication-publisher", name);
        repeated.setLongProperty("x-deduplication-sequence", 1);
        assertThatThrownBy(() -> session.createProducer(session.createQueue(name)).send(repeated))
                .hasMessageContaining("AMQ_SCHEDULED_REPEAT");
    }

    @Test
    void repeatsNeedNoDelayOrPeriod() throws Exception {
        Session session = session();
        var queue = session.createQueue(name);
        Message repeated = session.createTextMessage("m");
        repeated.setIntProperty("AMQ_SCHEDULED_REPEAT", 2);
        session.createProducer(queue).send(repeated);
        MessageConsumer consumer = session.createConsumer(queue);
        for (int i = 0; i < 3; i++) {
            expect(consumer, "m");
        }
    }

    private void declareQueueForOneMessage() throws Exception {
        try (var connection = amqp()) {
            connection
                    .createChannel()
                    .queueDeclare(
                            name,
                            true,
                            false,
                            false,
                            Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        }
    }

    @Test
    void fullQueueRejectsASendAndAWholeTransaction() throws Exception {
        declareQueueForOneMessage();
        Session session = session();
        assertThatThrownBy(() -> send(session, session.createQueue(name), numbers(3)))
                .isInstanceOf(ResourceAllocationException.class);

        Queue in = session.createQueue(name + ".in");
        send(session, in, "input");
        Session transacted = session(Session.SESSION_TRANSACTED);
        expect(transacted.createConsumer(in), "input");
        send(transacted, session.createQueue(name), "result");
        assertThatThrownBy(transacted::commit).isInstanceOf(JMSException.class);
        expect(session.createConsumer(in), "input");
    }

    @Test
    void connectionIsListedAndCounted() throws Exception {
        connect(factory(), name);
        String http = "http://127.0.0.1:" + node.port("http");
        assertThat(TestHttp.get(http + "/api/v1/messaging/connections").body())
                .contains(name, "OpenWire 12");
        assertThat(TestHttp.get(http + "/metrics").body()).contains("protocol=\"openwire\"");
    }

    private RawOpenWireClient reconnect(String clientId) throws IOException {
        var client = new RawOpenWireClient(node.port("openwire"));
        client.write(RawOpenWireClient.login(name, clientId));
        return client;
    }

    private SessionId sessionId(int session) {
        return new SessionId(new ConnectionId(name), session);
    }

    private ActiveMQTextMessage message(int session, int sequence) throws JMSException {
        var message = new ActiveMQTextMessage();
        message.setMessageId(new MessageId(new ProducerId(sessionId(session), 1), sequence));
        message.setDestination(new ActiveMQQueue(name));
        message.setPersistent(true);
        message.setText(session + ":" + sequence);
        return message;
    }

    private ConsumerInfo consumer(String queue) {
        var info = new ConsumerInfo(new ConsumerId(sessionId(1), 1));
        info.setDestination(new ActiveMQQueue(queue));
        info.setPrefetchSize(10);
        return info;
    }

    private TransactionInfo transaction(int number, byte type) {
        return new TransactionInfo(
                null, new LocalTransactionId(new ConnectionId(name), number), type);
    }

    @Test
    void reconnectTakesOverTheClientIdAndStoresAResentMessageOnce() throws Exception {
        try (var first = reconnect(name)) {
            assertThat(first.call(message(1, 1))).isNull();
            try (var second = reconnect(name)) {
                assertThat(second.call(message(1, 1))).isNull();
                assertThat(second.call(message(1, 2))).isNull();
            }
            first.readUntilClosed();
        }
        expect(session().createConsumer(new ActiveMQQueue(name)), "1:1", "1:2");
    }

    @Test
    void replayedTransactionCommitsOnlyIfItCannotLackAcks() throws Exception {
        try (var client = reconnect(null)) {
            client.call(consumer(name + ".in"));
            for (int session = 1; session <= 2; session++) {
                TransactionInfo begin = transaction(session, TransactionInfo.BEGIN);
                var message = message(session, 1);
                message.setTransactionId(begin.getTransactionId());
                client.write(RawOpenWireClient.encode(begin, message));
            }
            assertThat(client.call(transaction(1, TransactionInfo.COMMIT_ONE_PHASE)))
                    .isInstanceOf(TransactionRolledBackException.class);
            assertThat(client.call(transaction(2, TransactionInfo.COMMIT_ONE_PHASE))).isNull();
        }
        expect(session().createConsumer(new ActiveMQQueue(name)), "2:1");
    }

    /// Client 5.11 awaits an individual ack of a transaction, and so resends it on every new socket.
    @Test
    void resentAckRollsBackItsTransactionWithoutADisconnect() throws Exception {
        try (var client = reconnect(null)) {
            ConsumerInfo consumer = consumer(name);
            TransactionInfo begin = transaction(1, TransactionInfo.BEGIN);
            client.write(RawOpenWireClient.encode(consumer, begin));
            var ack = new MessageAck(message(1, 1), MessageAck.INDIVIDUAL_ACK_TYPE, 1);
            ack.setConsumerId(consumer.getConsumerId());
            ack.setTransactionId(begin.getTransactionId());
            assertThat(client.call(ack)).isNull();
            assertThat(client.call(transaction(1, TransactionInfo.COMMIT_ONE_PHASE)))
                    .isInstanceOf(TransactionRolledBackException.class)
                    .hasMessageContaining("Unmatched");
        }
    }

    @Test
    void largeFramesAndExceptionsCloseTheSocket() throws Exception {
        try (var anonymous = new RawOpenWireClient(node.port("openwire"));
                var known = reconnect(null)) {
            anonymous.write(new byte[] {0, 1, 0, 0});
            assertThat(anonymous.readUntilClosed()).isEmpty();
            known.write(RawOpenWireClient.encode(new ExceptionResponse(new IOException("a"))));
            assertThat(known.readUntilClosed()).contains("type 31");
        }
    }

    @Test
    void mutatedConversationsCauseNoInternalError() throws Exception {
        TransactionInfo begin = transaction(1, TransactionInfo.BEGIN);
        var map = new ActiveMQMapMessage();
        map.setMessageId(message(1, 2).getMessageId());
        map.setDestination(new ActiveMQQueue(name));
        map.setTransactionId(begin.getTransactionId());
        map.setObject("a", List.of("é", Map.of("b", 1L)));
        map.setIntProperty("AMQ_SCHEDULED_DELAY", 1);
        var compressed = message(1, 1);
        compressed.compress();
        ConsumerInfo consumer = consumer(name);
        consumer.setSelector("a IS NULL");
        var ack = new MessageAck(map, MessageAck.POISON_ACK_TYPE, 1);
        ack.setConsumerId(consumer.getConsumerId());
        ack.setPoisonCause(new IOException("a"));
        var pull = new MessagePull();
        pull.configure(consumer);
        byte[] login = RawOpenWireClient.login(name, null);
        byte[] commands =
                RawOpenWireClient.encode(
                        compressed,
                        consumer,
                        begin,
                        map,
                        ack,
                        pull,
                        transaction(1, TransactionInfo.COMMIT_ONE_PHASE),
                        consumer.createRemoveCommand());
        int inputs = 25;
        Fuzzer.of(login).run(inputs, input -> converse(input, commands));
        Fuzzer.of(commands).run(inputs, input -> converse(login, input));
        checkLog();
        try (var client = reconnect(null)) {
            assertThat(client.call(message(1, 3))).isNull();
        }
    }

    private static void converse(byte[] login, byte[] commands) throws IOException {
        try (var client = new RawOpenWireClient(node.port("openwire"))) {
            client.write(
                    ByteBuffer.allocate(login.length + commands.length)
                            .put(login)
                            .put(commands)
                            .array());
            client.endOutput();
            client.readUntilClosed();
        } catch (SocketException reset) {
            // The node may close before it has read everything.
        }
    }
}
