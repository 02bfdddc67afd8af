package io.mainstay.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.SpringProgram;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.function.Predicate;

/// Runs the example `spring-zookeeper`: stock Spring Cloud ZooKeeper against a node. The
/// applications must find each other and their configuration, also after the node is killed.
@LongTest
class SpringZooKeeperTest {

    private static final String GREETING = "/config/greetings/greeting";

    @TempDir Path directory;

    private SpringProgram launch(NodeProcess node, String name) {
        return SpringProgram.launch(
                name,
                ExamplePaths.springZooKeeper(),
                "io.mainstay.example.zookeeper.GreetingsApplication",
                directory,
                "--spring.cloud.zookeeper.connect-string=" + address(node));
    }

    private static String address(NodeProcess node) {
        return "127.0.0.1:" + node.zooKeeperPort();
    }

    /// Waits until the last output line of this kind matches.
    private static void awaitLast(
            SpringProgram program, String kind, String what, Predicate<String> wanted) {
        program.await(
                kind + ": " + what,
                () ->
                        !program.linesAfter(kind).isEmpty()
                                && wanted.test(program.linesAfter(kind).getLast()));
    }

    private static void awaitGreeting(SpringProgram program, String greeting) {
        awaitLast(program, "greeting", greeting, greeting::equals);
    }

    private static void awaitInstances(SpringProgram program, int count) {
        awaitLast(
                program,
                "instances",
                count + " of them",
                ports -> ports.split(" ").length == count);
    }

    private static void awaitInstances(SpringProgram program, String ports) {
        awaitLast(program, "instances", ports, ports::equals);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void applicationsFindEachOtherAndTheirConfiguration() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                CuratorFramework client =
                        CuratorFrameworkFactory.newClient(address(node), new RetryForever(100))) {
            client.start();
            client.create().creatingParentsIfNeeded().forPath(GREETING, bytes("hello"));
            try (SpringProgram one = launch(node, "one")) {
                awaitGreeting(one, "hello");
                try (SpringProgram two = launch(node, "two")) {
                    awaitInstances(one, 2);
                    String both =
                            Collections.max(
                                    one.linesAfter("instances"),
                                    Comparator.comparingInt(String::length));
                    assertThat(both.split(" ")).doesNotHaveDuplicates().hasSize(2);
                    awaitInstances(two, both);
                    node.kill();
                    node.restart();
                    client.setData().forPath(GREETING, bytes("good morning"));
                    awaitGreeting(one, "good morning");
                    awaitGreeting(two, "good morning");
                    // Curator deletes and recreates its instance on every reconnect.
                    awaitInstances(one, both);
                    awaitInstances(two, both);
                    two.process().terminate();
                    awaitInstances(one, 1);
                }
            }
        }
    }
}
