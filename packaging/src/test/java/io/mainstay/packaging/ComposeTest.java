package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs the services of the Compose file from the container image, as Compose resolves them.
@LongTest
class ComposeTest {

    private static final String PASSWORD = "a-password-of-some-length";
    private static final String KCAT =
            "kcat -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN -X sasl.username=admin -X sasl.password="
                    + PASSWORD
                    + " -m 60 -b ";

    @Test
    void servicesFormACluster(@TempDir Path directory) throws IOException {
        String resolved =
                ExternalCommandRunner.run(
                        "env",
                        "ADMIN_PASSWORD=" + PASSWORD,
                        "CLUSTER_SECRET=0123456789abcdef0123456789abcdef",
                        TestTools.require("docker-compose"),
                        "-f",
                        "compose.yaml",
                        "config");
        JsonNode services =
                new ObjectMapper()
                        .valueToTree(
                                new Load(LoadSettings.builder().build()).loadFromString(resolved))
                        .get("services");
        BuiltPackages.Image image = BuiltPackages.unpackImage(directory);
        try (MachineNetwork network = new MachineNetwork(directory)) {
            Map<TestMachine, String> healthChecks = new HashMap<>();
            for (Map.Entry<String, JsonNode> service : services.properties()) {
                healthChecks.put(
                        start(network, image, service.getKey(), service.getValue()),
                        service.getValue().at("/healthcheck/test/1").asString());
            }
            for (Map.Entry<TestMachine, String> check : healthChecks.entrySet()) {
                check.getKey().await(check.getValue());
            }

            TestMachine client = network.add(MachineNetwork.HOST_FILES, ".*", "client");
            client.run(
                    "echo hello | " + KCAT + "node2:9092 -X enable.idempotence=true -P -t orders");
            assertThat(client.run(KCAT + "node3:9092 -C -e -q -t orders")).isEqualTo("hello\n");
            for (int port : List.of(9092, 9192, 9292)) {
                assertThat(resolved).contains("127.0.0.1:" + port + ":9094");
                client.await(KCAT + "node1:9094 -L | grep 'at localhost:" + port + "'");
            }
        }
    }

    private static TestMachine start(
            MachineNetwork network, BuiltPackages.Image image, String name, JsonNode service)
            throws IOException {
        TestMachine container = network.add(image.root(), ".*", name);
        String[] volume = service.at("/volumes/0").asString().split(":");
        container.mount(network.volume(volume[0], image.user()), volume[1]);
        container.mount(
                network.volume("tmp-" + name, image.user()),
                service.at("/tmpfs/0").asString().split(":")[0]);
        List<String> environment = new ArrayList<>(image.environment());
        service.get("environment")
                .forEachEntry((key, value) -> environment.add(key + "=" + value.asString()));
        List<String> command = new ArrayList<>(List.of(image.command().getFirst()));
        service.get("command").forEach(argument -> command.add(argument.asString()));
        container.startContainer(image.user(), environment, command);
        return container;
    }
}
