package io.mainstay.head.http;

import io.mainstay.head.web.Gzip;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/// Serves the console's static files from memory. Only files listed in the manifest exist, so path
/// traversal is impossible. The files contain no node data and need no authentication; the console
/// signs in to fetch what it shows. Immutable and thread-safe.
public final class ConsoleFiles {

    private static final String MANIFEST = "files.sha256";

    /// File names under this path contain a hash of their content.
    private static final String HASHED_ASSETS_PREFIX = "/assets/";

    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none';"
                    + " require-trusted-types-for 'script'; trusted-types 'none'";

    private static final Map<String, String> TYPES =
            Map.of(
                    "html",
                    "text/html; charset=utf-8",
                    "js",
                    "text/javascript; charset=utf-8",
                    "css",
                    "text/css; charset=utf-8",
                    "json",
                    "application/json",
                    "svg",
                    "image/svg+xml",
                    "md",
                    "text/plain; charset=utf-8");

    private final Map<String, ServedFile> files;

    private record ServedFile(
            String contentType, String etag, String cacheControl, Buffer plain, Buffer gzipped) {}

    private ConsoleFiles(Map<String, ServedFile> files) {
        this.files = Map.copyOf(files);
    }

    /// Returns an instance that serves no console.
    public static ConsoleFiles none() {
        return new ConsoleFiles(Map.of());
    }

    /// Loads the console from the class path.
    ///
    /// @param root a directory with the manifest `files.sha256`, in the format of `sha256sum`
    /// @throws UncheckedIOException if the manifest or a listed file is missing
    public static ConsoleFiles load(String root) {
        Map<String, ServedFile> files = new HashMap<>();
        String manifest = new String(read(root + "/" + MANIFEST), StandardCharsets.UTF_8);
        manifest.lines()
                .forEach(
                        line -> {
                            String[] parts = line.split(" {2}", 2);
                            String path = "/" + parts[1];
                            files.put(path, file(path, parts[0], read(root + path)));
                        });
        ServedFile index = files.remove("/index.html");
        if (index != null) {
            files.put("/", index);
        }
        return new ConsoleFiles(files);
    }

    private static ServedFile file(String path, String hash, byte[] bytes) {
        String extension = path.substring(path.lastIndexOf('.') + 1);
        return new ServedFile(
                TYPES.getOrDefault(extension, "application/octet-stream"),
                "\"" + hash + "\"",
                path.startsWith(HASHED_ASSETS_PREFIX)
                        ? "public, max-age=31536000, immutable"
                        : "no-cache",
                Buffer.buffer(bytes),
                Buffer.buffer(Gzip.compress(bytes)));
    }

    private static byte[] read(String resource) {
        try (InputStream in = ConsoleFiles.class.getClassLoader().getResourceAsStream(resource)) {
            if (in == null) {
                throw new FileNotFoundException(
                        "Console file " + resource + " is not on the class path");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Serves a request for a console file.
    ///
    /// @return false if the request is for something else; no response is then sent
    boolean serve(HttpServerRequest request) {
        ServedFile file = files.get(request.path());
        boolean head = request.method() == HttpMethod.HEAD;
        if (file == null || !(head || request.method() == HttpMethod.GET)) {
            return false;
        }
        HttpServerResponse response =
                request.response()
                        .putHeader("ETag", file.etag())
                        .putHeader("Cache-Control", file.cacheControl())
                        .putHeader("Vary", "Accept-Encoding")
                        .putHeader("Content-Security-Policy", CONTENT_SECURITY_POLICY)
                        .putHeader("X-Content-Type-Options", "nosniff")
                        .putHeader("X-Frame-Options", "DENY")
                        .putHeader("Referrer-Policy", "no-referrer");
        if (file.etag().equals(request.getHeader("If-None-Match"))) {
            response.setStatusCode(304).end();
            return true;
        }
        String accepted = request.getHeader("Accept-Encoding");
        boolean gzip = accepted != null && accepted.contains("gzip");
        Buffer body = gzip ? file.gzipped() : file.plain();
        response.putHeader("Content-Type", file.contentType());
        if (gzip) {
            response.putHeader("Content-Encoding", "gzip");
        }
        if (head) {
            response.putHeader("Content-Length", Integer.toString(body.length())).end();
        } else {
            response.end(body);
        }
        return true;
    }
}
