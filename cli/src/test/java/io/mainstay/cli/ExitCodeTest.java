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

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs commands against a real HTTP server and checks their requests, output and exit codes.
class ExitCodeTest {

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<String> requests = new ArrayList<>();
    private HttpServer server;
    private int status = 200;
    private String response = "{}";

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    String body =
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8);
                    requests.add(
                            (exchange.getRequestMethod()
                                            + " "
                                            + exchange.getRequestURI()
                                            + " "
                                            + body)
                                    .strip());
                    byte[] bytes = response.getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
                    exchange.getResponseBody().write(bytes);
                    exchange.close();
                });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private int run(String... arguments) {
        CommandLine line = AdminCliMain.commandLine(arguments);
        line.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        return line.execute(arguments);
    }

    private int runAgainstServer(String command) {
        return run((command + " --server " + address()).split(" "));
    }

    private String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @ParameterizedTest
    @CsvSource({
        "200, 0", "204, 0", "400, 2", "401, 4", "403, 4", "404, 5", "408, 7", "409, 6", "412, 6",
        "422, 2", "500, 1", "503, 1", "504, 7"
    })
    void httpStatusDeterminesTheExitCode(int httpStatus, int exitCode) {
        status = httpStatus;
        response = httpStatus == 204 ? "" : "{\"message\":\"because of the moon\"}";

        assertThat(runAgainstServer("registry services")).isEqualTo(exitCode);
        if (exitCode != 0) {
            assertThat(err.toString()).contains("because of the moon");
        }
    }

    @Test
    void connectionFailureExitsWithThree() throws IOException {
        int free;
        try (ServerSocket socket = new ServerSocket(0)) {
            free = socket.getLocalPort();
        }
        assertThat(run("status", "--server", "http://127.0.0.1:" + free))
                .isEqualTo(ExitCode.CANNOT_CONNECT);
        assertThat(err.toString()).contains("cannot connect").contains("mainstay start");
    }

    @Test
    void responseTimeoutExitsWithSeven() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "http://127.0.0.1:" + silent.getLocalPort();
            assertThat(run("status", "--server", address, "--timeout", "1"))
                    .isEqualTo(ExitCode.TIMEOUT);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "status --server nonsense://x",
        "status --timeout 0",
        "status --nonsense",
        "nonsense",
        "registry show onlyOne",
        "registry cancel A b",
        "registry protect off",
        "registry protect sideways",
        "registry register A a",
        "registry register A a --host h",
        "registry register A a --host h --port x",
        "registry register A a --host h --port 1 --lease 0",
        "user add",
        "user namespaces ann",
        "user namespaces ann team-a --all",
        "user add ann --role king",
        "user add ann --role viewer --prompt",
        "user remove ann",
        "user role ann king",
        "user token add ann",
        "user token remove ann ci",
        "status --ca no-such-file.pem"
    })
    void invalidCommandLineExitsWithTwoAndSendsNoRequest(String command) {
        assertThat(run(command.split(" "))).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).startsWith("mainstay: ");
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    status                               | GET /api/v1/overview
                    registry services                    | GET /api/v1/registry/services?
                    registry instances A/B -n prod       | GET /api/v1/registry/services/A%2FB?namespace=prod
                    registry show A a:1                  | GET /api/v1/registry/instances/A/a%3A1
                    registry cancel A a:1 --yes          | DELETE /api/v1/registry/instances/A/a%3A1
                    registry status A a:1 out_of_service | PUT /api/v1/registry/instances/A/a%3A1/status?&value=OUT_OF_SERVICE
                    registry status A a:1 clear          | DELETE /api/v1/registry/instances/A/a%3A1/status?
                    registry protect                     | GET /api/v1/registry/protection
                    registry protect off --yes           | PUT /api/v1/registry/protection?enabled=false
                    registry register A a:1 --host h --port 80 | PUT /api/v1/registry/instances/A/a%3A1? {"host":"h","port":80,"leaseDurationMs":86400000}
                    registry register A a --host h --ip i --secure-port 1 --zone z --weight 5 --metadata k=v --lease 9 | PUT /api/v1/registry/instances/A/a? {"host":"h","ip":"i","securePort":1,"zone":"z","weight":5,"metadata":{"k":"v"},"leaseDurationMs":9000}
                    user add ann                         | PUT /api/v1/users/ann {}
                    user add ann --role service          | PUT /api/v1/users/ann {"role":"SERVICE"}
                    user add a --namespace b -n c        | PUT /api/v1/users/a {"namespaces":["b","c"]}
                    registry namespaces                  | GET /api/v1/registry/namespaces
                    user list                            | GET /api/v1/users
                    user password ann                    | PUT /api/v1/users/ann/password {}
                    user remove ann --yes                | DELETE /api/v1/users/ann
                    user token add ann ci                | PUT /api/v1/users/ann/tokens/ci
                    user token add ann ci --replace      | PUT /api/v1/users/ann/tokens/ci
                    user token remove ann ci --yes       | DELETE /api/v1/users/ann/tokens/ci
                    """)
    void commandsSendTheExpectedRequests(String command, String request) {
        response = "{\"health\":{\"state\":\"HEALTHY\"}}";
        assertThat(runAgainstServer(command)).as(err.toString()).isZero();
        // `user add` first checks which clients would be rejected.
        requests.removeIf(call -> call.equals("GET /api/v1/access"));
        assertThat(requests).containsExactly(request);
    }

    @Test
    void roleChangeChecksThatTheUserExists() {
        assertThat(runAgainstServer("user role ann operator")).isZero();
        assertThat(requests)
                .containsExactly(
                        "GET /api/v1/users/ann", "PUT /api/v1/users/ann {\"role\":\"OPERATOR\"}");
    }

    @Test
    void namespaceChangeChecksThatTheUserExists() {
        assertThat(runAgainstServer("user namespaces ann team-a team-b")).isZero();
        assertThat(out).hasToString("ann is now restricted to team-a, team-b\n");
        assertThat(runAgainstServer("user namespaces ann --all")).isZero();
        assertThat(requests)
                .containsExactly(
                        "GET /api/v1/users/ann",
                        "PUT /api/v1/users/ann {\"namespaces\":[\"team-a\",\"team-b\"]}",
                        "GET /api/v1/users/ann",
                        "PUT /api/v1/users/ann {\"namespaces\":[]}");
    }

    @Test
    void generatedSecretIsPrintedOnce() {
        response =
                "{\"name\":\"root\",\"role\":\"ADMIN\",\"first\":true,\"closed\":[\"http\"],\"password\":\"s3cret\",\"revision\":7}";
        assertThat(runAgainstServer("user add root")).isZero();
        assertThat(out.toString())
                .startsWith("added root as ADMIN\nPassword, shown this once: s3cret\n")
                .contains("Authentication is now required");
        out.getBuffer().setLength(0);
        response = "{\"user\":\"root\",\"label\":\"ci\",\"token\":\"t0ken\",\"revision\":8}";
        assertThat(runAgainstServer("user token add root ci")).isZero();
        assertThat(out)
                .hasToString("created token ci for user root\nToken, shown this once: t0ken\n");
        out.getBuffer().setLength(0);
        assertThat(runAgainstServer("user token add root ci -o json")).isZero();
        assertThat(out).hasToString(response + "\n");
    }

    @Test
    void usersArePrintedAsATable() {
        response =
                "{\"items\":[{\"name\":\"ann\",\"role\":\"VIEWER\",\"namespaces\":[\"a\",\"b\"],\"tokens\":[\"ci\",\"cd\"],\"createdMs\":0,\"changedMs\":61000}]}";
        assertThat(runAgainstServer("user list")).isZero();
        assertThat(out)
                .hasToString(
                        """
                        USER  ROLE    NAMESPACES  TOKENS  CREATED               CHANGED
                        ann   VIEWER  a,b         ci,cd   1970-01-01T00:00:00Z  1970-01-01T00:01:01Z
                        """);
    }

    @Test
    void listIsPrintedAsTableOrJson() {
        response = "{\"items\":[{\"service\":\"ORDER\",\"instances\":2,\"up\":1,\"revision\":42}]}";

        assertThat(runAgainstServer("registry services")).isZero();
        assertThat(out)
                .hasToString(
                        """
                        SERVICE  INSTANCES  UP  REVISION
                        ORDER    2          1   42
                        """);
        out.getBuffer().setLength(0);
        assertThat(runAgainstServer("registry services -o json")).isZero();
        assertThat(out).hasToString(response + "\n");
        out.getBuffer().setLength(0);
        assertThat(runAgainstServer("registry services --quiet")).isZero();
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void untrustedValuesCannotControlTheTerminal() {
        response = "{\"items\":[{\"service\":\"\\u001b[2J\\u202eEVIL\\n\"}]}";

        runAgainstServer("registry services");

        assertThat(out.toString()).contains("?[2J?EVIL\\n").doesNotContain("\u001b", "\u202e");
    }

    @Test
    void statusTablesUseStandardTermsAndJsonKeepsItsNames() {
        response =
                "{\"health\":{\"state\":\"HEALTHY\"},\"registry\":{\"beats\":1,\"protection\":{\"silent\":2}},\"transactions\":{\"heldUp\":3}}";
        runAgainstServer("status --all");
        assertThat(out.toString())
                .contains("registry.heartbeats", "protection.expired", "transactions.stalled");

        response = "{\"nodes\":[{\"name\":\"one\",\"state\":\"away\"}]}";
        assertThat(runAgainstServer("cluster status")).isZero();
        assertThat(out.toString()).contains(" down ").doesNotContain("away");
        assertThat(runAgainstServer("cluster status -o json")).isZero();
        assertThat(out.toString()).contains(response);
    }

    @Test
    void backupNamesAMissingDirectory(@TempDir Path directory) {
        Path missing = directory.resolve("missing");

        assertThat(run("backup", missing.resolve("a.backup").toString(), "--server", address()))
                .isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains(missing + " does not exist");
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "never-saved, 3, true",
        "never-saved, 7, true",
        "never-saved, 5, false",
        "never-saved:8700, 3, false",
        "http://never-saved, 3, false",
        "127.0.0.1, 3, false"
    })
    void connectionFailureMentionsAnUnsavedServerName(String given, int exitCode, boolean hint) {
        ServerOptions options = CommandLine.populateCommand(new ServerOptions(), "--server", given);

        CliException failure = options.withUnsavedNameHint(new CliException(exitCode, "failed"));

        assertThat(failure.exitCode()).isEqualTo(exitCode);
        assertThat(String.valueOf(failure.getMessage()).contains("no saved server"))
                .isEqualTo(hint);
    }

    @Test
    void nonJsonResponseExitsWithOne() {
        response = "<html>";

        assertThat(runAgainstServer("status")).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString()).contains("is not JSON");
    }

    @Test
    void watchExitsAfterCountEvents() {
        response =
                "event: change\ndata: {\"a\":1}\n\n: beat\n\ndata: {\"a\":2}\n\ndata: {\"a\":3}\n\n";

        assertThat(runAgainstServer("registry watch -o json --count 2")).isZero();
        assertThat(out).hasToString("{\"a\":1}\n{\"a\":2}\n");
    }

    @Test
    void watchPrintsEachChangeOnOneLine() {
        response =
                "data: {\"kind\":\"ADDED\",\"atMs\":1767225600000,\"instance\":{\"service\":\"ORDER\",\"instanceId\":\"o-1\",\"status\":\"UP\",\"host\":\"h\",\"port\":80}}\n\n";

        assertThat(runAgainstServer("registry watch --count 1")).isZero();
        // The pattern matches in any time zone.
        assertThat(out.toString())
                .matches(
                        "(2025|2026)-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d ADDED ORDER o-1 UP h:80\n");
    }
}
