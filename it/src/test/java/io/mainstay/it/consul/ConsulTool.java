package io.mainstay.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A running client of the Consul API or of DNS, with its output in a file.
record ConsulTool(Process process, Path log) implements AutoCloseable {

    /// @param port of the Consul API that the program calls
    static ConsulTool start(Path directory, int port, String... command) throws IOException {
        Path log = Files.createTempFile(directory, "tool", ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        builder.environment()
                .putAll(Map.of("CONSUL_HTTP_ADDR", "127.0.0.1:" + port, "CHECKPOINT_DISABLE", "1"));
        return new ConsulTool(builder.start(), log);
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    String awaitSuccess() throws Exception {
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as(output())
                    .isTrue();
            return output();
        } finally {
            close();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
