package io.mainstay.it.rocketmq.stock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.rocketmq.RocketMqClientVersion;

import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/// Starts stock clients, each with connections of its own, and stops them when it is closed. Uses only what versions 4 and 5 have in common.
public class StockClients implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// The name of the topic and of the groups.
    protected final String name;

    private final String nameServer;
    private final Deque<Runnable> stops = new ArrayDeque<>();
    private RPCHook signer;

    /// Changes a client before it starts.
    public interface Setup<C> {
        void apply(C client) throws Exception;
    }

    public StockClients(String nameServer, String name) {
        RocketMqClientVersion.configureClients();
        this.nameServer = nameServer;
        this.name = name;
    }

    /// Applies to the clients that start later.
    public void signWith(String accessKey, String secret) {
        signer = new AclClientRPCHook(new SessionCredentials(accessKey, secret));
    }

    private void configure(ClientConfig client) {
        // Without an address, a client asks a host on the internet for one.
        client.setNamesrvAddr(nameServer);
        client.setClientIP("127.0.0.1");
        client.setInstanceName(UUID.randomUUID().toString());
        client.setMqClientApiTimeout(20_000);
        client.setPollNameServerInterval(2_000);
        client.setPersistConsumerOffsetInterval(500);
    }

    public DefaultMQProducer producer() throws Exception {
        return start(new DefaultMQProducer(name, signer));
    }

    public <P extends DefaultMQProducer> P start(P producer) throws Exception {
        configure(producer);
        producer.setSendMsgTimeout(30_000);
        producer.start();
        stops.push(producer::shutdown);
        return producer;
    }

    /// Starts a producer, which creates the topic with four queues by sending `first` to it.
    public DefaultMQProducer producerWithTopic() throws Exception {
        DefaultMQProducer producer = producer();
        producer.send(message("first"));
        await().ignoreExceptions().until(() -> !producer.fetchPublishMessageQueues(name).isEmpty());
        return producer;
    }

    public DefaultMQPushConsumer push(Setup<DefaultMQPushConsumer> setup) throws Exception {
        DefaultMQPushConsumer consumer =
                new DefaultMQPushConsumer(name, signer, new AllocateMessageQueueAveragely());
        configure(consumer);
        consumer.setConsumeThreadMin(2);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setAwaitTerminationMillisWhenShutdown(TIMEOUT.toMillis());
        setup.apply(consumer);
        consumer.start();
        stops.push(consumer::shutdown);
        return consumer;
    }

    /// Starts a push consumer that adds its messages to `received`.
    public DefaultMQPushConsumer push(List<MessageExt> received, Setup<DefaultMQPushConsumer> setup)
            throws Exception {
        return push(
                consumer -> {
                    consumer.registerMessageListener(
                            (MessageListenerConcurrently)
                                    (messages, _) -> {
                                        received.addAll(messages);
                                        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                                    });
                    setup.apply(consumer);
                });
    }

    /// Returns the growing list of a topic's messages, as a new group receives them.
    public List<MessageExt> receive(String topic) throws Exception {
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        push(
                received,
                consumer -> {
                    consumer.setConsumerGroup("reader-" + UUID.randomUUID());
                    consumer.setHeartbeatBrokerInterval(1_000);
                    consumer.subscribe(topic, "*");
                });
        return received;
    }

    public DefaultLitePullConsumer litePull(Setup<DefaultLitePullConsumer> setup) throws Exception {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(name, signer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        configure(consumer);
        setup.apply(consumer);
        consumer.start();
        stops.push(consumer::shutdown);
        return consumer;
    }

    @SuppressWarnings("deprecation")
    public DefaultMQPullConsumer pull(String group) throws Exception {
        DefaultMQPullConsumer consumer = new DefaultMQPullConsumer(group, signer);
        configure(consumer);
        consumer.start();
        stops.push(consumer::shutdown);
        return consumer;
    }

    public Message message(String body) {
        return new Message(name, body.getBytes(UTF_8));
    }

    public Message tagged(String tag, String body) {
        return new Message(name, tag, body.getBytes(UTF_8));
    }

    public static SendResult sendByKey(DefaultMQProducer producer, Message message, int key)
            throws Exception {
        return producer.send(message, (queues, _, _) -> queues.get(key % queues.size()), null);
    }

    public static String body(Message message) {
        return new String(message.getBody(), UTF_8);
    }

    /// Leaves out the message that created the topic.
    public static List<String> bodies(List<MessageExt> messages) {
        return messages.stream()
                .map(StockClients::body)
                .filter(body -> !body.equals("first"))
                .toList();
    }

    public static void awaitBodies(List<MessageExt> received, String... expected) {
        await().untilAsserted(
                        () -> assertThat(bodies(received)).containsExactlyInAnyOrder(expected));
    }

    public static MessageExt awaitMessage(List<MessageExt> received, String body) {
        return await().until(
                        () -> received.stream().filter(each -> body(each).equals(body)).findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /// Waits until a push consumer reads that many queues of a topic.
    @SuppressWarnings("deprecation")
    public static void awaitQueues(DefaultMQPushConsumer consumer, String topic, int count) {
        var queues =
                consumer.getDefaultMQPushConsumerImpl().getRebalanceImpl().getProcessQueueTable();
        await().untilAsserted(
                        () ->
                                assertThat(queues.keySet())
                                        .filteredOn(queue -> queue.getTopic().equals(topic))
                                        .hasSize(count));
    }

    public static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollInSameThread().dontCatchUncaughtExceptions();
    }

    @Override
    public void close() {
        stops.forEach(Runnable::run);
    }
}
