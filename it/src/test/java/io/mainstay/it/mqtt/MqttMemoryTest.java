package io.mainstay.it.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.RawMqttClient;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Subscribers must not fill a heap of 256 MiB, which would block the publishers of all protocols.
@LongTest
class MqttMemoryTest {
    @AutoClose private static NodeProcess node;
    private final List<RawMqttClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path home) {
        node = NodeProcess.start(home);
    }

    @AfterEach
    void memoryWasNeverLow() throws IOException {
        for (RawMqttClient client : clients) {
            client.close();
        }
        assertThat(node.process().log()).doesNotContain("Memory is low", "OutOfMemoryError");
    }

    private RawMqttClient connected() throws IOException {
        clients.add(new RawMqttClient(node.port("mqtt"), 5));
        assertThat(clients.getLast().connect("", true).text()).isEqualTo(MqttCases.NEW);
        return clients.getLast();
    }

    @Test
    void backlogOfStalledSubscribersStaysInTheirQueues() throws IOException {
        for (int i = 0; i < 100; i++) {
            assertThat(connected().subscribe("stalled", 1)).isEqualTo("SUBACK 01");
        }
        var publisher = connected();
        String padding = "x".repeat(64_000);
        for (int i = 0; i < 128; i++) {
            assertThat(publisher.publish("stalled", i + padding, 1, false)).isEqualTo("PUBACK 00");
        }
        for (int i = 0; i < 128; i++) {
            assertThat(clients.getFirst().next()).startsWith("PUBLISH stalled " + i + "x");
        }
    }

    /// Their messages are larger than the heap, and each has its own.
    @Test
    void devicesThatVanishDuringADownloadHoldNoMemory() throws IOException {
        int devices = 400;
        String image = "x".repeat(800_000);
        var publisher = connected();
        assertThat(publisher.publish("firmware/all", image, 1, true)).isEqualTo("PUBACK 00");
        for (int i = 0; i < devices; i++) {
            try (var device = new RawMqttClient(node.port("mqtt"), 5)) {
                device.resume("device" + i);
                if (i % 4 == 0) {
                    device.subscribe("firmware/all", 1);
                } else {
                    device.subscribe("firmware/" + i, 2);
                    publisher.publish("firmware/" + i, i + image, 2, false);
                }
                assertThat(device.read().type()).isEqualTo(RawMqttClient.PUBLISH);
            }
        }
        var healthy = connected();
        healthy.subscribe("orders", 2);
        publisher.publish("orders", image, 2, false);
        assertThat(healthy.next()).isEqualTo("PUBLISH orders " + image + " q2");

        List<RawMqttClient> returned = new ArrayList<>();
        for (int i = 0; i < devices; i += 7) {
            clients.add(new RawMqttClient(node.port("mqtt"), 5));
            returned.add(clients.getLast());
            assertThat(clients.getLast().resume("device" + i)).isEqualTo(MqttCases.PRESENT);
        }
        for (int i = 0; i < devices; i += 7) {
            assertThat(returned.get(i / 7).next())
                    .isEqualTo(
                            i % 4 == 0
                                    ? "PUBLISH firmware/all " + image + " q1 retain dup"
                                    : "PUBLISH firmware/" + i + " " + i + image + " q2 dup");
        }
    }

    @Test
    void levelsOfFiltersCountAgainstTheLimit() throws IOException {
        var client = connected();
        String ack = "SUBACK 00";
        for (int i = 0; i < 2_000 && ack.equals("SUBACK 00"); i++) {
            ack = client.subscribe(i + "/a".repeat(120), 0);
        }
        client.disconnect();
        assertThat(ack).isEqualTo("SUBACK 97");
    }
}
