package io.mainstay.server.modules;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Action;
import io.mainstay.cli.CliErrorHandlers;
import io.mainstay.cli.CommandTree;
import io.mainstay.cli.ExitCode;
import io.mainstay.common.table.Table;
import io.mainstay.head.http.router.AdminRouteSource;
import io.mainstay.head.http.router.TableRoutes;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.SettingsCatalog;
import io.mainstay.server.node.ServerNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// A declared table is durable, and has its routes and verbs.
class TableResourceTest {

    private static final DomainFactory ROUTES =
            context -> {
                context.services()
                        .register(
                                AdminRouteSource.class,
                                TableRoutes.of(
                                        Bookmark.TABLE,
                                        "/api/v1/bookmarks",
                                        Action.MONITOR,
                                        Action.OPERATE));
                return new ExampleDomain(context);
            };

    private record Run(int exitCode, String output) {}

    @TempDir Path directory;
    private ServerNode node;

    @BeforeEach
    void start() throws Exception {
        Map<String, String> flags = new HashMap<>();
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> flags.put(port.id() + ".enabled", "false"));
        flags.putAll(
                Map.of(
                        "data.dir",
                        directory.toString(),
                        "journal.segment-bytes",
                        "16MiB",
                        "peer.port",
                        "0",
                        "http.enabled",
                        "true",
                        "http.port",
                        "0"));
        node =
                ServerNode.start(
                        ConfigLoader.load(
                                SettingsCatalog.of(ServerModules.MAINSTAY.with(ROUTES)),
                                null,
                                flags,
                                Map.of()));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Run run(String line) {
        String[] arguments =
                ("bookmark " + line + " --timeout 60 --server " + node.addresses().get("http"))
                        .split(" ");
        CommandTree tree =
                new CommandTree(
                                new CommandLine(CommandSpec.create().name("mainstay")),
                                List.of(arguments))
                        .add("bookmark", BookmarkCli::new);
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode =
                CliErrorHandlers.install(tree.root())
                        .setOut(writer)
                        .setErr(writer)
                        .execute(arguments);
        return new Run(exitCode, output.toString());
    }

    private String run(int exitCode, String line) {
        Run run = run(line);
        assertThat(run.exitCode).as("%s: %s", line, run.output).isEqualTo(exitCode);
        return run.output;
    }

    private List<Integer> runConcurrently(String... lines) {
        return Stream.of(lines)
                .map(
                        line ->
                                CompletableFuture.supplyAsync(
                                        () -> run(line).exitCode, Thread::startVirtualThread))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private HttpResponse<String> put(String name, String body, String... headers) throws Exception {
        return putAt("/bookmarks/" + name, body, headers);
    }

    private HttpResponse<String> putAt(String path, String body, String... headers)
            throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(
                                URI.create(node.addresses().get("http")).resolve("/api/v1" + path))
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void rowsSurviveARestart() throws Exception {
        run(ExitCode.OK, "create wiki --url https://a --tag x --tag @y --pinned true");
        run(ExitCode.OK, "create gone --url https://b");
        assertThat(run(ExitCode.CONFLICT, "create wiki --url https://c"))
                .contains("mainstay bookmark update");
        run(ExitCode.OK, "update wiki --rank 0 --pinned false");
        run(ExitCode.OK, "delete gone");
        stop();
        start();
        assertThat(run(ExitCode.OK, "show wiki -o json"))
                .isEqualToIgnoringWhitespace(
"""
{"name": "wiki", "url": "https://a", "rank": 0, "pinned": false, "tags": ["x", "@y"]}
""");
        assertThat(run(ExitCode.OK, "ls").lines())
                .containsExactly("BOOKMARK  URL", "wiki      https://a");
        for (String line : List.of("show gone", "update gone --rank 1", "delete gone")) {
            assertThat(run(ExitCode.NOT_FOUND, line)).contains("bookmark 'gone' not found");
        }
        run(ExitCode.OK, "update wiki --unset rank --unset tag");
        assertThat(run(ExitCode.OK, "show wiki -o json")).doesNotContain("rank", "@y");
        run(ExitCode.USAGE, "update wiki --unset url");
        run(ExitCode.USAGE, "update wiki");
        run(ExitCode.USAGE, "create other");
    }

    @Test
    void concurrentWritesLoseNothing() {
        String[] creates =
                Collections.nCopies(6, "create wiki --url https://a").toArray(String[]::new);
        assertThat(runConcurrently(creates))
                .containsOnlyOnce(ExitCode.OK)
                .containsOnly(ExitCode.OK, ExitCode.CONFLICT);
        assertThat(
                        runConcurrently(
                                "update wiki --url https://b",
                                "update wiki --rank 7",
                                "update wiki --pinned true",
                                "update wiki --tag x"))
                .containsOnly(ExitCode.OK);
        assertThat(run(ExitCode.OK, "show wiki -o json"))
                .isEqualToIgnoringWhitespace(
"""
{"name": "wiki", "url": "https://b", "rank": 7, "pinned": true, "tags": ["x"]}
""");
    }

    @Test
    void invalidRequestsChangeNothing() throws Exception {
        String valid = "{\"url\": \"https://a\"}";
        assertThat(put("wiki", valid).statusCode()).isEqualTo(200);
        assertThat(put("wiki", valid, "If-None-Match", "*").statusCode()).isEqualTo(412);
        assertThat(put("wiki", valid, "If-Match", "\"0000000000000000\"").statusCode())
                .isEqualTo(412);
        for (String body :
                List.of(
                        "{}",
                        "{'url': 'ftp://b'}",
                        "{'url': 'https://b', 'rank': 1.5}",
                        "{'url': 'https://b', 'colour': 1}",
                        "{'url': 'https://b', 'name': 'other'}")) {
            assertThat(put("wiki", body.replace('\'', '"')).statusCode()).as(body).isEqualTo(400);
        }
        for (String name : List.of("n".repeat(Table.MAX_NAME_CHARS + 1), "a%2Fb", "a%0Ab", "...")) {
            assertThat(put(name, valid).statusCode()).as(name).isEqualTo(400);
        }
        assertThat(
                        put("wiki", valid.replace("//a", "//" + "a".repeat(Table.MAX_ROW_BYTES)))
                                .statusCode())
                .isEqualTo(413);
        assertThat(run(ExitCode.OK, "list").lines())
                .containsExactly("BOOKMARK  URL", "wiki      https://a");
    }

    @Test
    void anOperatorThatIsBoundToANamespaceCannotWrite() throws Exception {
        String user = "{\"password\": \"long enough\", \"role\": \"%s\", \"namespaces\": [%s]}";
        assertThat(putAt("/users/root", user.formatted("ADMIN", "")).statusCode()).isLessThan(300);
        putAt("/users/free", user.formatted("OPERATOR", ""), login("root"));
        putAt("/users/bound", user.formatted("OPERATOR", "\"default\""), login("root"));
        String valid = "{\"url\": \"https://a\"}";
        assertThat(put("wiki", valid, login("free")).statusCode()).isEqualTo(200);
        assertThat(put("wiki", valid, login("bound")).statusCode()).isEqualTo(403);
    }

    private static String[] login(String user) {
        byte[] credentials = (user + ":long enough").getBytes(StandardCharsets.UTF_8);
        return new String[] {
            "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials)
        };
    }
}
