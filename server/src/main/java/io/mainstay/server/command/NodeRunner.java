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

/// The node of this process, until a signal ends it in order. It starts anew in the same process when it asks for that.
final class NodeRunner {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRunner.class);

    private final NodeStarter starter;
    private final NodeConfig config;
    private final SystemdNotifier systemd = SystemdNotifier.ofThisProcess();
    private @Nullable Path readyFile;

    /// Empty while it starts anew: whoever takes the node out closes it.
    private final AtomicReference<@Nullable StartedNode> node = new AtomicReference<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    NodeRunner(NodeStarter starter, NodeConfig config) {
        this.starter = starter;
        this.config = config;
    }

    /// Returns when clients are served.
    ///
    /// @param file gets the addresses then; null: nobody wants them
    /// @return URL of every head that listens, by its name
    /// @throws IOException with a sentence for people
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

    /// A signal came. A node that is about to start anew has nothing open that a kill would harm.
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

    /// Returns when the process was told to end.
    ///
    /// @throws CliException if the node can serve nobody any more
    /// @throws IOException if it could not start anew
    void awaitShutdown() throws IOException, InterruptedException {
        StartedNode current = node.get();
        while (current != null) {
            await(CompletableFuture.anyOf(stopped, current.shutdownRequested(), current.restartRequested()));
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
