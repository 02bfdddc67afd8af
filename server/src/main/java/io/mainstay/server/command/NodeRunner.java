package io.mainstay.server.command;

import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.RestartRequiredException;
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
import java.util.function.Consumer;

/// Runs the node of this process until a signal shuts it down.
final class NodeRunner {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRunner.class);

    private final NodeStarter starter;
    private final NodeConfig config;
    private final SystemdNotifier systemd = SystemdNotifier.ofThisProcess();

    /// The thread that takes the node from this reference must close it.
    private final AtomicReference<@Nullable StartedNode> node = new AtomicReference<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private boolean hasShutdownHook;

    NodeRunner(NodeStarter starter, NodeConfig config) {
        this.starter = starter;
        this.config = config;
    }

    /// Runs the node, and returns after a shutdown signal.
    ///
    /// @param readyFile receives the addresses; null for none
    /// @param onReady runs after each start, when the node serves clients
    /// @throws IOException with a user-facing message, if the node cannot start or can no longer serve
    void run(@Nullable Path readyFile, Consumer<StartedNode> onReady)
            throws IOException, InterruptedException {
        while (true) {
            try {
                runOnce(readyFile, onReady);
                return;
            } catch (RestartRequiredException e) {
                LOG.warn("Restarting the node within its process. {}", e.getMessage());
            }
        }
    }

    /// Leaves no reference to the node, whose state must be garbage before the next start.
    private void runOnce(@Nullable Path readyFile, Consumer<StartedNode> onReady)
            throws IOException, InterruptedException {
        StartedNode started = starter.start(config);
        node.set(started);
        if (!hasShutdownHook) {
            hasShutdownHook = true;
            Runtime.getRuntime()
                    .addShutdownHook(Thread.ofPlatform().name("stop").unstarted(this::stop));
        }
        publishAddresses(started, readyFile);
        systemd.notifyReady();
        onReady.accept(started);
        await(CompletableFuture.anyOf(stopped, started.shutdownRequested()));
        if (!stopped.isDone()) {
            closeNode();
            throw started.shutdownRequested().join();
        }
    }

    private void publishAddresses(StartedNode started, @Nullable Path file) throws IOException {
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
            if (node.get() instanceof StartedNode current) {
                current.awaitStopTurn();
            }
            closeNode();
        } finally {
            stopped.complete(null);
        }
    }

    /// Synchronized, so that a signal waits for a close that has begun.
    private synchronized void closeNode() {
        StartedNode current = node.getAndSet(null);
        if (current != null) {
            current.close();
        }
    }

    private static void await(CompletableFuture<?> event) throws InterruptedException {
        try {
            event.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
