package io.mainstay.it.system.load;

import io.mainstay.it.rocketmq.GrpcClients;
import io.mainstay.it.system.check.DeliveryHistory;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeoutException;

/// Sends messages of one message group with RocketMQ's gRPC client, and pops and acks them.
///
/// Pops may repeat and overtake each other. Order and duplicates are therefore checked in the
/// stored topic, which Kafka's consumer reads at the end.
final class RocketMqGrpcLoad extends LoopingLoad {

    private static final String TOPIC = "shipments";
    private static final String POPPED = "consumer";
    private static final String STORED = "topic";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration INVISIBLE = Duration.ofSeconds(20);
    private static final int BATCH = 32;

    private final DeliveryHistory history;

    /// Confined to the consumer's thread.
    private final Queue<MessageView> received = new ArrayDeque<>();

    RocketMqGrpcLoad(LoadContext context) throws Exception {
        super(context);
        history = deliveries("rocketmq-grpc", List.of(POPPED, STORED));
        GrpcClients clients =
                own(new GrpcClients(context.addresses(";", NodeProcess::rocketMqGrpcAddress)));
        clients.configuration().setRequestTimeout(TIMEOUT);
        Producer producer =
                Conditions.awaitValue(
                        "a producer",
                        Duration.ofMinutes(1),
                        () -> clients.producerWithoutRetries(TOPIC));
        SimpleConsumer consumer =
                Conditions.awaitValue(
                        "a consumer",
                        Duration.ofMinutes(1),
                        () -> clients.simple("shippers", TOPIC));
        repeat("sends", _ -> send(producer));
        consume("pops", _ -> pop(consumer));
    }

    private void send(Producer producer) throws Exception {
        int number = history.begin();
        producer.send(
                GrpcClients.message(TOPIC, Integer.toString(number))
                        .setMessageGroup("all")
                        .build());
        history.acknowledge(number);
    }

    private void pop(SimpleConsumer consumer) throws Exception {
        if (received.isEmpty()) {
            received.addAll(consumer.receive(BATCH, INVISIBLE));
        }
        MessageView message = received.poll();
        if (message == null) {
            throw new TimeoutException("No message");
        }
        history.onArrival(POPPED, Integer.parseInt(GrpcClients.body(message)), true);
        consumer.ack(message);
    }

    @Override
    public void verify() {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        context.addresses("kafka"),
                        "auto.offset.reset",
                        "earliest");
        try (var reader =
                new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            reader.assign(
                    reader.partitionsFor(TOPIC).stream()
                            .map(each -> new TopicPartition(TOPIC, each.partition()))
                            .toList());
            context.drain(
                    () -> {
                        reader.poll(Duration.ofMillis(200))
                                .forEach(
                                        record ->
                                                history.onArrival(
                                                        STORED,
                                                        Integer.parseInt(record.value()),
                                                        false));
                        return history.isComplete();
                    });
        }
        for (String destination : List.of(POPPED, STORED)) {
            history.checkLoss(destination);
            history.checkAtMostOnce(destination);
        }
        history.checkOrder(STORED);
    }
}
