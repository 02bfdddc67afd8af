package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.main.AdminCliMain;
import io.mainstay.server.node.ServerNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Checks against a real node that concurrent `create` and `update` commands lose no change.
class ConcurrentWritesTest {

    private static final String PASSWORD = "a-long-test-password";
    private static final int WRITERS = 6;
    private static final int ROUNDS = 5;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @SuppressWarnings("NullAway.Init")
    private static ServerNode node;

    private static String url = "";
    private static String token = "";

    private record Outcome(int exitCode, String output) {}

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = LoopbackNode.start(directory, Map.of());
        url = "http://127.0.0.1:" + URI.create(node.addresses().get("http")).getPort();
        Duration timeout = Duration.ofMinutes(1);
        new AdminClient(URI.create(url), null, null, timeout)
                .put("/users/root", Map.of("password", PASSWORD));
        byte[] credentials = ("root:" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        String basic = "Basic " + Base64.getEncoder().encodeToString(credentials);
        Object created =
                new AdminClient(URI.create(url), basic, null, timeout)
                        .put("/users/root/tokens/test", null);
        token = String.valueOf(CliJson.member(created, "token"));
        run("vhost create shop");
        run("user create app --role service --yes");
    }

    @AfterAll
    static void stop() throws Exception {
        HTTP.close();
        node.close();
    }

    private static Callable<Outcome> prepare(String command) {
        String[] arguments =
                (command + " --timeout=60 --server=" + url + " --token=" + token).split(" ");
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        CommandLine line = AdminCliMain.commandLine(arguments).setOut(writer).setErr(writer);
        return () -> new Outcome(line.execute(arguments), output.toString());
    }

    private static String run(String command) throws Exception {
        Outcome outcome = prepare(command).call();
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome.output()).isZero();
        return outcome.output();
    }

    private static <T> List<T> concurrently(List<Callable<T>> tasks) throws Exception {
        CyclicBarrier start = new CyclicBarrier(tasks.size());
        List<Future<T>> running = new ArrayList<>();
        List<T> results = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Callable<T> task : tasks) {
                running.add(
                        threads.submit(
                                () -> {
                                    start.await();
                                    return task.call();
                                }));
            }
            for (Future<T> result : running) {
                results.add(result.get());
            }
        }
        return results;
    }

    private static List<Outcome> runConcurrently(List<String> commands) throws Exception {
        return concurrently(commands.stream().map(ConcurrentWritesTest::prepare).toList());
    }

    private static void assertOneCreates(String command) throws Exception {
        List<Outcome> outcomes = runConcurrently(Collections.nCopies(WRITERS, command));

        assertThat(outcomes)
                .filteredOn(outcome -> outcome.exitCode() != ExitCode.OK)
                .hasSize(WRITERS - 1)
                .allMatch(
                        outcome ->
                                outcome.exitCode() == ExitCode.CONFLICT
                                        && outcome.output()
                                                .contains("already exists: use 'mainstay"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job create once 2999-01-01T00:00:00Z lb://reports/run",
                "registry create BILLING once --host h --port 80",
                "cache create products once lamp",
                "vhost limit create shop max-queues 5",
                "user limit create app max-channels 5",
                "user create once --role viewer --yes",
                "user token create app once",
                "user key create app once",
                "namespace create once"
            })
    void oneOfConcurrentCreatesSucceeds(String command) throws Exception {
        assertOneCreates(command);
    }

    @Test
    void oneOfConcurrentCreatesSucceedsOnAnExpiredCacheKeyWithAShorterTtl() throws Exception {
        run("cache set products expired lamp --seconds 1");
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (prepare("cache get products expired").call().exitCode() == ExitCode.OK) {
            assertThat(System.nanoTime() - deadline).isNegative();
            Thread.sleep(100);
        }

        assertOneCreates("cache create products expired lamp --seconds 3600");
    }

    /// In the options, `#` is the number of the round.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "policy | p | ^q --definition max-length=1 | --pattern first# | --priority 770# | first# 770#",
                "permission | app | --read r | --read first# | --write second# | first# second#",
                "vhost | v# | --description d | --description first# | --default-queue-type stream | first# stream",
                "job | j | 2999-01-01T00:00:00Z lb://a/b | --url lb://a/first# | --send [770#] | first# 770#",
                "registry | BILLING i | --host h --port 80 | --zone first# | --metadata k=second# | first# second#",
                "user | u# | --role service --yes | --role operator | --home first# --namespace first# | OPERATOR first#",
                "namespace | n# | --quota jobs=1 | --quota jobs=770# | --quota topics=880# | 770# 880#"
            })
    void concurrentUpdatesOfDifferentFieldsSurvive(
            String resource,
            String key,
            String initial,
            String first,
            String second,
            String expected)
            throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            String number = "" + round;
            String name = key.replace("#", number);
            if (round == 0 || !name.equals(key)) {
                run(resource + " create " + name + " " + initial);
            }
            String update = resource + " update " + name + " ";

            List<Outcome> outcomes =
                    runConcurrently(
                            List.of(
                                    update + first.replace("#", number),
                                    update + second.replace("#", number)));

            assertThat(outcomes).allMatch(outcome -> outcome.exitCode() == ExitCode.OK);
            assertThat(run(resource + " show " + name + " -o json"))
                    .contains(expected.replace("#", number).split(" "));
        }
    }

    /// In the body, `#` is a number that differs between the writes.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "messaging/vhosts/http | {\"description\":\"d#\"}",
                "messaging/policies/http | {\"pattern\":\"p#\",\"definition\":{\"max-length\":1}}",
                "messaging/permissions/app?vhost=shop | {\"read\":\"r#\"}",
                "messaging/vhost-limits/shop/max-connections | {\"most\":#}",
                "messaging/user-limits/app/max-connections | {\"most\":#}",
                "jobs/http | {\"schedule\":\"2999-01-01T00:00:00Z\",\"target\":\"lb://a/#\"}",
                "registry/instances/BILLING/http | {\"host\":\"h#\",\"port\":80}",
                "coordination/caches/products/http | {\"value\":\"v#\"}",
                "users/http | {\"role\":\"VIEWER\",\"namespaces\":[\"n#\"]}",
                "namespaces/http | {\"quotas\":{\"jobs\":#}}"
            })
    void oneOfConcurrentWritesWithTheSameConditionSucceeds(String path, String body)
            throws Exception {
        assertThat(put(path, body.replace("#", "1"), "If-Match", "*")).isEqualTo(412);
        assertThat(send(request(path)).statusCode()).isEqualTo(404);

        assertOneWrites(path, body.replace("#", "1#"), "If-None-Match", "*");
        String etag = send(request(path)).headers().firstValue("ETag").orElseThrow();
        assertOneWrites(path, body.replace("#", "2#"), "If-Match", etag);

        assertThat(put(path, body.replace("#", "3"), "If-Match", "*")).isEqualTo(200);
        assertThat(put(path, body.replace("#", "4"), "If-Match", "unquoted")).isEqualTo(400);
    }

    private static void assertOneWrites(String path, String body, String header, String value)
            throws Exception {
        List<Callable<Integer>> writes = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            String own = body.replace("#", "" + writer);
            writes.add(() -> put(path, own, header, value));
        }
        assertThat(concurrently(writes))
                .filteredOn(status -> status >= 300)
                .hasSize(WRITERS - 1)
                .containsOnly(412);
    }

    private static int put(String path, String body, String header, String value) throws Exception {
        return send(request(path)
                        .header(header, value)
                        .PUT(HttpRequest.BodyPublishers.ofString(body)))
                .statusCode();
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + "/api/v1/" + path))
                .header("Authorization", "Bearer " + token);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
