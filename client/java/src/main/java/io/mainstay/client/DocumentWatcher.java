package io.mainstay.client;

import io.mainstay.client.internal.DocumentLink;
import io.mainstay.client.internal.GrpcDocumentTransport;
import io.mainstay.client.internal.ThreadLoop;

import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/// Reads configuration documents and keeps them current. It fails over between nodes, and never
/// returns to an older state. While no node is reachable, it keeps what it has. Thread-safe.
///
/// ```java
/// var watcher = DocumentWatcher.connect(options, Map.of(), this::reload);
/// var name = new DocumentName("DEFAULT_GROUP", "limits.json");
/// String json = watcher.read(List.of(name), Duration.ofSeconds(30)).join().get(name);
/// ```
public final class DocumentWatcher implements AutoCloseable {
    private final ThreadLoop loop = new ThreadLoop("mainstay-docs");
    private final ThreadLoop callbacks = new ThreadLoop("mainstay-reload");
    private final AtomicBoolean isCallbackPending = new AtomicBoolean();
    private final DocumentLink link;

    // Guarded by this.
    private boolean isClosed;

    private DocumentWatcher(ClientOptions options, Map<String, String> labels, Runnable onChange) {
        link =
                new DocumentLink(
                        options,
                        Map.copyOf(labels),
                        loop,
                        new GrpcDocumentTransport(loop, options),
                        () -> scheduleCallback(onChange));
    }

    /// Creates a watcher, which connects at its first read. The options for leases, the cache and the
    /// listener apply to the registry only.
    ///
    /// @param labels select gray versions
    /// @param onChange runs on a thread of its own after watched documents have changed, once for any
    ///     number of changes. It may block, and call [#read]
    public static DocumentWatcher connect(
            ClientOptions options, Map<String, String> labels, Runnable onChange) {
        return new DocumentWatcher(options, labels, onChange);
    }

    private void scheduleCallback(Runnable onChange) {
        if (!isCallbackPending.getAndSet(true)) {
            callbacks.execute(
                    () -> {
                        isCallbackPending.set(false);
                        try {
                            onChange.run();
                        } catch (RuntimeException e) {
                            LoggerFactory.getLogger(DocumentWatcher.class)
                                    .error("A document listener failed", e);
                        }
                    });
        }
    }

    /// Returns the contents of those documents that exist, and watches all of them from now on, even if
    /// the read fails. Documents that were read before come from memory. At most 500 can be watched.
    ///
    /// The future fails with `TimeoutException` if no node responds in time, and with [RefusedException]
    /// if a node rejects the client. Its continuations must not block.
    public synchronized CompletableFuture<Map<DocumentName, String>> read(
            Collection<DocumentName> names, Duration timeout) {
        CompletableFuture<Map<DocumentName, String>> result = new CompletableFuture<>();
        List<DocumentName> copy = List.copyOf(names);
        if (isClosed) {
            result.completeExceptionally(new RefusedException("The client is closed."));
        } else {
            loop.execute(() -> link.read(copy, timeout.toMillis(), result));
        }
        return result;
    }

    /// Disconnects in the background. Idempotent.
    @Override
    public synchronized void close() {
        isClosed = true;
        loop.execute(link::close);
        loop.close();
        callbacks.close();
    }
}
