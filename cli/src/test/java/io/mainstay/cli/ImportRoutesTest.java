package io.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.cli.main.AdminCliMain;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// `mainstay route import` sends the active profiles, and fails if it would miss a profile-specific
/// file.
class ImportRoutesTest {

    @TempDir Path directory;

    @Test
    void importFailsIfAnActiveProfileHasItsOwnFile() throws IOException {
        Path file = Files.writeString(directory.resolve("application.yml"), "a: b");
        Files.writeString(directory.resolve("application-live.properties"), "a=c");
        List<String> queries = new CopyOnWriteArrayList<>();
        HttpServer node =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext(
                "/",
                exchange -> {
                    exchange.getRequestBody().readAllBytes();
                    queries.add(exchange.getRequestURI().getQuery());
                    byte[] body =
                            "{\"routes\":1,\"profiles\":[\"live\"]}"
                                    .getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        node.start();
        try {
            StringWriter err = new StringWriter();
            int exit =
                    AdminCliMain.commandLine("route")
                            .setErr(new PrintWriter(err, true))
                            .execute(
                                    "route",
                                    "import",
                                    file.toString(),
                                    "--profile=live",
                                    "--server=http://127.0.0.1:" + node.getAddress().getPort());
            assertThat(exit).isNotZero();
            assertThat(err.toString()).contains("application-live.properties");
            assertThat(queries)
                    .singleElement()
                    .asString()
                    .contains("set=spring.profiles.active=live", "dryRun=true");
        } finally {
            node.stop(0);
        }
    }
}
