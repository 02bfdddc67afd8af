package io.mainstay.server.standby;

import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.kernel.archive.PointName;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Reads points in order, several at a time, because a day has thousands and each takes a round trip.
/// Confined to one thread.
final class PointPrefetcher implements AutoCloseable {
    private static final int READS_IN_FLIGHT = 16;

    private final LogArchive archive;
    private final Iterator<PointName> names;
    private final ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();
    private final Queue<Future<LogArchive.Loaded>> reads = new ArrayDeque<>();

    PointPrefetcher(LogArchive archive, List<PointName> names) {
        this.archive = archive;
        this.names = names.iterator();
    }

    boolean hasNext() {
        return !reads.isEmpty() || names.hasNext();
    }

    LogArchive.Loaded next() throws IOException {
        while (reads.size() < READS_IN_FLIGHT && names.hasNext()) {
            PointName name = names.next();
            reads.add(readers.submit(() -> archive.load(name)));
        }
        try {
            return reads.remove().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while reading the archive");
        }
    }

    @Override
    public void close() {
        readers.shutdownNow();
    }
}
