package io.mainstay.it;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Runs the example `dubbo`, with Apache Dubbo's registry on a node's ZooKeeper port, while a
/// provider and the node are killed.
@LongTest
@Tag("zookeeper")
class DubboTest {

    @TempDir Path directory;

    private SpringProgram launch(NodeProcess node, String name, String... arguments) {
        String[] all = new String[arguments.length + 1];
        all[0] = "127.0.0.1:" + node.zooKeeperPort();
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        return SpringProgram.launch(
                name, ExamplePaths.dubbo(), "io.mainstay.example.dubbo.Providers", directory, all);
    }

    @Test
    void subscriberIsNotifiedOfEachProvider() {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                SpringProgram one = launch(node, "one", "provide", "one");
                SpringProgram two = launch(node, "two", "provide", "two");
                SpringProgram follower = launch(node, "follower", "follow")) {
            awaitProviders(follower, "one two");
            one.process().kill();
            awaitProviders(follower, "two");
            node.kill();
            node.restart();
            try (SpringProgram three = launch(node, "three", "provide", "three")) {
                awaitProviders(follower, "three two");
            }
        }
    }

    private static void awaitProviders(SpringProgram follower, String names) {
        follower.await(
                "providers " + names,
                () ->
                        !follower.linesAfter("providers").isEmpty()
                                && follower.linesAfter("providers").getLast().equals(names));
    }
}
