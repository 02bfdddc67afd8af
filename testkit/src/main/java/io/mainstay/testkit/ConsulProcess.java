package io.mainstay.testkit;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A real Consul server on loopback. Its node has the name that Mainstay gives to a local client's.
public final class ConsulProcess implements AutoCloseable {

    private final int port = ReservedPorts.reserve();
    private final int dnsPort = ReservedPorts.reserve();
    private final Process process;

    /// @param isDurable false for the development mode, which keeps its log in memory
    public ConsulProcess(Path directory, boolean isDurable) throws IOException {
        Files.createDirectories(directory);
        String config =
                """
        disable_update_check=true check_update_interval="0s" connect{enabled=false}
        limits{http_max_conns_per_client=10000} performance{raft_multiplier=1}
        ports{http=%d dns=%d server=%d serf_lan=%d serf_wan=-1 grpc=-1}
        """
                        .formatted(port, dnsPort, ReservedPorts.reserve(), ReservedPorts.reserve());
        List<String> command =
                new ArrayList<>(
                        List.of(
                                TestTools.require("consul"),
                                "agent",
                                "-node=ip-127-0-0-1",
                                "-bind=127.0.0.1",
                                "-log-level=warn",
                                "-hcl",
                                config));
        command.addAll(
                isDurable
                        ? List.of("-server", "-bootstrap", "-data-dir=" + directory)
                        : List.of("-dev"));
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("consul.log").toFile())
                        .start();
        try {
            Conditions.await(
                    "Consul",
                    Duration.ofMinutes(1),
                    () ->
                            TestHttp.get("http://127.0.0.1:" + port + "/v1/health/service/consul")
                                    .body()
                                    .contains("lan_ipv4"));
        } catch (AssertionError notReady) {
            close();
            throw notReady;
        }
    }

    public int port() {
        return port;
    }

    public int dnsPort() {
        return dnsPort;
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
