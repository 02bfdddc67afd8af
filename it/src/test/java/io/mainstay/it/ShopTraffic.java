package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.cli.CliJson;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;
import io.mainstay.transactions.client.TransactionClient;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/// The services of a small shop, as stock clients. The writers connect to one node, and the readers to another.
final class ShopTraffic implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final String UNTRUSTED_NAME = "<b>cron</b>\u001b[2J";
    private static final TopicPartition SALES = new TopicPartition("sales", 0);

    private final EmbeddedNode writers;
    private final ArrayDeque<AutoCloseable> clients = new ArrayDeque<>();
    private final Channel order;
    private final Channel cron;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private final TransactionClient transactions;

    ShopTraffic(EmbeddedNode writers, TestNode readers) throws Exception {
        this.writers = writers;
        startServices();
        order = channel(writers, "order#5f2a:0");
        cron = channel(writers, UNTRUSTED_NAME);
        order.queueDeclare("mail.failed", true, false, false, Map.of());
        order.queueDeclare(
                "mail",
                true,
                false,
                false,
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "mail.failed"));
        Channel mailer = channel(readers, "mailer");
        mailer.queueDeclarePassive("mail");
        mailer.basicQos(2);
        mailer.basicConsume("mail", false, new DefaultConsumer(mailer));
        admin("PUT", "messaging/topics/sales", "{'partitions':1}");
        producer = producer("order-producer-1");
        consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                "127.0.0.1:" + readers.kafkaPort(),
                                "client.id",
                                "billing-0",
                                "group.id",
                                "invoices",
                                "group.protocol",
                                "consumer",
                                "auto.offset.reset",
                                "earliest",
                                "enable.auto.commit",
                                false,
                                "fetch.max.wait.ms",
                                50),
                        new StringDeserializer(),
                        new StringDeserializer());
        clients.push(consumer);
        consumer.subscribe(List.of(SALES.topic()));
        transactions = TransactionClient.to("http://127.0.0.1:" + writers.dtmPort()).named("order");
    }

    private void startServices() throws Exception {
        HttpServer service = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        service.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        service.start();
        clients.push(() -> service.stop(0));
        for (String name : List.of("ORDER", "STOCK", "MAILER", "BILLING")) {
            new EurekaTestClient(writers.eurekaUrl())
                    .register(
                            name,
                            name.toLowerCase(Locale.ROOT) + "-1",
                            600,
                            service.getAddress().getPort());
        }
        admin("PUT", "gateway/routes/orders", "{'uri':'lb://order','predicates':['Path=/orders']}");
        admin(
                "PUT",
                "gateway/routes/search",
                "{'uri':'lb://search','predicates':['Path=/search']}");
        Conditions.await("the gateway", TIMEOUT, () -> writers.addresses().containsKey("gateway"));
    }

    /// Calls the admin API, which must succeed.
    ///
    /// @param json with single quotes
    @Nullable Object admin(String method, String path, String json) throws Exception {
        TestHttp.Response response =
                TestHttp.call(
                        method, writers.httpUrl() + "/api/v1/" + path, json.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isBetween(200, 299);
        return CliJson.parse(response.body());
    }

    Channel channel(TestNode node, String name) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        Connection connection = factory.newConnection(name);
        clients.push(connection::abort);
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        return channel;
    }

    KafkaProducer<String, String> producer(String clientId) {
        var created =
                new KafkaProducer<String, String>(
                        Map.of(
                                "bootstrap.servers",
                                "127.0.0.1:" + writers.kafkaPort(),
                                "client.id",
                                clientId,
                                "retry.backoff.ms",
                                1),
                        new StringSerializer(),
                        new StringSerializer());
        clients.push(created);
        return created;
    }

    /// Sends a request to each route, a saga, and a message and a record for each order. The consumer reads all records and commits all but three.
    void placeOrders(int orders) throws Exception {
        String gateway = writers.addresses().get("gateway");
        assertThat(TestHttp.get(gateway + "/orders").status()).isEqualTo(200);
        assertThat(TestHttp.get(gateway + "/search").status()).isEqualTo(503);
        transactions.saga().step("lb://stock/take?secret=1", "lb://stock/put-back", "{}").submit();
        cron.basicPublish("", "mail", null, new byte[1]);
        for (int i = 0; i < orders; i++) {
            order.basicPublish("", "mail", null, new byte[1]);
            var _ = producer.send(new ProducerRecord<>(SALES.topic(), "sold"));
        }
        producer.flush();
        order.waitForConfirmsOrDie();
        cron.waitForConfirmsOrDie();
        AtomicInteger read = new AtomicInteger();
        Conditions.await(
                "the records",
                TIMEOUT,
                () -> read.addAndGet(consumer.poll(Duration.ofMillis(100)).count()) == orders);
        consumer.commitSync(Map.of(SALES, new OffsetAndMetadata(consumer.position(SALES) - 3)));
    }

    @Override
    public void close() {
        while (!clients.isEmpty()) {
            try {
                clients.pop().close();
            } catch (Exception e) {
                throw new IllegalStateException("Cannot close a client", e);
            }
        }
    }
}
