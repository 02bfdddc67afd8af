package io.mainstay.bench.registry;

import io.mainstay.bench.process.ServerJvm;
import io.mainstay.bench.process.ServerProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Starts Spring Eureka servers that replicate every registration and heartbeat to each other.
public final class EurekaPeerLauncher {

    private EurekaPeerLauncher() {}

    public static List<RegistryTarget> start(
            ServerJvm jvm, String classpath, Path workDirectory, int count)
            throws IOException, InterruptedException {
        List<Integer> ports = new ArrayList<>();
        StringBuilder hostEntries = new StringBuilder("127.0.0.1 localhost\n");
        List<String> urls = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            ports.add(ServerProcess.freePort());
            // A Eureka server mistakes a peer for itself if both have the same host name.
            hostEntries.append("127.0.0.1 peer-").append(i).append(".test\n");
            urls.add("http://peer-%d.test:%d/eureka/".formatted(i, ports.getLast()));
        }
        Path hosts = Files.writeString(workDirectory.resolve("hosts"), hostEntries);
        List<RegistryTarget> servers = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            servers.add(
                    RegistryTarget.startEureka(
                            "peer " + i,
                            jvm,
                            List.of("-Djdk.net.hosts.file=" + hosts),
                            classpath,
                            "io.mainstay.peer.EurekaPeer",
                            ports.get(i - 1),
                            List.of(
                                    "--eureka.instance.hostname=peer-" + i + ".test",
                                    "--eureka.client.register-with-eureka=true",
                                    "--eureka.client.fetch-registry=true",
                                    "--eureka.client.service-url.defaultZone="
                                            + String.join(",", urls)),
                            workDirectory.resolve("peer-" + i + ".log")));
        }
        return servers;
    }
}
