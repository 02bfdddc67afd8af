package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.access.AccessProbes.DeniedException;
import io.mainstay.it.access.AccessProbes.Probe;
import io.mainstay.testkit.RawMqttClient;

import java.io.IOException;
import java.util.List;

/// The rows of the authorization matrix for MQTT.
record MqttProbes(SecuredNode node) {

    List<Probe> all() {
        return List.of(
                new Probe("MQTT", "use a vhost with permissions", user -> use("/:" + user)),
                new Probe("MQTT", "use a vhost without permissions", user -> use("other:" + user)));
    }

    private void use(String login) throws DeniedException, IOException {
        try (var client = new RawMqttClient(node.port("mqtt"), 5)) {
            String ack = client.user(login, SecuredNode.PASSWORD).connect("", true).text();
            if (ack.equals("CONNACK 0087") || ack.equals("CONNACK 0086")) {
                throw new DeniedException();
            }
            assertThat(
                            List.of(
                                    ack,
                                    client.subscribe("in", 1),
                                    client.publish("out", "m", 2, false)))
                    .containsExactly("CONNACK 0000", "SUBACK 01", "PUBCOMP 00");
        }
    }
}
