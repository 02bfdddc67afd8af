package io.mainstay.it.amqp10;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Runs the AMQP 1.0 cases on three nodes, where most queues are led by another node than the client's.
@LongTest
class Amqp10ClusterTest {

    private static TestCluster<EmbeddedNode> cluster;
    private static int connections;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.embedded(directory, 3, "amqp.message-max-bytes=2MiB");
        cluster.awaitBalanced();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static int nextPort() {
        return cluster.nodes().get(connections++ % 3).amqpPort();
    }

    @Nested
    class RabbitMqClients extends RabbitMqClientCases {
        @Override
        int port() {
            return nextPort();
        }
    }

    @Nested
    class QpidJms extends QpidJmsCases {
        @Override
        int port() {
            return nextPort();
        }
    }

    @Nested
    class Frames extends Amqp10FrameCases {
        @Override
        int port() {
            return nextPort();
        }
    }
}
