package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.StaticFilesFilter;
import io.mainstay.gateway.http.PathTokens;
import io.mainstay.platform.ConfinedDirectory;
import io.mainstay.platform.ConfinedDirectory.FileVersion;
import io.mainstay.platform.Threads;
import io.mainstay.platform.WorkerPool;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Finds the files of `StaticFiles` routes in `gateway.static-root/NAMESPACE/DIRECTORY`, and owns the
/// threads that read them. Thread-safe.
final class StaticFileStore implements AutoCloseable {

    private static final String INDEX = "index.html";
    private static final int THREADS = 2;

    /// Smaller files get an ETag from their content. Two builds of a page often have the same size,
    /// and container images may give them the same time.
    private static final int MAX_HASHED_BYTES = 64 << 10;

    /// @param name the name that decides the content type
    /// @param isIndex whether the path named the file's directory
    record StaticFile(FileVersion version, String name, String etag, boolean isIndex) {}

    private final Path root;
    private final WorkerPool readers;

    StaticFileStore(Path root, Threads threads) {
        this.root = root;
        this.readers = new WorkerPool(threads, "gateway-files", THREADS);
    }

    /// Runs a task that may block. The caller bounds its pending tasks.
    void submit(Runnable task) {
        readers.submit(task);
    }

    /// Returns the file for a request path, or `null`. Blocks.
    ///
    /// @param acceptsHtml whether the client asks for a page, not for a script or an image
    /// @throws IOException if the route's directory is missing, or the file is unreadable
    @Nullable StaticFile find(StaticFilesFilter filter, String path, boolean acceptsHtml)
            throws IOException {
        ConfinedDirectory site =
                ConfinedDirectory.open(root.resolve(filter.namespace()))
                        .directory(filter.directory());
        if (site == null) {
            throw new NoSuchFileException(filter.directory());
        }
        List<String> names = namesOf(path);
        if (names == null) {
            return null;
        }
        String name = String.join("/", names);
        // A route for exactly `/secret.txt` does not match `/secret.txt/`.
        StaticFile file = path.endsWith("/") ? null : open(site, name, false);
        if (file == null) {
            file = open(site, names.isEmpty() ? INDEX : name + "/" + INDEX, true);
        }
        boolean isPage = acceptsHtml || names.isEmpty() || !names.getLast().contains(".");
        return file == null && isPage && !filter.fallback().isEmpty()
                ? open(site, filter.fallback(), false)
                : file;
    }

    /// Splits a path as predicates do. Returns `null` if the file system would read it differently,
    /// because `//admin/a` must not reach the files that a route for `/admin/**` guards.
    private static @Nullable List<String> namesOf(String path) {
        PathTokens tokens = PathTokens.of(path);
        List<String> names = new ArrayList<>();
        for (int i = 1; i < tokens.size(); i += 2) {
            if (!StaticFilesFilter.isServable(tokens.get(i))) {
                return null;
            }
            names.add(tokens.get(i));
        }
        return names;
    }

    private static @Nullable StaticFile open(ConfinedDirectory site, String name, boolean isIndex)
            throws IOException {
        FileVersion version = site.file(name);
        if (version == null) {
            return null;
        }
        long stamp = version.modified().toMillis();
        if (version.size() <= MAX_HASHED_BYTES) {
            CRC32C checksum = new CRC32C();
            checksum.update(version.read(0, (int) version.size()));
            stamp = checksum.getValue();
        }
        return new StaticFile(version, name, "\"%x-%x\"".formatted(version.size(), stamp), isIndex);
    }

    @Override
    public void close() {
        readers.close();
    }
}
