package io.mainstay.testkit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A real Spring Eureka server in its own JVM, as the reference to compare with.
public final class EurekaServerProcess implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(120);

    private final JavaProcess process;
    private final int port;

    private EurekaServerProcess(JavaProcess process, int port) {
        this.process = process;
        this.port = port;
    }

    /// Starts the server and waits until it responds.
    ///
    /// @param target the build directory of the module `it/fixtures/eureka-peer`
    /// @param properties Spring properties in addition to its `application.yml`, as `key=value`
    public static EurekaServerProcess start(
            Path java, Path target, Path log, String... properties) {
        return startOn(ReservedPorts.reserve(), java, target, log, properties);
    }

    /// Starts the server on the given port.
    public static EurekaServerProcess startOn(
            int port, Path java, Path target, Path log, String... properties) {
        List<String> arguments = new ArrayList<>();
        arguments.add("--server.port=" + port);
        for (String property : properties) {
            arguments.add("--" + property);
        }
        JavaProcess process =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "Spring Eureka server",
                                java,
                                JavaProcess.quickStartFlags("256m"),
                                JavaProcess.classpathOf(target),
                                "io.mainstay.peer.EurekaPeer",
                                arguments,
                                log));
        EurekaServerProcess server = new EurekaServerProcess(process, port);
        try {
            Conditions.await(
                    "the Eureka server's first response",
                    START_TIMEOUT,
                    () -> {
                        if (!process.isAlive()) {
                            throw new AssertionError("The Eureka server exited:\n" + process.log());
                        }
                        return TestHttp.get(server.eurekaUrl() + "apps/").status() == 200;
                    });
            return server;
        } catch (AssertionError e) {
            process.kill();
            throw e;
        }
    }

    public int port() {
        return port;
    }

    public String eurekaUrl() {
        return "http://127.0.0.1:" + port + "/eureka/";
    }

    public JavaProcess process() {
        return process;
    }

    @Override
    public void close() {
        process.close();
    }
}
