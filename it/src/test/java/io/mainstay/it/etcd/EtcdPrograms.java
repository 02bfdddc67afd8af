package io.mainstay.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.testkit.tools.TestTools;

import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs the stock programs.
final class EtcdPrograms {
    private EtcdPrograms() {}

    static String etcdctl(String url, String arguments) throws Exception {
        return run(
                (TestTools.require("etcdctl")
                                + " --dial-timeout=60s --command-timeout=60s --endpoints="
                                + url
                                + " "
                                + arguments)
                        .split(" "));
    }

    /// Returns the output, with the errors.
    static String run(String... command) throws Exception {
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
