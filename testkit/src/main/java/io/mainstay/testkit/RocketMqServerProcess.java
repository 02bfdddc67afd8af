package io.mainstay.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A real RocketMQ name server and broker in one JVM, bound to loopback.
public final class RocketMqServerProcess implements AutoCloseable {

    public static final String CLUSTER = "DefaultCluster";
    public static final String BROKER = "broker-a";

    private static final Duration START_TIMEOUT = Duration.ofSeconds(120);

    private final JavaProcess process;
    private final int nameServerPort = ReservedPorts.reserve();

    /// The broker also listens two ports lower.
    private final int brokerPort = ReservedPorts.reservePair(2) + 2;

    private RocketMqServerProcess(
            String classpath, Path directory, List<String> jvmFlags, String... settings)
            throws IOException {
        Files.createDirectories(directory);
        Path nameServer =
                Files.write(
                        directory.resolve("namesrv.conf"),
                        List.of("bindAddress=127.0.0.1", "listenPort=" + nameServerPort));
        List<String> lines =
                new ArrayList<>(
                        List.of(
                                "bindAddress=127.0.0.1",
                                "brokerIP1=127.0.0.1",
                                "brokerIP2=127.0.0.1",
                                "listenPort=" + brokerPort,
                                "namesrvAddr=" + nameServerAddress(),
                                "brokerClusterName=" + CLUSTER,
                                "brokerName=" + BROKER,
                                "storePathRootDir=" + directory.resolve("store"),
                                "enablePropertyFilter=true",
                                "traceTopicEnable=true",
                                "recallMessageEnable=true"));
        lines.addAll(List.of(settings));
        Path broker = Files.write(directory.resolve("broker.conf"), lines);
        List<String> flags = new ArrayList<>(jvmFlags);
        flags.addAll(flags(directory, nameServerAddress()));
        process =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "RocketMQ",
                                JavaProcess.sameJava(),
                                flags,
                                classpath,
                                "io.mainstay.peer.RocketMqPeer",
                                List.of(nameServer.toString(), broker.toString()),
                                directory.resolve("rocketmq.log")));
    }

    /// Returns the JVM flags of any RocketMQ program. Without a name server address, it would request
    /// one from a host on the internet.
    public static List<String> flags(Path directory, String nameServerAddress) {
        return List.of(
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED",
                "-Duser.home=" + directory,
                "-Drocketmq.home.dir=" + directory,
                "-Drocketmq.namesrv.addr=" + nameServerAddress);
    }

    /// Starts a server for a test.
    ///
    /// @param target the build directory of `it/fixtures/rocketmq-peer`
    /// @param settings further lines of `broker.conf`, such as `flushDiskType=SYNC_FLUSH`
    public static RocketMqServerProcess start(Path target, Path directory, String... settings)
            throws IOException {
        return start(
                JavaProcess.classpathOf(target),
                directory,
                JavaProcess.quickStartFlags("768m"),
                settings);
    }

    /// Starts a server, and waits until the broker has registered.
    public static RocketMqServerProcess start(
            String classpath, Path directory, List<String> jvmFlags, String... settings)
            throws IOException {
        RocketMqServerProcess server =
                new RocketMqServerProcess(
                        classpath, directory.toAbsolutePath(), jvmFlags, settings);
        try {
            Conditions.await("RocketMQ's start", START_TIMEOUT, server::hasStarted);
            return server;
        } catch (AssertionError e) {
            server.close();
            throw e;
        }
    }

    private boolean hasStarted() {
        if (!process.isAlive()) {
            throw new AssertionError("RocketMQ exited:\n" + process.log());
        }
        return process.log().contains("] boot success");
    }

    public String nameServerAddress() {
        return "127.0.0.1:" + nameServerPort;
    }

    public String brokerAddress() {
        return "127.0.0.1:" + brokerPort;
    }

    public JavaProcess process() {
        return process;
    }

    /// Kills the server, whose graceful shutdown takes many seconds.
    @Override
    public void close() {
        process.kill();
    }
}
