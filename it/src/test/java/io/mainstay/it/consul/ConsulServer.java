package io.mainstay.it.consul;

import io.mainstay.testkit.ReservedPorts;

import java.io.IOException;
import java.nio.file.Path;

/// A real Consul server on loopback, whose node has the name that Mainstay gives to a local client's.
public final class ConsulServer implements AutoCloseable {
    private final ConsulClient client = new ConsulClient(ReservedPorts.reserve());
    private final ConsulTool agent;

    public ConsulServer(Path directory) throws IOException {
        String config =
                "disable_update_check=true check_update_interval=\"0s\" connect{enabled=false} ports{http=%d server=%d serf_lan=%d serf_wan=-1 dns=-1 grpc=-1}"
                        .formatted(client.port(), ReservedPorts.reserve(), ReservedPorts.reserve());
        agent =
                ConsulTool.start(
                        directory,
                        client.port(),
                        ConsulTool.CONSUL,
                        "agent",
                        "-dev",
                        "-node=ip-127-0-0-1",
                        "-bind=127.0.0.1",
                        "-log-level=warn",
                        "-hcl",
                        config);
        try {
            ConsulClient.await(
                    "Consul",
                    () -> client.get("health/service/consul").body().contains("lan_ipv4"));
        } catch (AssertionError notReady) {
            close();
            throw notReady;
        }
    }

    public ConsulClient client() {
        return client;
    }

    @Override
    public void close() {
        agent.close();
    }
}
