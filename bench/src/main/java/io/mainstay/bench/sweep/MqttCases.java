package io.mainstay.bench.sweep;

import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// MQTT 3.1.1 with clean sessions. A message counts from its publish to its deliveries.
final class MqttCases {

    private static final byte[] SMALL = SweepCases.payload(200);

    private final SweepCases cases;
    private final Semaphore received = new Semaphore(0);
    private int clients;

    private MqttCases(SweepCases cases) {
        this.cases = cases;
    }

    static void addTo(SweepCases cases) throws MqttException {
        new MqttCases(cases).addAll();
    }

    private void addAll() throws MqttException {
        MqttClient publisher = connect();
        subscribe(connect(), "one/+", 2);
        for (int i = 0; i < 50; i++) {
            subscribe(connect(), "all/#", 0);
        }
        for (int i = 0; i < 1_000; i++) {
            publisher.publish("state/" + i, SMALL, 1, true);
        }
        for (int qos = 0; qos <= 2; qos++) {
            addFlow("a message at QoS " + qos, publisher, "one/a", SMALL, qos, 1);
        }
        addFlow("a message of 1 MB", publisher, "one/a", SweepCases.payload(1_000_000), 0, 1);
        addFlow("a message to 50 subscribers", publisher, "all/a", SMALL, 0, 50);
        cases.addAction(
                "replace a retained message", () -> publisher.publish("state/1", SMALL, 1, true));
        MqttClient reader = connect();
        cases.addAction(
                "receive 1,000 retained messages",
                () -> {
                    subscribe(reader, "state/#", 0);
                    await(1_000);
                    reader.unsubscribe("state/#");
                });
        cases.addAction(
                "subscribe and unsubscribe",
                () -> {
                    subscribe(reader, "other/+/topic", 1);
                    reader.unsubscribe("other/+/topic");
                });
    }

    private MqttClient connect() throws MqttException {
        MqttClient client =
                cases.own(
                        new MqttClient(
                                "tcp://127.0.0.1:" + cases.port,
                                "sweep-" + clients++,
                                new MemoryPersistence()));
        MqttConnectOptions options = new MqttConnectOptions();
        options.setMaxInflight(1_000);
        client.connect(options);
        cases.<AutoCloseable>own(() -> client.disconnect(0));
        return client;
    }

    private void subscribe(MqttClient client, String filter, int qos) throws MqttException {
        client.subscribe(filter, qos, (_, _) -> received.release());
    }

    private void addFlow(
            String name, MqttClient publisher, String topic, byte[] body, int qos, int deliveries) {
        cases.addAction(
                name,
                () -> {
                    publisher.publish(topic, body, qos, false);
                    await(deliveries);
                });
    }

    private void await(int deliveries) throws InterruptedException, TimeoutException {
        if (!received.tryAcquire(deliveries, 1, TimeUnit.MINUTES)) {
            throw new TimeoutException("Deliveries are missing");
        }
    }
}
