package io.mainstay.bench.kv;

import io.mainstay.bench.process.ServerProcess;
import io.mainstay.testkit.ConsulProcess;

import org.apache.kafka.common.utils.Utils;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/// Compares one node with one Consul server.
@Command(
        name = "consul",
        description = "Measure the Consul port, beside /opt/mainstay-consul/bin/consul.",
        mixinStandardHelpOptions = true)
public final class ConsulBench implements Callable<Integer> {
    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(
            names = "--services",
            description = "Register services and read their health, instead of keys")
    private boolean usesServices;

    @Mixin private KvBenchDriver driver = new KvBenchDriver(5_000);

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("mainstay-bench");
        try (var consul = new ConsulProcess(directory.resolve("consul"), true);
                var node =
                        ServerProcess.startNode(
                                java, serverClasspath, directory, "consul", "consul.enabled=true");
                var ours = new ConsulBenchClient(node.port(), usesServices);
                var theirs = new ConsulBenchClient(consul.port(), usesServices)) {
            driver.run(
                    List.of(
                            new KvBenchDriver.BenchedServer(
                                    node.name(), node.process().pid(), ours),
                            new KvBenchDriver.BenchedServer("Consul", consul.pid(), theirs)));
        }
        Utils.delete(directory.toFile());
        return 0;
    }
}
