package io.mainstay.bench.log;

import io.mainstay.bench.process.ServerProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// One server, or the members of one cluster, measured together.
public record BenchServerSet(String name, List<ServerProcess> members) {

    /// Starts one member of a cluster.
    interface Starter {
        /// @param index from 0
        ServerProcess start(int index) throws IOException, InterruptedException;
    }

    /// Starts all members at once, since none is ready before a majority runs.
    static BenchServerSet start(int count, Starter starter)
            throws IOException, InterruptedException {
        List<Callable<ServerProcess>> starts =
                IntStream.range(0, count)
                        .<Callable<ServerProcess>>mapToObj(i -> () -> starter.start(i))
                        .toList();
        List<ServerProcess> members = new ArrayList<>();
        ExecutionException failure = null;
        try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
            for (Future<ServerProcess> member : threads.invokeAll(starts)) {
                try {
                    members.add(member.get());
                } catch (ExecutionException e) {
                    failure = e;
                }
            }
        }
        if (failure != null) {
            members.forEach(ServerProcess::close);
            throw new IOException("A server failed to start", failure);
        }
        return new BenchServerSet(members.getFirst().name(), members);
    }

    /// Starts Mainstay; several nodes bootstrap one cluster.
    ///
    /// @param workDirectory gets a subdirectory `mainstay-N` for each node
    /// @param settings those of a single node
    static BenchServerSet startNodes(
            String java, String classpath, Path workDirectory, int count, String... settings)
            throws IOException, InterruptedException {
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            peers.add("127.0.0.1:" + ServerProcess.freePort());
        }
        return start(
                count,
                index -> {
                    Path home =
                            Files.createDirectories(
                                    workDirectory.resolve("mainstay-" + (index + 1)));
                    String[] cluster = {
                        "node.id=node-" + (index + 1),
                        "cluster.nodes=" + String.join(",", peers),
                        "cluster.address=" + peers.get(index),
                        "cluster.secret=only-for-this-benchmark"
                    };
                    return ServerProcess.startNode(
                            java, classpath, home, "kafka", count == 1 ? settings : cluster);
                });
    }

    String bootstrapServers() {
        return String.join(
                ",", members.stream().map(member -> "127.0.0.1:" + member.port()).toList());
    }

    /// Returns the total CPU time of all members since they started.
    double cpuSeconds() throws IOException {
        double seconds = 0;
        for (ServerProcess member : members) {
            seconds += member.cpuSeconds();
        }
        return seconds;
    }

    /// Kills all members and waits until they have exited.
    void stop() throws InterruptedException {
        members.forEach(ServerProcess::close);
        for (ServerProcess member : members) {
            member.process().waitFor();
        }
    }
}
