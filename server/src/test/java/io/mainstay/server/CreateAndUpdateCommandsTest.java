package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.AdminCliMain;
import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.server.node.ServerNode;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;

/// Checks against a real node that `update` keeps omitted fields and creates nothing, and that
/// `create` overwrites nothing.
class CreateAndUpdateCommandsTest {

    private static final String PASSWORD = "a-long-test-password";

    @SuppressWarnings("NullAway.Init")
    private static ServerNode node;

    private static String url = "";
    private static String token = "";

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = LoopbackNode.start(directory, Map.of());
        url = "http://127.0.0.1:" + URI.create(node.addresses().get("http")).getPort();
        client(null).put("/users/root", Map.of("password", PASSWORD));
        byte[] credentials = ("root:" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        Object created =
                client("Basic " + Base64.getEncoder().encodeToString(credentials))
                        .put("/users/root/tokens/test", null);
        token = String.valueOf(CliJson.member(created, "token"));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    private static AdminClient client(@Nullable String authorization) {
        return new AdminClient(URI.create(url), authorization, null, Duration.ofMinutes(1));
    }

    /// Runs a command, checks its exit code, and returns its output and errors.
    private static String run(int exitCode, String command) {
        String[] arguments =
                (command + " --timeout=60 --server=" + url + " --token=" + token).split(" ");
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int actual =
                AdminCliMain.commandLine(arguments)
                        .setOut(writer)
                        .setErr(writer)
                        .execute(arguments);
        assertThat(actual).as("%s: %s", command, output).isEqualTo(exitCode);
        return output.toString();
    }

    private static String run(String command) {
        return run(ExitCode.OK, command);
    }

    @Test
    void permissionUpdateKeepsOmittedPatternsOfItsOwnVhost() {
        run("user create app --role service --yes");
        run("vhost create other");
        run("permission create app --configure c1 --write w1 --read r1");
        run(ExitCode.NOT_FOUND, "permission update app --vhost other --read r2");
        run("permission create app --vhost other --configure c2 --write w2 --read r2");

        run("permission update app --vhost other --read r3");

        assertThat(run("permission show app -o json"))
                .contains(
                        "\"configure\":\"c1\",\"write\":\"w1\",\"read\":\"r1\"",
                        "\"configure\":\"c2\",\"write\":\"w2\",\"read\":\"r3\"");
    }

    @Test
    void jobUpdateKeepsOmittedFieldsAndOnlySetReplaces() {
        String job = "report 2999-01-01T00:00:00Z lb://reports/";
        run(ExitCode.NOT_FOUND, "job update report --zone UTC");
        run("job create " + job + "first --zone Europe/Berlin --send [7]");
        run(ExitCode.CONFLICT, "job create " + job + "second");

        run("job update report --when 2998-01-01T00:00:00Z");
        assertThat(run("job show report")).contains("2998-", "/first", "Europe/Berlin", "[7]");

        run("job set " + job + "third");
        assertThat(run("job show report")).contains("/third").doesNotContain("Europe/Berlin");
    }

    @Test
    void topicUpdateKeepsOmittedSettings() {
        run(ExitCode.NOT_FOUND, "topic update orders --partitions 2");
        run("topic create orders --partitions 2 --set retention.ms=7654321");

        run("topic update orders --set retention.bytes=123456789");

        assertThat(run("topic show orders -o json"))
                .contains("7654321", "123456789", "\"partition\":1");
    }

    @Test
    void vhostUpdateKeepsOmittedFields() {
        run(ExitCode.NOT_FOUND, "vhost update shop --description first");
        run("vhost create shop --description first");

        run("vhost update shop --default-queue-type quorum");
        assertThat(run("vhost show shop")).contains("first", "quorum");
        run("vhost update shop --description second");
        assertThat(run("vhost show shop")).contains("second", "quorum");
    }

    @Test
    void znodeUpdateRequiresTheZnodeAndItsNewData() {
        run(ExitCode.NOT_FOUND, "znode update /x first");
        run("znode set /x first");

        run(ExitCode.USAGE, "znode update /x");
        assertThat(run("znode get /x").strip()).isEqualTo("first");
        run("znode update /x second");
        assertThat(run("znode get /x").strip()).isEqualTo("second");
    }

    @ParameterizedTest
    @CsvSource({"user limit, root max-channels", "vhost limit, / max-queues"})
    void limitIsCreatedOnceAndUpdatedOnlyIfSet(String resource, String limit) {
        run(ExitCode.NOT_FOUND, resource + " update " + limit + " 100");
        run(resource + " create " + limit + " 100");
        run(ExitCode.CONFLICT, resource + " create " + limit + " 200");
        run(resource + " update " + limit + " 300");
        assertThat(run(resource + " show " + limit)).contains("300");
        run(resource + " set " + limit + " 400");
    }

    @ParameterizedTest
    @CsvSource({
        "cache create c k, cache set c k, cache show c k",
        "registry create A a --port 80 --host, registry register A a --port 80 --host, registry show A a"
    })
    void createKeepsAnExistingResource(String create, String replace, String show) {
        run(create + " first-value");
        run(ExitCode.CONFLICT, create + " second-value");
        assertThat(run(show)).contains("first-value");

        run(replace + " third-value");
        assertThat(run(show)).contains("third-value");
    }

    @Test
    void duplicateUserOrTokenSuggestsUpdate() {
        assertThat(run(ExitCode.CONFLICT, "user create root --yes"))
                .contains("mainstay user update")
                .doesNotContain("If-None-Match");
        assertThat(run(ExitCode.CONFLICT, "user token create root test"))
                .contains("mainstay user token update");
    }
}
