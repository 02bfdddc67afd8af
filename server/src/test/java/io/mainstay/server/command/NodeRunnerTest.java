package io.mainstay.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.CliException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.node.StartedNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

class NodeRunnerTest {

    @TempDir Path directory;

    private static final class Fake implements StartedNode {
        private final CompletableFuture<String> shutdownRequested = new CompletableFuture<>();
        private Consumer<Map<String, String>> watcher = _ -> {};

        @Override
        public Map<String, String> addresses() {
            return Map.of("http", "http://node:1");
        }

        @Override
        public void watchAddresses(Consumer<Map<String, String>> listener) {
            watcher = listener;
        }

        @Override
        public CompletableFuture<String> shutdownRequested() {
            return shutdownRequested;
        }

        @Override
        public void close() {}
    }

    @Test
    void readyFileFollowsTheListenersUntilTheNodeShutsDown() throws Exception {
        Fake node = new Fake();
        NodeRunner running =
                new NodeRunner(
                        _ -> node,
                        ConfigLoader.load(
                                null, Map.of("data.dir", directory.toString()), Map.of()));
        Path ready = directory.resolve("ready.json");

        assertThat(running.start(ready).addresses()).containsEntry("http", "http://node:1");
        assertThat(Files.readString(ready)).contains("http://node:1").doesNotContain("kafka");

        node.watcher.accept(Map.of("http", "http://node:1", "kafka", "kafka://node:2"));
        assertThat(Files.readString(ready)).contains("kafka://node:2");

        node.shutdownRequested.complete("the node was removed");
        assertThatThrownBy(running::awaitShutdown)
                .isInstanceOf(CliException.class)
                .hasMessage("the node was removed");
    }
}
