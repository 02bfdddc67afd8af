package io.mainstay.it.rocketmq.stock;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Groups whose members subscribe differently. RocketMQ loses or strands messages in each scenario.
public final class SubscriptionScenarios extends StockClients {
    private final List<MessageExt> left = new CopyOnWriteArrayList<>();
    private final List<MessageExt> right = new CopyOnWriteArrayList<>();

    public SubscriptionScenarios(String nameServer, String name) {
        super(nameServer, name);
    }

    @SuppressWarnings("deprecation")
    public void eachMemberGetsItsTagEvenAfterARestart() throws Exception {
        DefaultMQProducer producer = producerWithTopic();
        DefaultMQPushConsumer ofA = push(left, consumer -> consumer.subscribe(name, "a"));
        DefaultMQPushConsumer ofB = push(right, consumer -> consumer.subscribe(name, "b"));
        for (int key = 0; key < 4; key++) {
            sendByKey(producer, tagged("a", "a" + key), key);
            sendByKey(producer, tagged("b", "b" + key), key);
        }
        awaitBodies(left, "a0", "a1", "a2", "a3");
        awaitBodies(right, "b0", "b1", "b2", "b3");

        ofB.shutdown();
        sendByKey(producer, tagged("b", "b4"), 0);
        sendByKey(producer, tagged("a", "a4"), 0);
        awaitMessage(left, "a4");
        ofA.shutdown();
        push(right, consumer -> consumer.subscribe(name, "b"));

        awaitBodies(right, "b0", "b1", "b2", "b3", "b4");
    }

    public void addedTopicIsConsumedAndTheSharedOneOnlyOnce() throws Exception {
        DefaultMQProducer producer = producerWithTopic();
        String added = name + "-added";
        for (int key = 0; key < 4; key++) {
            sendByKey(producer, new Message(added, ("n" + key).getBytes(UTF_8)), key);
        }
        DefaultMQPushConsumer old = push(left, consumer -> consumer.subscribe(name, "*"));
        awaitQueues(old, name, 4);
        awaitQueues(
                push(
                        left,
                        consumer -> {
                            consumer.subscribe(name, "*");
                            consumer.subscribe(added, "*");
                        }),
                name,
                4);
        sendByKey(producer, message("both"), 0);
        awaitMessage(left, "both");

        old.shutdown();
        sendByKey(producer, message("last"), 0);

        awaitBodies(left, "n0", "n1", "n2", "n3", "both", "last");
    }
}
