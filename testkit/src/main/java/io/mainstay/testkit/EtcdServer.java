package io.mainstay.testkit;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// A single etcd member on loopback.
public final class EtcdServer implements AutoCloseable {

    private final int port = ReservedPorts.reserve();
    private final Process process;

    /// Starts the server, and waits until it has a leader.
    public EtcdServer(Path home) throws IOException {
        String peer = "http://127.0.0.1:" + ReservedPorts.reserve();
        process =
                new ProcessBuilder(
                                TestTools.require("etcd"),
                                "--data-dir=" + Files.createDirectories(home).resolve("data"),
                                "--listen-client-urls=" + url(),
                                "--advertise-client-urls=" + url(),
                                "--listen-peer-urls=" + peer,
                                "--initial-advertise-peer-urls=" + peer,
                                "--initial-cluster=default=" + peer)
                        .redirectErrorStream(true)
                        .redirectOutput(home.resolve("etcd.log").toFile())
                        .start();
        try {
            Conditions.await(
                    "etcd in " + home,
                    Duration.ofMinutes(1),
                    () -> TestHttp.get(url() + "/health").status() == 200);
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    public int port() {
        return port;
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    public long pid() {
        return process.pid();
    }

    /// Kills the process.
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
