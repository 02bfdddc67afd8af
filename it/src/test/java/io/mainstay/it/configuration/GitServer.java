package io.mainstay.it.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/// Serves a repository on loopback with Git's own `upload-pack`, to the user `ann` with the password
/// `s3cret`.
public final class GitServer implements AutoCloseable {

    final Path directory;

    /// Where to redirect all requests; empty to serve them.
    volatile String redirect = "";

    private final String program = TestTools.require("git");
    private final HttpServer server;

    public GitServer(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        git("init -b master");
        // Searching large random files for deltas would take longer than the mirror waits.
        git("config pack.window 0");
        git("config core.compression 0");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    public String uri() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/config.git";
    }

    /// Returns the settings of a node that mirrors this repository.
    String[] settings(String... more) {
        return Stream.concat(
                        Stream.of(
                                "spring-config.enabled=true",
                                "spring-config.port=0",
                                "documents.git.uri=" + uri(),
                                "documents.git.username=ann",
                                "documents.git.password=s3cret"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    /// @param files alternating paths and contents
    public void commit(String... files) throws IOException {
        for (int i = 0; i < files.length; i += 2) {
            Path file = directory.resolve(files[i]);
            Files.createDirectories(file.getParent());
            Files.writeString(file, files[i + 1]);
        }
        git("add -A");
        git("commit -m change");
    }

    void git(String arguments) throws IOException {
        Process process = command(arguments).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }

    private ProcessBuilder command(String arguments) {
        ProcessBuilder command =
                new ProcessBuilder(
                        program, "-c", "user.name=ann", "-c", "user.email=ann@example.com");
        command.command().addAll(List.of(arguments.split(" ")));
        command.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        command.environment()
                .putAll(
                        Map.of(
                                "GIT_CONFIG_GLOBAL",
                                "/dev/null",
                                "GIT_CONFIG_NOSYSTEM",
                                "1",
                                "GIT_PROTOCOL",
                                "version=2"));
        return command.directory(directory.toFile());
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String login =
                    "Basic " + Base64.getEncoder().encodeToString("ann:s3cret".getBytes(UTF_8));
            if (!redirect.isEmpty()) {
                exchange.getResponseHeaders()
                        .add("Location", redirect + "/info/refs?service=git-upload-pack");
                exchange.sendResponseHeaders(302, -1);
            } else if (login.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                uploadPack(exchange);
            } else {
                exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"git\"");
                exchange.sendResponseHeaders(401, -1);
            }
        }
    }

    private void uploadPack(HttpExchange exchange) throws IOException {
        boolean isListing = exchange.getRequestMethod().equals("GET");
        Process process =
                command("upload-pack --stateless-rpc " + (isListing ? "--advertise-refs ." : "."))
                        .start();
        try (InputStream response = process.getInputStream()) {
            try (OutputStream request = process.getOutputStream()) {
                InputStream body = exchange.getRequestBody();
                (exchange.getRequestHeaders().containsKey("Content-Encoding")
                                ? new GZIPInputStream(body)
                                : body)
                        .transferTo(request);
            }
            exchange.getResponseHeaders()
                    .add(
                            "Content-Type",
                            "application/x-git-upload-pack-"
                                    + (isListing ? "advertisement" : "result"));
            exchange.sendResponseHeaders(200, 0);
            response.transferTo(exchange.getResponseBody());
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
