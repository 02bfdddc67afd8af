package io.mainstay.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.CliException;
import io.mainstay.server.config.ConfigLoader;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

class NodeRunnerTest {

    @TempDir Path directory;

    private static final class Fake implements StartedNode {
        private final String url;
        private final CompletableFuture<String> shutdownRequested = new CompletableFuture<>();
        private final CompletableFuture<String> restartRequested = new CompletableFuture<>();
        private boolean closed;

        Fake(String url) {
            this.url = url;
        }

        @Override
        public Map<String, String> addresses() {
            return Map.of("http", url);
        }

        @Override
        public CompletableFuture<String> shutdownRequested() {
            return shutdownRequested;
        }

        @Override
        public CompletableFuture<String> restartRequested() {
            return restartRequested;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    @Test
    void nodeRestartsInTheSameProcessOnRequest() throws Exception {
        List<Fake> started = new ArrayList<>();
        NodeRunner running =
                new NodeRunner(
                        config -> {
                            assertThat(started).allMatch(before -> before.closed);
                            started.add(new Fake("http://node:" + started.size()));
                            if (started.size() == 2) {
                                started.getLast().shutdownRequested.complete("it was taken out");
                            }
                            return started.getLast();
                        },
                        ConfigLoader.load(
                                null, Map.of("data.dir", directory.toString()), Map.of()));
        Path ready = directory.resolve("ready.json");
        assertThat(running.start(ready)).containsEntry("http", "http://node:0");
        started.getFirst().restartRequested.complete("it gets copies");
        assertThatThrownBy(running::awaitShutdown)
                .isInstanceOf(CliException.class)
                .hasMessage("it was taken out");
        assertThat(started).hasSize(2);
        assertThat(Files.readString(ready)).contains("http://node:1");
    }
}
