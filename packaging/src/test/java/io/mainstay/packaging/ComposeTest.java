package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Runs the Compose commands of the installation guide, with Docker Compose on Podman.
@LongTest
@Tag("containers")
class ComposeTest {

    /// Podman leaves the timers of health checks to systemd, which the host lacks.
    private static final String WITH_HEALTH_CHECKS =
            """
            (while sleep 2; do podman ps -q | xargs -rn 1 podman healthcheck run || true; done) >/dev/null 2>&1 &
            trap "kill $!" EXIT
            """;

    /// Runs a client of the build machine in another container of the Compose project.
    private static final String IN_CONTAINER =
            "podman run --rm -i --network home_default -v /usr:/usr:ro debian:13-slim ";

    @AutoClose private ContainerHost host;
    private List<String> commands;

    @BeforeEach
    void startEngine(@TempDir Path directory) throws IOException {
        TestTools.require("openssl");
        host = new ContainerHost(directory);
        commands = ContainerHost.documentedCommands("Compose");
        assertThat(commands).hasSize(3);
        host.run("podman load -i *.oci.tar");
        host.importBaseImage();
        host.run("podman system service --time 0 $DOCKER_HOST >/dev/null 2>&1 &");
        host.await("test -S /run/podman.sock");
    }

    private void compose(String command) throws IOException {
        host.run(
                WITH_HEALTH_CHECKS
                        + command.replace("docker compose", TestTools.require("docker-compose-2")));
    }

    private void limitMemory(String memory) throws IOException {
        host.run("sed -i 's/mem_limit: 1g/mem_limit: " + memory + "/' compose*.yaml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"512m", "1g"})
    void developmentNodeServesTheHostAndOtherContainers(String memory) throws IOException {
        limitMemory(memory);
        compose(commands.getFirst().replace("...", "$PASSWORD"));

        host.run("echo hello | $kcat -b localhost:9092 -P -t orders -z snappy");
        assertThat(host.run(IN_CONTAINER + "$kcat -b mainstay:9092 -C -e -q -t orders"))
                .isEqualTo("hello\n");
        host.fillStores("home-mainstay-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"512m", "1g"})
    void clusterKeepsItsDataWhenItsContainersAreReplaced(String memory) throws IOException {
        limitMemory(memory);
        host.run(commands.get(1).replace("$(openssl rand -hex 12)", "$PASSWORD"));
        compose(commands.get(2));

        host.run(
                "echo hello | "
                        + IN_CONTAINER
                        + "$kcat -b node2:9092 -X enable.idempotence=true -P -t orders");
        host.fillStores("home-node1-1");
        compose("docker compose down");
        compose(commands.get(2));

        for (int port : List.of(9092, 9192, 9292)) {
            assertThat(host.run("$kcat -b localhost:" + port + " -C -e -q -t orders"))
                    .isEqualTo("hello\n");
        }
        compose("docker compose down --volumes");
        assertThat(host.run("podman ps -aq; podman volume ls -q")).isEmpty();
    }
}
