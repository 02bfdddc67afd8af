package io.mainstay.it.amqp10;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.amqp.Connection;
import com.rabbitmq.client.amqp.Consumer;
import com.rabbitmq.client.amqp.ConsumerBuilder;
import com.rabbitmq.client.amqp.Environment;
import com.rabbitmq.client.amqp.Management;
import com.rabbitmq.client.amqp.Message;
import com.rabbitmq.client.amqp.Publisher;
import com.rabbitmq.client.amqp.Publisher.Status;
import com.rabbitmq.client.amqp.impl.AmqpEnvironmentBuilder;

import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Connects RabbitMQ's AMQP 1.0 client for each test, and sends and receives texts.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RabbitMqClientFixture {
    static final Duration DEADLINE = Duration.ofMillis(RawAmqp10Client.TIMEOUT_MS);

    record Arrival(Consumer.Context context, Message message) {
        String text() {
            return new String(message.body(), UTF_8);
        }
    }

    final Environment environment = new AmqpEnvironmentBuilder().build();
    BlockingQueue<Arrival> arrivals;
    Connection connection;
    Management management;
    String name;

    abstract int port();

    Connection connect(String password, String vhost) {
        return environment
                .connectionBuilder()
                .host("127.0.0.1")
                .port(port())
                .username("guest")
                .password(password)
                .virtualHost(vhost)
                .recovery()
                .activated(false)
                .connectionBuilder()
                .build();
    }

    @BeforeEach
    void open() {
        arrivals = new LinkedBlockingQueue<>();
        connection = connect("guest", "/");
        management = connection.management();
        name = UUID.randomUUID().toString();
    }

    @AfterEach
    void closeConnection() {
        connection.close();
    }

    @AfterAll
    void closeEnvironment() {
        environment.close();
    }

    Publisher publisher(String queue) {
        return connection.publisherBuilder().queue(queue).build();
    }

    Publisher declare() {
        return publisher(management.queue(name).declare().name());
    }

    static Status send(Publisher publisher, Message message) throws Exception {
        CompletableFuture<Status> status = new CompletableFuture<>();
        publisher.publish(message, context -> status.complete(context.status()));
        return status.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
    }

    static Status send(Publisher publisher, String text) throws Exception {
        return send(publisher, publisher.message(text.getBytes(UTF_8)));
    }

    ConsumerBuilder consumer(String queue) {
        BlockingQueue<Arrival> into = arrivals;
        return connection
                .consumerBuilder()
                .queue(queue)
                .messageHandler((context, message) -> into.add(new Arrival(context, message)));
    }

    Arrival next() throws InterruptedException {
        return Objects.requireNonNull(
                arrivals.poll(DEADLINE.toSeconds(), TimeUnit.SECONDS), "no delivery");
    }

    void awaitReady(long count) {
        Conditions.await(
                count + " ready messages",
                DEADLINE,
                () -> management.queueInfo(name).messageCount() == count);
    }
}
