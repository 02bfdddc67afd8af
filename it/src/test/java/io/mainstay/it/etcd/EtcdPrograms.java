package io.mainstay.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Assumptions;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs the stock programs. A test that needs a missing one is skipped, except in CI.
final class EtcdPrograms {
    private EtcdPrograms() {}

    static void require(Path file) {
        Assumptions.assumeTrue(
                Files.exists(file) || System.getenv("MAINSTAY_CI") != null, "there is no " + file);
    }

    static String etcdctl(String url, String arguments) throws Exception {
        return run(
                ("/usr/bin/etcdctl --dial-timeout=60s --command-timeout=60s --endpoints="
                                + url
                                + " "
                                + arguments)
                        .split(" "));
    }

    /// Returns the output, with the errors.
    static String run(String... command) throws Exception {
        require(Path.of(command[0]));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES))
                    .as("%s ends", List.of(command))
                    .isTrue();
            return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        } finally {
            process.destroyForcibly();
        }
    }
}
