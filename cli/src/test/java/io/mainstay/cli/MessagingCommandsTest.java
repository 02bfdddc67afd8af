package io.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.cli.main.AdminCliMain;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/// Checks the admin API requests and the output of the messaging commands.
class MessagingCommandsTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<String> requests = new ArrayList<>();
    private HttpServer server;
    private String defaultResponse = "{}";

    /// One per request; used before `defaultResponse`.
    private final Queue<String> responses = new ArrayDeque<>();

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    byte[] body = exchange.getRequestBody().readAllBytes();
                    requests.add(
                            (exchange.getRequestMethod()
                                            + " "
                                            + exchange.getRequestURI()
                                            + " "
                                            + new String(body, StandardCharsets.UTF_8))
                                    .strip());
                    String next = responses.poll();
                    byte[] bytes =
                            (next == null ? defaultResponse : next)
                                    .getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, bytes.length);
                    exchange.getResponseBody().write(bytes);
                    exchange.close();
                });
        server.start();
    }

    @AfterEach
    void close() {
        server.stop(0);
    }

    private int run(String line) {
        CommandLine program =
                AdminCliMain.commandLine(line.split(" "))
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true));
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.add("--server");
        words.add("http://127.0.0.1:" + server.getAddress().getPort());
        return program.execute(words.toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "queue list|GET queues?vhost=%2F",
                "queue list --find a/b --sort ready|GET queues?vhost=%2F&name=a%2Fb&sort=ready&reverse=true",
                "exchange show a/b|GET exchanges/a%2Fb?vhost=%2F",
                "connection list --find pay|GET connections?name=pay",
                "connection show n.1|GET connections/n.1",
                "connection close n.1 --yes|DELETE connections/n.1?reason=closed%20by%20an%20operator",
                "connection close n.1 --channel 2 --reason stuck --yes|DELETE connections/n.1/channels/2?reason=stuck",
                "queue create q --type quorum --argument x-max-length=5 --argument x=\"5\"|PUT queues/q?vhost=%2F {\"durable\":true,\"autoDelete\":false,\"arguments\":{\"x-max-length\":5,\"x\":\"5\",\"x-queue-type\":\"quorum\"}}",
                "queue delete q --if-empty --yes|DELETE queues/q?vhost=%2F&ifEmpty=true&ifUnused=false",
                "queue purge q --yes|POST queues/q/purge?vhost=%2F",
                "exchange create e --type topic|PUT exchanges/e?vhost=%2F {\"type\":\"topic\",\"durable\":true,\"autoDelete\":false,\"internal\":false,\"arguments\":{}}",
                "exchange delete e --yes|DELETE exchanges/e?vhost=%2F&ifUnused=false",
                "binding create e q --key a.#|POST bindings?vhost=%2F {\"source\":\"e\",\"destination\":\"q\",\"toExchange\":false,\"routingKey\":\"a.#\",\"arguments\":{}}",
                "binding delete e q|POST bindings/remove?vhost=%2F {\"source\":\"e\",\"destination\":\"q\",\"toExchange\":false,\"routingKey\":\"\",\"arguments\":{}}",
                "vhost delete v --yes|DELETE vhosts/v",
                "policy create p ^q --definition max-length=5|PUT policies/p?vhost=%2F {\"pattern\":\"^q\",\"definition\":{\"max-length\":5},\"applyTo\":\"all\",\"priority\":0,\"operator\":false}",
                "policy delete p --operator --yes|DELETE policies/p?vhost=%2F&operator=true",
                "permission create ann --read .*|PUT permissions/ann?vhost=%2F {\"configure\":\"\",\"write\":\"\",\"read\":\".*\"}",
                "permission delete ann --yes|DELETE permissions/ann?vhost=%2F",
                "vhost limit list|GET vhost-limits",
                "vhost limit set v max-queues 7|PUT vhost-limits/v/max-queues {\"most\":7}",
                "vhost limit clear / max-queues|DELETE vhost-limits/%2F/max-queues",
                "user limit list|GET user-limits",
                "user limit set ann max-channels 7|PUT user-limits/ann/max-channels {\"most\":7}",
                "user limit clear ann max-channels|DELETE user-limits/ann/max-channels",
                "peek q -n 5|GET queues/q/messages?vhost=%2F&count=5",
                "consume q|DELETE queues/q/messages?vhost=%2F&count=1",
                "publish k hi --header n=1 --ttl 5|POST publish?vhost=%2F {\"exchange\":\"\",\"routingKey\":\"k\",\"payload\":\"hi\",\"persistent\":true,\"headers\":{\"n\":1},\"ttlMs\":5}",
            })
    void eachCommandSendsOneRequest(String line, String expected) {
        assertThat(run(line)).isZero();
        String call = expected.replaceFirst(" ", " /api/v1/messaging/");
        assertThat(requests).containsExactly(call);
    }

    @Test
    void queueIsShownWithConsumersAndTheirStreamOffsets() {
        responses.add("{\"name\":\"a/b\",\"endOffset\":12}");
        responses.add(
                """
                {"items":[{"tag":"t1","connectionName":"c","channel":1,"prefetch":9,"nextOffset":7,"lag":5},
                 {"tag":"t2","connectionName":"c","channel":2,"prefetch":0}]}""");
        assertThat(run("queue show a/b --vhost v")).isZero();
        assertThat(requests)
                .containsExactly(
                        "GET /api/v1/messaging/queues/a%2Fb?vhost=v",
                        "GET /api/v1/messaging/consumers?vhost=v&queue=a%2Fb");
        assertThat(out.toString().lines().map(line -> line.replaceAll(" {2,}", " | ")))
                .containsExactly(
                        "FIELD | VALUE",
                        "name | a/b",
                        "endOffset | 12",
                        "consumer t1 | c, channel 1, prefetch 9, next offset 7, lag 5",
                        "consumer t2 | c, channel 2, prefetch 0");
    }

    @Test
    void listsArePrintedAsTables() {
        defaultResponse =
                "{\"items\":[{\"name\":\"orders\",\"type\":\"quorum\",\"state\":\"down\",\"ready\":3}]}";
        assertThat(run("queue list")).isZero();
        assertThat(out.toString())
                .contains("READY")
                .containsPattern("orders\\s+quorum\\s+down\\s+3");
    }

    @Test
    void unroutableMessageSetsTheExitCode() {
        defaultResponse = "{\"queues\":0}";
        assertThat(run("publish k hi")).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(out.toString()).contains("message unroutable").contains("'k'");
    }

    @Test
    void messagesArePublishedFromFilesAndLines(@TempDir Path directory) throws IOException {
        defaultResponse = "{\"published\":2,\"unrouted\":0,\"refused\":0,\"unknown\":0}";
        Path text = Files.writeString(directory.resolve("a.txt"), "one\ntwo");
        Path bytes = Files.write(directory.resolve("b.bin"), new byte[] {(byte) 0xff, 0});
        String common = "\"persistent\":true}";
        String head = "{\"exchange\":\"\",\"routingKey\":\"q\",";
        assertThat(run("publish q --file " + text + " --file " + bytes)).isZero();
        assertThat(requests.removeFirst())
                .startsWith("POST /api/v1/messaging/publish/batch?vhost=%2F ")
                .contains(head + "\"payload\":\"one\\ntwo\"," + common)
                .contains("\"payload\":\"/wA=\"")
                .contains("\"encoding\":\"base64\"");
        assertThat(out.toString()).contains("published 2 messages");
        assertThat(run("publish q --lines --file " + text)).isZero();
        assertThat(requests.removeFirst())
                .contains(
                        head
                                + "\"payload\":\"one\","
                                + common
                                + ","
                                + head
                                + "\"payload\":\"two\",");

        // The output of `peek` is published again with its headers and properties.
        Path seen =
                Files.writeString(
                        directory.resolve("seen.json"),
                        """
                        {"items":[{"position":1,"exchange":"e","routingKey":"old","payload":"p","encoding":"text","headers":{"n":1},"truncated":false}]}
                        """);
        assertThat(run("publish q --messages --header m=2 --file " + seen)).isZero();
        assertThat(requests.removeFirst())
                .contains(
                        head
                                + "\"payload\":\"p\",\"encoding\":\"text\",\"headers\":{\"n\":1,\"m\":2}")
                .doesNotContain("position", "old");

        defaultResponse = "{\"published\":0,\"unrouted\":1,\"refused\":1,\"unknown\":0}";
        assertThat(run("publish q --lines --file " + text)).isEqualTo(ExitCode.FAILED);
        assertThat(out.toString()).contains("1 message rejected by a full queue");
        assertThat(run("publish q body --lines")).isEqualTo(ExitCode.USAGE);
        assertThat(run("publish q --file " + directory.resolve("none"))).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void limitTruncatesAList() {
        defaultResponse = "{\"items\":[{\"name\":\"a\"},{\"name\":\"b\"},{\"name\":\"c\"}]}";
        assertThat(run("queue list --limit 2")).isZero();
        assertThat(out.toString()).contains("a  ", "b  ").doesNotContain("c  ");
        out.getBuffer().setLength(0);
        assertThat(run("queue list --limit 1 -o json")).isZero();
        assertThat(out.toString().strip()).isEqualTo("{\"items\":[{\"name\":\"a\"}]}");
        assertThat(run("queue list --limit 0")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void pipedOutputDoesNotAbbreviateNames() {
        String name = "q".repeat(254);
        defaultResponse = "{\"items\":[{\"name\":\"" + name + "a\"},{\"name\":\"" + name + "b\"}]}";
        assertThat(run("queue list")).isZero();
        assertThat(out.toString()).contains(name + "a ", name + "b ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "mainstay queue show HERE o|/api/v1/messaging/queues?vhost=%2F&page=1&pageSize=500&name=o|orders,or\\$\\(rm\\)",
                "mainstay queue delete HERE --vhost v --if-empty |/api/v1/messaging/queues?vhost=v&page=1&pageSize=500&name=|orders,or\\$\\(rm\\),a\\ b",
                "mainstay queue move HERE orders a|/api/v1/messaging/queues?vhost=%2F&page=1&pageSize=500&name=a|a\\ b",
                "mainstay tail HERE --queue |/api/v1/messaging/queues?vhost=%2F&page=1&pageSize=500&name=|orders,or\\$\\(rm\\),a\\ b",
                "mainstay queue show HERE orders |``|``",
                "mainstay queue |``|``",
            })
    void namesAreCompletedAndQuoted(String line, String path, String names) {
        defaultResponse =
                "{\"items\":[{\"name\":\"orders\"},{\"name\":\"or$(rm)\"},{\"name\":\"a b\"},{\"name\":\"or\\n\"}]}";
        String here = "--server http://127.0.0.1:" + server.getAddress().getPort();
        CommandLine program = AdminCliMain.commandLine();
        assertThat(
                        String.join(
                                ",",
                                CompleteNamesCommand.complete(program, line.replace("HERE", here))))
                .isEqualTo(names);
        assertThat(requests).isEqualTo(path.isEmpty() ? List.of() : List.of("GET " + path));
    }

    @ParameterizedTest
    @CsvSource({"show", "close"})
    void connectionIdsAreCompleted(String verb) {
        defaultResponse = "{\"items\":[{\"id\":\"node-1.ab\"},{\"id\":\"node-2.cd\"}]}";
        String line =
                "mainstay connection %s --server http://127.0.0.1:%d node-1"
                        .formatted(verb, server.getAddress().getPort());
        assertThat(CompleteNamesCommand.complete(AdminCliMain.commandLine(), line))
                .containsExactly("node-1.ab");
        assertThat(requests).singleElement().asString().doesNotContain("name=");
    }

    @Test
    void moveContinuesUntilTheInitiallyReadyMessagesAreMoved() {
        responses.add("{\"moved\":10000,\"ready\":10005,\"stopped\":\"\"}");
        responses.add("{\"moved\":5,\"ready\":900,\"stopped\":\"\"}");
        assertThat(run("queue move dead orders")).isZero();
        assertThat(requests)
                .containsExactly(
                        "POST /api/v1/messaging/queues/dead/move?vhost=%2F {\"target\":\"orders\",\"limit\":10000}",
                        "POST /api/v1/messaging/queues/dead/move?vhost=%2F {\"target\":\"orders\",\"limit\":5}");
        assertThat(out.toString()).contains("moved 10005 messages from dead to orders");
    }

    @Test
    void moveStoppedByTheTargetIsReported() {
        defaultResponse = "{\"moved\":2,\"ready\":3,\"stopped\":\"the target is full\"}";
        assertThat(run("queue move dead orders --limit 3")).isEqualTo(ExitCode.CONFLICT);
        assertThat(out.toString()).contains("moved 2 messages").contains("the target is full");
        assertThat(run("queue move dead orders --limit 0")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void resourceWithoutItsOwnEndpointIsFoundInTheList() {
        defaultResponse = "{\"items\":[{\"name\":\"a\"},{\"name\":\"b\"}]}";
        assertThat(run("jms xa show a")).isZero();
        assertThat(run("jms xa show c")).isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void tailBindsATemporaryQueueToTheExchange() {
        responses.add(
                "{\"type\":\"x-delayed-message\",\"arguments\":{\"x-delayed-type\":\"topic\"}}");
        responses.add("{}");
        responses.add("{}");
        responses.add("{\"items\":[]}");
        responses.add(
                "{\"items\":[{\"exchange\":\"events\",\"routingKey\":\"a.b\",\"payload\":\"one\\u001b[2J\"}]}");
        assertThat(run("tail events --count 1")).isZero();
        assertThat(out.toString())
                .containsPattern(
                        "^\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d events a.b one\\?\\[2J");
        assertThat(requests.get(1))
                .matches(
                        "PUT /api/v1/messaging/queues/mainstay.tail.[0-9a-f]{16}.vhost=%2F .*\"x-expires\":60000.*");
        assertThat(requests.get(2)).contains("\"source\":\"events\",\"routingKey\":\"#\"");
        assertThat(requests.get(3)).startsWith("DELETE").contains("/messages?vhost=%2F&count=1");
        assertThat(requests.getLast())
                .matches("DELETE /api/v1/messaging/queues/mainstay.tail[^/]*");
    }

    @Test
    void tailWarnsWhenItSkipsMessages() {
        responses.addAll(List.of("{\"type\":\"fanout\"}", "{}", "{}"));
        responses.add("{\"items\":[" + "{},".repeat(99) + "{}]}");
        responses.add("{\"ready\":9900}");
        assertThat(run("tail events --count 100")).isZero();
        assertThat(out.toString()).hasLineCount(100);
        assertThat(err.toString()).contains("skips");
    }

    @Test
    void tailNeverTakesMessagesFromOtherQueues() {
        defaultResponse = "{\"type\":\"x-consistent-hash\"}";
        assertThat(run("tail parts")).isEqualTo(ExitCode.CONFLICT);
        assertThat(requests).containsExactly("GET /api/v1/messaging/exchanges/parts?vhost=%2F");
        defaultResponse = "{\"items\":[]}";
        assertThat(run("tail --queue alone")).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(run("tail")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void deleteRequiresConfirmation() {
        assertThat(run("queue delete q")).isEqualTo(ExitCode.USAGE);
        assertThat(requests).isEmpty();
    }

    @Test
    void definitionsAreReadFromAFileAndPrinted(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("d.json"), "{\"queues\": []}");
        defaultResponse = "{\"items\":3,\"leftOut\":[\"a limit\"],\"refused\":[\"queue q\"]}";
        assertThat(run("definitions import " + file)).isEqualTo(ExitCode.CONFLICT);
        assertThat(requests).containsExactly("POST /api/v1/messaging/definitions {\"queues\":[]}");
        assertThat(out.toString()).containsPattern("imported\\s+2").contains("a limit", "queue q");
        defaultResponse =
                "{\"items\":1,\"leftOut\":[],\"refused\":[],\"closed\":[\"messaging\",\"kafka\"]}";
        assertThat(run("definitions import " + file)).isZero();
        assertThat(err.toString()).contains("authentication is required on messaging, kafka:");
        defaultResponse = "{\"users\":[]}";
        assertThat(run("definitions export")).isZero();
        assertThat(out.toString()).endsWith("{\"users\":[]}" + System.lineSeparator());
        assertThat(run("definitions import " + directory.resolve("none")))
                .isEqualTo(ExitCode.USAGE);
    }

    /// Covers the encodings that Windows and its shells write, from a file and from a pipe.
    @Test
    void definitionsAreReadInEveryJsonEncoding(@TempDir Path directory) throws IOException {
        defaultResponse = "{\"items\":1,\"leftOut\":[],\"refused\":[]}";
        String text = "{\"vhosts\": [{\"name\": \"büro\"}]}";
        String sent = "POST /api/v1/messaging/definitions {\"vhosts\":[{\"name\":\"büro\"}]}";
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32BE")) {
            for (String mark : List.of("", "\uFEFF")) {
                requests.clear();
                byte[] bytes = (mark + text).getBytes(Charset.forName(charset));
                Path file = Files.write(directory.resolve("d.json"), bytes);
                assertThat(run("definitions import " + file)).as(charset).isZero();
                assertThat(requests).containsExactly(sent);
                assertThat(JsonFileReader.read(Path.of("-"), new ByteArrayInputStream(bytes), ""))
                        .hasToString("{vhosts=[{name=büro}]}");
            }
        }
        for (String wrong : List.of("", "[]", "{\"vhosts\": [", "name,vhost")) {
            Path file = Files.writeString(directory.resolve("d.json"), wrong);
            assertThat(run("definitions import " + file)).as(wrong).isEqualTo(ExitCode.USAGE);
        }
    }

    @Test
    void connectionListWarnsAboutMissingNodes() {
        defaultResponse = "{\"items\":[],\"warnings\":[\"n2 did not respond\"]}";

        assertThat(run("connection list")).isZero();

        assertThat(err.toString()).contains("n2 did not respond");
        assertThat(out.toString()).doesNotContain("n2");
    }
}
