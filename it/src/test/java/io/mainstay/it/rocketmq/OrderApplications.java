package io.mainstay.it.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Stock clients with message tracing, which create the situations that an operator looks into.
public final class OrderApplications implements AutoCloseable {

    private static final int TIMEOUT_MS = 10_000;

    /// The keys that consumers reject, with the delay level of their retry; -1 for a dead letter.
    public final Map<String, Integer> failing = new ConcurrentHashMap<>();

    private final String nameServer;

    private final List<Runnable> shutdowns = new ArrayList<>();
    private final TransactionMQProducer producer;

    public OrderApplications(String nameServer) throws Exception {

        RocketMqClientVersion.configureClients();
        this.nameServer = nameServer;

        producer = configure(new TransactionMQProducer("shop", null, true, null));
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.setTransactionListener(
                new TransactionListener() {
                    @Override
                    public LocalTransactionState executeLocalTransaction(
                            Message half, Object argument) {
                        return LocalTransactionState.UNKNOW;
                    }

                    @Override
                    public LocalTransactionState checkLocalTransaction(MessageExt half) {
                        return LocalTransactionState.UNKNOW;
                    }
                });
        producer.start();
        shutdowns.add(producer::shutdown);
    }

    private <T extends ClientConfig> T configure(T client) {
        client.setNamesrvAddr(nameServer);
        client.setInstanceName(UUID.randomUUID().toString());
        client.setMqClientApiTimeout(TIMEOUT_MS);
        client.setPollNameServerInterval(500);
        client.setHeartbeatBrokerInterval(1_000);
        client.setPersistConsumerOffsetInterval(500);
        return client;
    }

    public static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(250))
                .pollInSameThread()
                .untilAsserted(assertion);
    }

    public static Message order(String topic, String keys) {
        return new Message(
                topic, "paid", keys, ("{\"order\":\"<b>" + keys + "</b>\"}").getBytes(UTF_8));
    }

    /// Its transactions never get a decision.
    public DefaultMQProducer producer() {
        return producer;
    }

    /// Starts a push consumer, and returns the live list of the keys that it has consumed.
    public List<String> consume(String group, String topic, String tags) throws Exception {
        List<String> consumed = new CopyOnWriteArrayList<>();
        DefaultMQPushConsumer consumer =
                configure(
                        new DefaultMQPushConsumer(
                                group, null, new AllocateMessageQueueAveragely(), true, null));
        consumer.subscribe(topic, tags);
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            MessageExt message = messages.getFirst();
                            if (failing.get(message.getKeys()) instanceof Integer level) {
                                context.setDelayLevelWhenNextConsume(level);
                                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                            }
                            consumed.add(
                                    message.getTopic().equals(topic)
                                            ? message.getKeys()
                                            : "wrong topic " + message.getTopic());
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        consumer.start();
        shutdowns.add(consumer::shutdown);
        return consumed;
    }

    @Override
    public void close() {
        shutdowns.forEach(Runnable::run);
    }
}
