package io.mainstay.bench.amqp;

import io.mainstay.bench.registry.ProcessUsage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A Mainstay node that can be stopped or killed, and restarted with the same data.
final class RestartableBenchNode implements AutoCloseable {

    private final BrokerLaunchConfig launchConfig;
    private final Path directory;
    private MainstayBrokerProcess node;
    private StartupTime lastStart;

    /// The duration and CPU cost of one startup.
    ///
    /// @param seconds the time from process start until the node serves clients
    /// @param cpuSeconds the CPU time of the process until then
    record StartupTime(double seconds, double cpuSeconds) {

        @Override
        public String toString() {
            return "ready in %.2f s, %.2f CPU-s".formatted(seconds, cpuSeconds);
        }
    }

    RestartableBenchNode(BrokerLaunchConfig launchConfig, Path directory)
            throws IOException, InterruptedException {
        this.launchConfig = launchConfig;
        this.directory = directory;
        long startNanos = System.nanoTime();
        this.node = MainstayBrokerProcess.start(launchConfig, directory);
        this.lastStart = startupTimeSince(startNanos);
    }

    private StartupTime startupTimeSince(long startNanos) throws IOException {
        return new StartupTime((System.nanoTime() - startNanos) / 1e9, node.cpuSeconds());
    }

    StartupTime lastStart() {
        return lastStart;
    }

    String heap() {
        return launchConfig.heap();
    }

    int port() {
        return node.port();
    }

    double cpuSeconds() throws IOException {
        return node.cpuSeconds();
    }

    long residentKiB() throws IOException {
        return node.residentKiB();
    }

    /// Returns the live heap bytes after a full GC.
    long heapBytes() throws IOException, InterruptedException {
        return ProcessUsage.heapBytesAfterGc(launchConfig.java(), node.process().pid());
    }

    /// Counts a file with several hard links once.
    long diskBytes() throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try {
                    var attributes = Files.readAttributes(file, BasicFileAttributes.class);
                    sizes.put(
                            Objects.requireNonNullElse(attributes.fileKey(), file),
                            attributes.size());
                } catch (NoSuchFileException _) {
                    // The node has deleted it since the listing.
                }
            }
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    /// Stops the node and starts it again.
    ///
    /// @param kill true for SIGKILL, false for a graceful shutdown
    StartupTime restart(boolean kill) throws IOException, InterruptedException {
        if (kill) {
            node.process().destroyForcibly();
        } else {
            node.process().destroy();
        }
        if (!node.process().waitFor(60, TimeUnit.SECONDS)) {
            throw new IOException("Node did not exit within 60 s; its directory: " + directory);
        }
        long startNanos = System.nanoTime();
        node = MainstayBrokerProcess.start(launchConfig, directory);
        lastStart = startupTimeSince(startNanos);
        return lastStart;
    }

    @Override
    public void close() {
        node.close();
    }
}
