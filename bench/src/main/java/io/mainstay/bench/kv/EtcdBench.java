package io.mainstay.bench.kv;

import io.mainstay.bench.process.ServerProcess;
import io.mainstay.testkit.EtcdServer;

import org.apache.kafka.common.utils.Utils;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/// Compares one node with one etcd member.
@Command(
        name = "etcd",
        description = "Measure the etcd port with jetcd, beside /usr/bin/etcd.",
        mixinStandardHelpOptions = true)
public final class EtcdBench implements Callable<Integer> {

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Mixin private KvBenchDriver driver = new KvBenchDriver(15_000);

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("mainstay-bench");
        try (var etcd = new EtcdServer(directory.resolve("etcd"));
                var node =
                        ServerProcess.startNode(
                                java, serverClasspath, directory, "etcd", "etcd.enabled=true");
                var ours = new EtcdBenchClient(node.port());
                var theirs = new EtcdBenchClient(etcd.port())) {
            driver.run(
                    List.of(
                            new KvBenchDriver.BenchedServer(
                                    node.name(), node.process().pid(), ours),
                            new KvBenchDriver.BenchedServer("etcd", etcd.pid(), theirs)));
        }
        Utils.delete(directory.toFile());
        return 0;
    }
}
