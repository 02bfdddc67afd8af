package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.server.config.NodeConfig;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/// Runs the node of this process until a signal shuts it down. Restarts the node in the same
/// process when the node requests it.
final class NodeRunner {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRunner.class);

    private final NodeStarter starter;
    private final NodeConfig config;
    private final SystemdNotifier systemd = SystemdNotifier.ofThisProcess();
    private @Nullable Path readyFile;

    /// Empty during a restart. The thread that takes the node from this reference must close it.
    private final AtomicReference<@Nullable StartedNode> node = new AtomicReference<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    NodeRunner(NodeStarter starter, NodeConfig config) {
        this.starter = starter;
        this.config = config;
    }

    /// Starts the node and returns when it serves clients.
    ///
    /// @param file the ready file that receives the addresses; null for none
    /// @return the URL of every listener, by name
    /// @throws IOException with a user-facing message
    Map<String, String> start(@Nullable Path file) throws IOException {
        readyFile = file;
        StartedNode started = starter.start(config);
        node.set(started);
        Runtime.getRuntime()
                .addShutdownHook(Thread.ofPlatform().name("stop").unstarted(this::stop));
        announceReady(started);
        return started.addresses();
    }

    private void announceReady(StartedNode started) throws IOException {
        if (readyFile != null) {
            ReadyFile.write(readyFile, started.addresses());
        }
        systemd.notifyReady();
    }

    /// Handles a shutdown signal. A node that is about to restart has nothing open that a kill
    /// would harm.
    private void stop() {
        try {
            systemd.notifyStopping();
            StartedNode current = node.getAndSet(null);
            if (current != null) {
                current.close();
            }
        } finally {
            stopped.complete(null);
        }
    }

    /// Returns after a shutdown signal.
    ///
    /// @throws CliException if the node can no longer serve clients
    /// @throws IOException if a restart failed
    void awaitShutdown() throws IOException, InterruptedException {
        StartedNode current = node.get();
        while (current != null) {
            await(
                    CompletableFuture.anyOf(
                            stopped, current.shutdownRequested(), current.restartRequested()));
            if (current.shutdownRequested().isDone()) {
                throw new CliException(ExitCode.FAILED, current.shutdownRequested().join());
            }
            if (stopped.isDone() || !node.compareAndSet(current, null)) {
                break;
            }
            LOG.info("{}", current.restartRequested().join());
            current.close();
            if (readyFile != null) {
                Files.deleteIfExists(readyFile);
            }
            current = starter.start(config);
            node.set(current);
            announceReady(current);
        }
        await(stopped);
    }

    private static void await(CompletableFuture<?> event) throws InterruptedException {
        try {
            event.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
