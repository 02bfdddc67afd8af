package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Runs the container commands of the installation guide on Podman.
@LongTest
@Tag("containers")
class ContainerImageTest {

    private static final String READY = "curl -fsm 5 127.0.0.1:8700/readyz";

    @AutoClose private ContainerHost host;
    private String load;
    private String start;
    private String status;
    private String build;

    @BeforeEach
    void readCommands(@TempDir Path directory) throws IOException {
        host = new ContainerHost(directory);
        List<String> commands = ContainerHost.documentedCommands("Docker and Podman");
        assertThat(commands).hasSize(4);
        load = commands.get(0);
        start = commands.get(1);
        status = commands.get(2);
        build = commands.get(3);
    }

    /// Runs the guide's command with other options in place of its memory limit.
    private void startWith(String options) throws IOException {
        assertThat(start).contains("--memory 1g");
        host.run(start.replace("--memory 1g", options));
        host.await(READY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"512m", "1g"})
    void fullStoresFitTheMemoryLimitAndOutliveTheContainer(String memory) throws IOException {
        host.run(load);
        startWith("--memory " + memory);
        assertThat(host.run(status)).contains("healthy");
        host.fillStores("mainstay");
        String keys = "redis-cli --no-auth-warning --user admin --pass $PASSWORD dbsize";
        TestTools.require("redis-cli");
        String count = host.run(keys);

        host.run("podman stop --time 120 mainstay");
        assertThat(host.run("podman wait mainstay")).isEqualTo("143\n");
        host.run("podman rm mainstay");
        startWith("--memory " + memory);

        assertThat(host.run(keys)).isEqualTo(count).matches("\\d{4,}\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"512m", "1g"})
    void dockerfileBuildsAnImageWhoseFullStoresFitTheMemoryLimit(String memory) throws IOException {
        host.importBaseImage();
        host.run(build);
        startWith("--memory " + memory);

        assertThat(host.run("podman exec mainstay id -un")).isEqualTo("mainstay\n");
        host.fillStores("mainstay");
    }

    @Test
    void optionalListenersWorkInARestrictedContainer() throws IOException {
        TestTools.requireAll("dig", "etcdctl");
        String listeners =
                Pattern.compile("\\| `(-e .*)` \\|")
                        .matcher(ContainerHost.documentedSection("Docker and Podman"))
                        .results()
                        .map(row -> row.group(1))
                        .collect(Collectors.joining(" "));
        host.run(load);
        startWith("--memory 1g --read-only --tmpfs /tmp:noexec --cap-drop ALL " + listeners);

        assertThat(host.run("curl -so /dev/null -w '%{http_code}' 127.0.0.1:8700/api/v1/overview"))
                .isEqualTo("401");
        assertThat(
                        host.run(
                                """
                                for codec in snappy zstd lz4; do
                                    printf '%01000d\\n' 0 | $kcat -b 127.0.0.1:9092 -P -t codecs -z $codec
                                done
                                $kcat -b 127.0.0.1:9092 -C -e -q -t codecs | wc -l
                                etcdctl --user "admin:$PASSWORD" put key value
                                curl -fsu "admin:$PASSWORD" -X PUT 127.0.0.1:8500/v1/agent/service/register \\
                                    -d '{"Name": "shop", "Address": "192.0.2.7", "Port": 80}'
                                dig +short -p 8600 @127.0.0.1 shop.service.consul
                                dig +short +tcp -p 8600 @127.0.0.1 shop.service.consul
                                """))
                .isEqualTo("3\nOK\n192.0.2.7\n192.0.2.7\n");
    }

    @Test
    void memoryBoundsTheThreadsOnAHostWithManyCores() throws IOException {
        host.run(load);
        startWith("--memory 1g -e MAINSTAY_JAVA_OPTS=-XX:ActiveProcessorCount=64");

        // Event loops start their threads with their first connections.
        String threads =
                host.run(
                        """
                        for port in $(podman port mainstay | sed 's/.*://'); do
                            curl -sZm 1 --parallel-immediate --parallel-max 64 "127.0.0.1:$port/[1-64]" >/dev/null 2>&1 || true
                        done
                        ls "/proc/$(podman inspect --format '{{.State.Pid}}' mainstay)/task" | wc -l
                        """);
        System.out.print("Threads: " + threads);
        assertThat(Integer.parseInt(threads.strip())).isLessThan(200);
    }

    @Test
    void nodeWithoutAResolverUsesNoPublicNameServer() throws IOException {
        host.run(load);
        startWith("--memory 1g --dns none");

        assertThat(host.run("podman logs mainstay 2>&1 | grep 'Default DNS servers'"))
                .contains("127.0.0.1:53")
                .doesNotContain("8.8.8.8");
    }
}
