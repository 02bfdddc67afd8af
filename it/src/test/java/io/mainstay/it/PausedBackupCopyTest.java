package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.Main;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;
import io.mainstay.transactions.client.TransactionClient;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests that a node restored from a backup can start without calling the services that the
/// original node calls.
@LongTest
@Tag("cluster-storage")
class PausedBackupCopyTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String QUICK_RETRIES = "transactions.retry-ms=50";

    @TempDir Path directory;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final AtomicInteger status = new AtomicInteger(503);

    @Test
    void restoreListsResumedWorkAndAPausedNodeCallsNoService() throws Exception {
        HttpServer service =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext(
                "/",
                exchange -> {
                    calls.add(exchange.getRequestURI().getPath());
                    exchange.sendResponseHeaders(status.get(), -1);
                    exchange.close();
                });
        service.start();
        try {
            String url = "http://127.0.0.1:" + service.getAddress().getPort();
            Path copy = directory.resolve("copy");
            assertThat(
                            run(
                                    "restore",
                                    backUpOpenSagaAndJob(url),
                                    "--data",
                                    copy.resolve("data").toString()))
                    .contains("1 open transactions and 1 jobs", "--drill");

            try (NodeProcess paused = NodeProcess.start(copy, "--pause-outgoing-calls")) {
                calls.clear();
                status.set(200);
                Instant due = putJobDueSoon(paused, url + "/due");
                TransactionClient.to("http://127.0.0.1:" + paused.dtmPort())
                        .saga("new")
                        .step(url + "/new", url + "/undo", "{}")
                        .submit();
                Instant overdue = due.plusSeconds(2);
                Conditions.await("the job's time", TIMEOUT, () -> Instant.now().isAfter(overdue));

                assertThat(calls).isEmpty();
                assertThat(TestHttp.get(paused.httpUrl() + "/api/v1/overview").body())
                        .contains("outgoing-calls-paused");
            }
            try (TestNode resumed = EmbeddedNode.start(copy)) {
                run(
                        "transaction",
                        "resolve",
                        "commit",
                        "open",
                        "--reason",
                        "test",
                        "--server",
                        resumed.httpUrl());
                Conditions.await(
                        "all calls",
                        TIMEOUT,
                        () -> calls.containsAll(List.of("/open", "/new", "/due")));
                assertThat(TestHttp.get(resumed.httpUrl() + "/api/v1/overview").body())
                        .doesNotContain("outgoing-calls-paused");
            }
        } finally {
            service.stop(0);
        }
    }

    private String backUpOpenSagaAndJob(String url) throws Exception {
        String file = directory.resolve("node.backup").toString();
        try (TestNode original =
                EmbeddedNode.start(
                        directory.resolve("original"),
                        QUICK_RETRIES,
                        "transactions.retry-max-ms=200")) {
            TransactionClient.to("http://127.0.0.1:" + original.dtmPort())
                    .saga("open")
                    .step(url + "/open", url + "/undo", "{}")
                    .submit();
            assertThat(putJob(original, "yearly", "0 0 1 1 *", url + "/yearly")).isTrue();
            Conditions.await("the first call", TIMEOUT, () -> calls.contains("/open"));
            run("backup", file, "--server", original.httpUrl());
        }
        return file;
    }

    /// Retries, because the node rejects a due time that passed while the request was in flight.
    private static Instant putJobDueSoon(TestNode node, String target) {
        return Conditions.awaitValue(
                "a job",
                TIMEOUT,
                () -> {
                    Instant due = Instant.now().plusSeconds(1);
                    return putJob(node, "due", due.toString(), target) ? due : null;
                });
    }

    private static boolean putJob(TestNode node, String name, String schedule, String target)
            throws Exception {
        String job = "{\"schedule\":\"%s\",\"target\":\"%s\"}".formatted(schedule, target);
        return TestHttp.call("PUT", node.httpUrl() + "/api/v1/jobs/" + name, job).status() == 200;
    }

    private static String run(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter to = new PrintWriter(output, true);
        int exitCode = Main.commandLine(ServerNode::start).setOut(to).setErr(to).execute(arguments);
        assertThat(exitCode).as(output.toString()).isZero();
        return output.toString();
    }
}
