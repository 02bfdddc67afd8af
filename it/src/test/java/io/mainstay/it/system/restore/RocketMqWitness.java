package io.mainstay.it.system.restore;

import static io.mainstay.it.system.restore.RestoreWitness.TIMEOUT;

import io.mainstay.it.rocketmq.stock.StockClients;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Requires that a running push consumer gets every message that is sent after a restore, although its
/// queue has grown past its offset by its next pull.
final class RocketMqWitness implements RestoreWitness.Clients {
    private static final String TOPIC = "shipments";
    private static final int INTERVAL_MS = 1_000;

    private final List<MessageExt> received = new CopyOnWriteArrayList<>();
    private final StockClients clients;
    private final DefaultMQProducer producer;
    private final DefaultMQPushConsumer consumer;
    private int restores;

    RocketMqWitness(List<? extends TestNode> nodes) throws Exception {
        clients =
                new StockClients(
                        nodes.stream()
                                .map(TestNode::rocketMqAddress)
                                .collect(Collectors.joining(";")),
                        TOPIC);
        DefaultMQProducer created = new DefaultMQProducer(TOPIC);
        created.setPollNameServerInterval(INTERVAL_MS);
        producer = clients.start(created);
        producer.send(clients.message("first"));
        consumer =
                clients.push(
                        received,
                        each -> {
                            each.subscribe(TOPIC, "*");
                            each.setPollNameServerInterval(INTERVAL_MS);
                            each.setHeartbeatBrokerInterval(3 * INTERVAL_MS);
                            each.setPersistConsumerOffsetInterval(INTERVAL_MS);
                        });
    }

    private void sendAndReceive(String prefix, int count) {
        List<String> bodies = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        for (String body : bodies) {
            Conditions.await("a send", TIMEOUT, () -> trySend(body));
        }
        consumer.resume();
        Conditions.await(
                "the RocketMQ messages " + prefix,
                TIMEOUT,
                () -> StockClients.bodies(received).containsAll(bodies));
        consumer.suspend();
    }

    private boolean trySend(String body) throws InterruptedException {
        try {
            StockClients.sendByKey(producer, clients.message(body), 0);
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception staleRoute) {
            return false;
        }
    }

    @Override
    public void beforeBackup(TestNode node) {
        sendAndReceive("kept", 20);
    }

    @Override
    public void afterBackup(TestNode node) {
        sendAndReceive("lost", 20);
    }

    @Override
    public void afterRestore(TestNode node) {
        restores++;
        sendAndReceive("new" + restores + "-", 60 * restores);
    }

    @Override
    public void close() {
        clients.close();
    }
}
