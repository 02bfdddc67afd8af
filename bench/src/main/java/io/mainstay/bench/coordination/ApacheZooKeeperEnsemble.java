package io.mainstay.bench.coordination;

import io.mainstay.bench.process.ServerJvm;
import io.mainstay.bench.process.ServerProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// An ensemble of three Apache ZooKeeper processes.
public final class ApacheZooKeeperEnsemble implements BenchEnsemble {

    private final List<ServerProcess> servers = new ArrayList<>();

    public ApacheZooKeeperEnsemble(ServerJvm jvm, String classpath, Path workDirectory)
            throws IOException, InterruptedException {
        List<Integer> ports = new ArrayList<>();
        StringBuilder serverLines = new StringBuilder();
        for (int i = 1; i <= SIZE; i++) {
            ports.add(ServerProcess.freePort());
            serverLines.append(
                    "server.%d=127.0.0.1:%d:%d%n"
                            .formatted(i, ServerProcess.freePort(), ServerProcess.freePort()));
        }
        for (int i = 1; i <= SIZE; i++) {
            Path data = Files.createDirectories(workDirectory.resolve("zookeeper-" + i));
            Files.writeString(data.resolve("myid"), Integer.toString(i));
            Path config = data.resolve("zoo.cfg");
            Files.writeString(
                    config,
                    """
                    clientPortAddress=127.0.0.1
                    clientPort=%d
                    dataDir=%s
                    tickTime=2000
                    initLimit=10
                    syncLimit=5
                    maxClientCnxns=0
                    admin.enableServer=false
                    %s"""
                            .formatted(ports.get(i - 1), data, serverLines));
            List<String> command = jvm.command(classpath);
            command.add("org.apache.zookeeper.server.quorum.QuorumPeerMain");
            command.add(config.toString());
            Path log = workDirectory.resolve("zookeeper-" + i + ".log");
            servers.add(ServerProcess.start("ZooKeeper", command, ports.get(i - 1), log));
        }
        // No server grants sessions before a quorum is running.
        for (ServerProcess server : servers) {
            RawZooKeeperClient.awaitSession(server.port());
        }
    }

    public List<ServerProcess> servers() {
        return List.copyOf(servers);
    }

    @Override
    public String name() {
        return "ZooKeeper";
    }

    @Override
    public int port(int server) {
        return servers.get(server).port();
    }

    @Override
    public long pid(int server) {
        return servers.get(server).process().pid();
    }

    @Override
    public void kill(int server) throws InterruptedException {
        servers.get(server).process().destroyForcibly().waitFor();
    }

    @Override
    public void restart(int server) throws IOException, InterruptedException {
        servers.set(server, servers.get(server).killAndRestart());
        RawZooKeeperClient.awaitSession(port(server));
    }

    @Override
    public void close() {
        servers.forEach(ServerProcess::close);
    }
}
