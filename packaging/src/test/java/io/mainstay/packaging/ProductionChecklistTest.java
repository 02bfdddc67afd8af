package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs every command of the production checklist on four machines. The script `systemctl` of the
/// test resources takes the place of systemd.
@LongTest
class ProductionChecklistTest {

    private static final Pattern STEP = Pattern.compile("(?s)```sh\n(.*?)\n(.*?)```");

    @Test
    void checklistYieldsASecuredMonitoredCluster(@TempDir Path directory) throws IOException {
        TestTools.requireAll(
                "dpkg",
                "useradd",
                "prometheus.service",
                "promtool",
                "setpriv",
                "setsid",
                "systemctl",
                "systemd-analyze");
        try (MachineNetwork network = new MachineNetwork(directory)) {
            TestMachine ops = machine(network, "ops");
            List<TestMachine> nodes =
                    List.of(
                            machine(network, "node1"),
                            machine(network, "node2"),
                            machine(network, "node3"));
            Path debian = BuiltPackages.find("mainstay_.*\\.deb");
            Files.copy(debian, ops.file("/root/" + debian.getFileName()));
            Map<String, List<TestMachine>> targets =
                    Map.of(
                            "# on ops",
                            List.of(ops),
                            "# on node1",
                            nodes.subList(0, 1),
                            "# on every node",
                            nodes);

            Matcher step =
                    STEP.matcher(Files.readString(Path.of("../docs/operations/production.md")));
            assertThat(step.find()).isTrue();
            ops.run(step.group(2));
            for (TestMachine node : nodes) {
                ExternalCommandRunner.run(
                        "cp",
                        "-a",
                        ops.file("/root/setup").toString(),
                        node.file("/root").toString());
            }
            while (step.find()) {
                for (TestMachine machine : targets.get(step.group(1))) {
                    System.out.println(machine.run(step.group(2)));
                }
            }

            nodes.getFirst()
                    .run("systemd-analyze verify --man=no /lib/systemd/system/mainstay.service");
            ops.await(
                    "promtool query instant http://localhost:9090 'sum(up{job=\"mainstay\"})' | grep '=> 3 '");
            assertClientsNeedTlsAndCredentials(ops);
            assertGatewayListensOnPort443(ops);
        }
    }

    private static TestMachine machine(MachineNetwork network, String name) throws IOException {
        TestMachine machine =
                network.add(MachineNetwork.HOST_FILES, ".*", name, name + ".example.org");
        Files.copy(
                Path.of("src/test/resources/systemctl"), machine.file("/usr/local/bin/systemctl"));
        machine.mount(network.volume("log-" + name, 0), "/var/log");
        return machine;
    }

    private static void assertClientsNeedTlsAndCredentials(TestMachine ops) throws IOException {
        assertThat(
                        ops.run(
                                """
                kcat="kcat -X security.protocol=SASL_SSL -X ssl.ca.location=setup/ca.pem -X sasl.mechanism=PLAIN
                    -X sasl.username=shop -X sasl.password=$(cat setup/shop-password) -m 60 -t orders"
                echo hello | $kcat -b node2.example.org:9093 -X enable.idempotence=true -P
                $kcat -b node3.example.org:9093 -C -e -q
                """))
                .isEqualTo("hello\n");
        assertThat(
                        ops.run(
                                "curl -sI --cacert setup/ca.pem https://node2.example.org:8761/eureka/apps"))
                .contains(" 401");
        assertThatThrownBy(() -> ops.run("curl -sS node2.example.org:5672"))
                .hasMessageContaining("Failed to connect");
    }

    private static void assertGatewayListensOnPort443(TestMachine ops) throws IOException {
        ops.run(
                """
                . ./mainstay.env
                echo 'spring.cloud.gateway.routes: [{id: ops, uri: "http://ops:9090", predicates: ["Path=/**"]}]' > routes.yml
                mainstay route import routes.yml
                """);
        ops.await(
                "curl -fsS --cacert setup/ca.pem https://node2.example.org/-/ready | grep Prometheus");
    }
}
