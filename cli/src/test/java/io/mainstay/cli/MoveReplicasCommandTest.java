package io.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.cli.main.AdminCliMain;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/// `mainstay cluster move-replicas` fetches a plan, starts the move and waits for it to complete,
/// even while the contacted node restarts.
class MoveReplicasCommandTest {

    private static final String PLAN =
            """
            {"objection":"","moves":[{"from":1,"fromName":"one (node 1)","to":4,"toName":"four (node 4)","why":"its disk is full","steps":["first","then"]}],
             "nodes":[{"node":1,"name":"one","copies":true,"freeBytes":1048576,"journalBytes":-1,"busyPercent":5}]}\
            """;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<String> requests = new ArrayList<>();

    /// One per request. An empty string closes the connection without a response.
    private final Queue<String> responses = new ArrayDeque<>();

    private HttpServer server;

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readAllBytes();
        requests.add(
                "%s %s %s"
                        .formatted(
                                exchange.getRequestMethod(),
                                exchange.getRequestURI(),
                                new String(body, StandardCharsets.UTF_8))
                        .strip());
        byte[] bytes = responses.remove().getBytes(StandardCharsets.UTF_8);
        if (bytes.length > 0) {
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
        exchange.close();
    }

    @AfterEach
    void close() {
        server.stop(0);
    }

    private int run(String... line) {
        List<String> words = new ArrayList<>(List.of(line));
        words.addAll(List.of("--server", "http://127.0.0.1:" + server.getAddress().getPort()));
        words.addFirst("cluster");
        return AdminCliMain.commandLine("cluster")
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(words.toArray(String[]::new));
    }

    private static String cluster(
            boolean sourceHasReplicas, boolean targetHasReplicas, int movedGroups) {
        return """
        {"moving":"Four has %d of 8.","movingFrom":1,"nodes":[{"node":1,"copies":%s},{"node":4,"copies":%s}]}\
        """
                .formatted(movedGroups, sourceHasReplicas, targetHasReplicas);
    }

    @Test
    void waitsUntilTheReplicasHaveMoved() {
        responses.addAll(
                List.of(
                        PLAN,
                        PLAN,
                        cluster(true, false, 0),
                        cluster(true, true, 3),
                        "",
                        cluster(false, true, 0)));
        assertThat(run("move-replicas", "one", "--to", "four", "--yes"))
                .as(err.toString())
                .isZero();
        assertThat(requests)
                .startsWith(
                        "GET /api/v1/cluster/copies?from=one&to=four",
                        "POST /api/v1/cluster/copies {\"from\":\"1\",\"to\":\"4\"}");
        assertThat(responses).isEmpty();
        assertThat(out.toString())
                .contains(
                        "Move the replicas from one (node 1) to four (node 4): its disk is full.",
                        "Four has 0 of 8.",
                        "Four has 3 of 8.",
                        "replica move complete");
    }

    @Test
    void failsWhenTheMoveIsCancelled() {
        responses.addAll(List.of(PLAN, PLAN, cluster(true, true, 3)));
        for (int poll = 0; poll < 10; poll++) {
            responses.add(
                    """
                    {"moving":"","movingFrom":0,"nodes":[{"node":1,"copies":true},{"node":4,"copies":false}]}\
                    """);
        }
        assertThat(run("move-replicas", "one", "--to", "four", "--yes"))
                .isEqualTo(ExitCode.CONFLICT);
        assertThat(err.toString()).contains("one (node 1) keeps its replicas");
    }

    @Test
    void undoCannotBeCombinedWithDryRun() {
        assertThat(run("move-replicas", "one", "--undo", "--dry-run")).isEqualTo(ExitCode.USAGE);
        assertThat(run("replace", "one", "--undo", "--dry-run")).isEqualTo(ExitCode.USAGE);
        assertThat(requests).isEmpty();
        responses.add("{}");
        assertThat(run("move-replicas", "one", "--undo")).isZero();
        assertThat(requests).containsExactly("PUT /api/v1/cluster/nodes/one/copies");
    }

    @Test
    void reportsPlannedAndRejectedMoves() {
        responses.add(PLAN);
        assertThat(run("move-replicas", "--dry-run")).isZero();
        assertThat(out.toString()).containsPattern("one +yes +1 MiB");
        responses.add("{\"objection\":\"Not now.\",\"moves\":[]}");
        assertThat(run("move-replicas")).isEqualTo(ExitCode.CONFLICT);
        assertThat(err.toString()).contains("Not now.");
        responses.add("{\"objection\":\"\",\"moves\":[],\"nodes\":[]}");
        assertThat(run("move-replicas")).isZero();
        assertThat(out.toString()).contains("Replica placement is balanced");
        assertThat(run("move-replicas", "--undo")).isEqualTo(ExitCode.USAGE);
    }
}
