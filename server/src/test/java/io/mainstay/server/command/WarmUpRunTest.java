package io.mainstay.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.HeadFactory;
import io.mainstay.server.Main;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.StartedNode;

import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/// Tests the warm-up that `./mainstay` runs after a build, so that commands and nodes start
/// quickly.
class WarmUpRunTest {

    @Test
    void startsATemporaryNodeAndCleansUp() {
        AtomicReference<NodeConfig> started = new AtomicReference<>();
        AtomicInteger closed = new AtomicInteger();
        NodeStarter starter =
                config -> {
                    started.set(config);
                    return new StartedNode() {
                        @Override
                        public Map<String, String> addresses() {
                            return Map.of("http", "http://127.0.0.1:1");
                        }

                        @Override
                        public void close() {
                            closed.incrementAndGet();
                        }
                    };
                };
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        int exit =
                Main.commandLine(starter)
                        .setOut(nowhere)
                        .setErr(nowhere)
                        .execute("doctor", "--warm-up");
        assertThat(exit).isZero();
        assertThat(closed).hasValue(1);
        assertThat(started.get().modules().heads())
                .flatMap(HeadFactory::ports)
                .isNotEmpty()
                .allMatch(port -> port.port(started.get().values()) == 0);
        assertThat(started.get().dataDir()).doesNotExist();
    }
}
