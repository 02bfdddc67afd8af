package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.StartedNode;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/// Runs the node of this process until a signal shuts it down.
final class NodeRunner {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRunner.class);

    private final NodeStarter starter;
    private final NodeConfig config;
    private final SystemdNotifier systemd = SystemdNotifier.ofThisProcess();

    /// The thread that takes the node from this reference must close it.
    private final AtomicReference<@Nullable StartedNode> node = new AtomicReference<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    NodeRunner(NodeStarter starter, NodeConfig config) {
        this.starter = starter;
        this.config = config;
    }

    /// Starts the node and returns when it serves clients.
    ///
    /// @param file the ready file that receives the addresses; null for none
    /// @throws IOException with a user-facing message
    StartedNode start(@Nullable Path file) throws IOException {
        StartedNode started = starter.start(config);
        node.set(started);
        Runtime.getRuntime()
                .addShutdownHook(Thread.ofPlatform().name("stop").unstarted(this::stop));
        Path listeners = config.dataDir().resolve(RunningNodeProbe.LISTENERS_FILE);
        updateReadyFile(listeners, started.addresses());
        if (file != null) {
            ReadyFile.write(file, started.addresses());
        }
        started.watchAddresses(
                addresses -> {
                    updateReadyFile(listeners, addresses);
                    if (file != null) {
                        updateReadyFile(file, addresses);
                    }
                });
        systemd.notifyReady();
        return started;
    }

    private static void updateReadyFile(Path file, Map<String, String> addresses) {
        try {
            ReadyFile.write(file, addresses);
        } catch (IOException e) {
            LOG.warn("Cannot update the ready file {}: {}", file, e.toString());
        }
    }

    /// Handles a shutdown signal.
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
    void awaitShutdown() throws InterruptedException {
        StartedNode current = node.get();
        if (current != null) {
            await(CompletableFuture.anyOf(stopped, current.shutdownRequested()));
            if (current.shutdownRequested().isDone()) {
                throw new CliException(ExitCode.FAILED, current.shutdownRequested().join());
            }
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
