package io.mainstay.it.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.Envelope;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A consumer that records its deliveries in order.
final class RecordingConsumer extends DefaultConsumer {
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    private final CountDownLatch cancelled = new CountDownLatch(1);

    private RecordingConsumer(Channel channel) {
        super(channel);
    }

    /// Starts consuming with manual acknowledgement. The test settles the deliveries.
    static RecordingConsumer on(Channel channel, String queue) throws IOException {
        return on(channel, queue, false, Map.of());
    }

    static RecordingConsumer on(
            Channel channel, String queue, boolean autoAck, Map<String, Object> arguments)
            throws IOException {
        RecordingConsumer inbox = new RecordingConsumer(channel);
        channel.basicConsume(queue, autoAck, "", false, false, arguments, inbox);
        return inbox;
    }

    static RecordingConsumer exclusive(Channel channel, String queue) throws IOException {
        RecordingConsumer inbox = new RecordingConsumer(channel);
        channel.basicConsume(queue, false, "", false, true, Map.of(), inbox);
        return inbox;
    }

    @Override
    public void handleDelivery(
            String consumerTag, Envelope envelope, BasicProperties properties, byte[] body) {
        deliveries.add(new Delivery(envelope, properties, body));
    }

    @Override
    public void handleCancel(String consumerTag) {
        cancelled.countDown();
    }

    /// Waits for the next delivery.
    Delivery next() throws InterruptedException {
        Delivery delivery =
                deliveries.poll(AmqpTestContext.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        if (delivery == null) {
            throw new AssertionError(
                    "no delivery within " + AmqpTestContext.TIMEOUT.toSeconds() + " s");
        }
        return delivery;
    }

    String nextText() throws InterruptedException {
        return AmqpTestContext.text(next().getBody());
    }

    /// Waits for the next `count` deliveries and returns their bodies as strings.
    List<String> nextTexts(int count) throws InterruptedException {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            texts.add(nextText());
        }
        return texts;
    }

    /// Returns the number of deliveries that the test has not taken yet.
    int pendingCount() {
        return deliveries.size();
    }

    boolean isEmpty() {
        return deliveries.isEmpty();
    }

    /// Returns whether the broker cancelled this consumer before the timeout.
    boolean awaitCancelled() throws InterruptedException {
        return cancelled.await(AmqpTestContext.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
