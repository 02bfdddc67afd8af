package io.mainstay.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.node.RestartRequiredException;
import io.mainstay.server.node.StartedNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

class NodeRunnerTest {

    @TempDir Path directory;

    private static final class Fake implements StartedNode {
        private final CompletableFuture<IOException> shutdownRequested = new CompletableFuture<>();
        private boolean isClosed;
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
        public CompletableFuture<IOException> shutdownRequested() {
            return shutdownRequested;
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }

    private NodeRunner runner(NodeStarter starter) throws Exception {
        return new NodeRunner(
                starter,
                ConfigLoader.load(null, Map.of("data.dir", directory.toString()), Map.of()));
    }

    @Test
    void readyFileFollowsTheListenersUntilTheNodeShutsDown() {
        Fake node = new Fake();
        Path ready = directory.resolve("ready.json");
        Consumer<StartedNode> onReady =
                _ -> {
                    assertThat(ready).content().contains("http://node:1").doesNotContain("kafka");
                    node.watcher.accept(Map.of("http", "http://node:1", "kafka", "kafka://node:2"));
                    assertThat(ready).content().contains("kafka://node:2");
                    node.shutdownRequested.complete(new IOException("the node was removed"));
                };

        assertThatThrownBy(() -> runner(_ -> node).run(ready, onReady))
                .hasMessage("the node was removed");
        assertThat(node.isClosed).isTrue();
    }

    @Test
    void aNodeThatMustRestartDuringOrAfterItsStartIsStartedAgain() {
        Fake serving = new Fake();
        serving.shutdownRequested.complete(new RestartRequiredException("keyspace"));
        AtomicInteger starts = new AtomicInteger();
        NodeStarter starter =
                _ ->
                        switch (starts.incrementAndGet()) {
                            case 1 -> throw new RestartRequiredException("services 1");
                            case 2 -> serving;
                            default -> throw new IOException("closed: " + serving.isClosed);
                        };

        assertThatThrownBy(() -> runner(starter).run(null, _ -> {})).hasMessage("closed: true");
        assertThat(starts).hasValue(3);
    }
}
