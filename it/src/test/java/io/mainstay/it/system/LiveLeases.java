package io.mainstay.it.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Idle clients of one node with short timeouts: a Eureka lease, a ZooKeeper session, and the
/// heartbeats of MQTT and AMQP. None of them reconnects or registers again.
final class LiveLeases implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 15;

    private final String instanceUrl;
    private final ZooKeeper zooKeeper;
    private final MqttClient mqtt;
    private final Connection amqp;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Queue<String> lostHeartbeats = new ConcurrentLinkedQueue<>();

    LiveLeases(NodeProcess node) throws Exception {
        instanceUrl = node.eurekaUrl() + "apps/LEASED/one";
        String instance =
                """
                {"instance": {"instanceId": "one", "app": "LEASED", "hostName": "127.0.0.1", "ipAddr": "127.0.0.1", "status": "UP",
                "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"renewalIntervalInSecs": 5, "durationInSecs": %d}}}"""
                        .formatted(TIMEOUT_SECONDS);
        assertThat(
                        TestHttp.call("POST", node.eurekaUrl() + "apps/LEASED", instance, "*/*")
                                .status())
                .isEqualTo(204);
        var _ = timer.scheduleWithFixedDelay(this::renew, 1, 1, TimeUnit.SECONDS);

        zooKeeper =
                new ZooKeeper(
                        node.address() + ":" + node.zooKeeperPort(),
                        TIMEOUT_SECONDS * 1_000,
                        _ -> {});
        zooKeeper.create("/leased", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

        mqtt =
                new MqttClient(
                        "tcp://" + node.address() + ":" + node.port("mqtt"),
                        "leased",
                        new MemoryPersistence());
        MqttConnectOptions options = new MqttConnectOptions();
        options.setKeepAliveInterval(TIMEOUT_SECONDS * 2 / 3);
        mqtt.connect(options);

        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(node.address());
        factory.setPort(node.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setRequestedHeartbeat(TIMEOUT_SECONDS / 2);
        amqp = factory.newConnection();
    }

    private void renew() {
        try {
            if (TestHttp.call("PUT", instanceUrl, "").status() == 404) {
                lostHeartbeats.add("the instance is not registered");
            }
        } catch (Exception e) {
            System.out.println("A heartbeat failed: " + e);
        }
    }

    void assertAlive() throws Exception {
        assertThat(lostHeartbeats).as("the Eureka lease").isEmpty();
        assertThat(zooKeeper.getState().isAlive()).as("the ZooKeeper session").isTrue();
        assertThat(mqtt.isConnected()).as("the MQTT connection").isTrue();
        assertThat(amqp.isOpen()).as("the AMQP connection").isTrue();
    }

    @Override
    public void close() throws Exception {
        timer.shutdownNow();
        amqp.abort();
        if (mqtt.isConnected()) {
            mqtt.disconnect();
        }
        mqtt.close();
        zooKeeper.close();
    }
}
