package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Tests the exclusive queues of a node that hangs and then returns.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class UnreachableQueueTest {
    @Test
    void publisherContinuesAndTheConsumerIsCancelledInsteadOfHavingAGap(@TempDir Path home)
            throws Exception {
        try (var cluster = TestCluster.processes(home, 3);
                Connection hung = connect(cluster.node(1));
                Connection healthy = connect(cluster.node(2))) {
            cluster.awaitBalanced();
            Channel subscriber = hung.createChannel();
            String idle = subscriber.queueDeclare().getQueue();
            String bound = subscriber.queueDeclare().getQueue();
            subscriber.queueBind(bound, "amq.fanout", "");
            RecordingConsumer consumer = RecordingConsumer.on(subscriber, bound);
            Channel publisher = healthy.createChannel();
            publisher.confirmSelect();
            AmqpTestContext.sendConfirmed(publisher, idle, "kept");

            cluster.node(1).process().pause();
            try {
                publisher.basicPublish("amq.fanout", "", null, new byte[1]);
                publisher.waitForConfirmsOrDie(60_000);
            } finally {
                cluster.node(1).process().resume();
            }

            assertThat(consumer.awaitCancelled()).isTrue();
            assertThat(AmqpTestContext.drain(subscriber, idle)).containsExactly("kept");
        }
    }

    private static Connection connect(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.port("amqp"));
        return factory.newConnection();
    }
}
