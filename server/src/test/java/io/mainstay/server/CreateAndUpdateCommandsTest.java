package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.main.AdminCliMain;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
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
        return runAs(token, exitCode, command);
    }

    private static String runAs(String userToken, int exitCode, String command) {
        String[] arguments =
                (command + " --timeout=60 --server=" + url + " --token=" + userToken).split(" ");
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

    private static Map<String, Object> fields(String showCommand, String... names) {
        Object shown = CliJson.parse(run(showCommand + " -o json"));
        Map<String, Object> fields = new LinkedHashMap<>();
        for (String name : names) {
            fields.put(name, CliJson.member(shown, name));
        }
        return fields;
    }

    @Test
    void routeUpdateKeepsNamedArgumentsAndSecrets(@TempDir Path directory) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("application.yml"),
                        """
                        spring.cloud.gateway.routes:
                          - id: shop
                            uri: lb://shop
                            order: 7
                            metadata: {response-timeout: 5000}
                            predicates:
                              - Path=/a/**,/b/**
                              - name: Method
                                args: {methods: [POST, GET]}
                            filters:
                              - AddRequestHeader=X-Key,secret
                              - name: SetRequestHeader
                                args: {name: Accept, value: "text/html, text/plain"}
                              - name: Retry
                                args: {retries: 2}
                        """);
        run(ExitCode.NOT_FOUND, "route update shop --order 1");
        run("route import --add " + file);
        String[] kept = {"order", "predicates", "filters", "metadata"};
        Map<String, Object> before = fields("route show shop", kept);
        run(ExitCode.USAGE, "route update shop");

        // The node compares the stored definitions, not their text.
        assertThat(run("route update shop --order 7 -o json")).contains("\"changed\":[]");
        run("route update shop --uri lb://other");
        assertThat(fields("route show shop", kept)).isEqualTo(before);

        run("route update shop --no-filters --set connect-timeout=900 --unset response-timeout");
        assertThat(run("route show shop -o json"))
                .contains("lb://other", "/b/**", "\"filters\":[]", "{\"connect-timeout\":\"900\"}");
    }

    @Test
    void routeUpdateKeepsTheOrderOfArgumentsWhereItMatters(@TempDir Path directory)
            throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("application.yml"),
                        """
                        spring.cloud.gateway.routes:
                          - id: trimmed
                            uri: lb://shop
                            predicates: [Path=/c/**]
                            filters:
                              - name: RemoveJsonAttributesResponseBody
                                args: {fieldList: [id, color], deleteRecursively: true}
                        """);
        run("route import --add " + file);

        run("route update trimmed --order 1");

        assertThat(run("route show trimmed")).containsSubsequence(": id", ": color", ": true");
        assertThat(run("route update trimmed --order 1 -o json")).contains("\"changed\":[]");
    }

    @Test
    void routeUpdateKeepsValuesThatAreAmbiguousAsText() {
        String route =
                """
                {"uri": "lb://shop",
                 "predicates": ["Path=/l,/k,/j,/i,/h,/g,/f,/e,/d,/c,/b,/a"],
                 "filters": [
                   {"name": "AddRequestHeadersIfNotPresent", "args": {"_genkey_0": "X-A:a,X-B:b"}},
                   {"name": "SetRequestHeader", "args": {"_genkey_0": "X-C", "_genkey_1": "a,b"}},
                   {"name": "SetRequestHeader", "args": {"name": "X-D", "value": "a, name: b"}},
                   "AddRequestHeader=X-E,***",
                   "PreserveHostHeader"]}
                """;
        client("Bearer " + token).put("/gateway/routes/commas", CliJson.parse(route));
        Map<String, Object> before = fields("route show commas", "predicates", "filterClauses");

        run("route update commas --order 3");

        assertThat(fields("route show commas", "predicates", "filterClauses")).isEqualTo(before);
        assertThat(run("route show commas -o json")).contains("\"_genkey_1\":\"a,b\"");
    }

    @Test
    void redactedFilterIsNeverWrittenBack() {
        AdminClient root = client("Bearer " + token);
        run("route create keyed lb://shop --when Path=/k --do AddRequestHeader=X-Key,s3cr3t");
        root.put("/users/reader", Map.of("role", "VIEWER"));
        String viewer =
                String.valueOf(CliJson.member(root.put("/users/reader/tokens/t", null), "token"));

        String shown = runAs(viewer, ExitCode.OK, "route show keyed -o json");
        assertThat(shown).contains("\"_genkey_1\":\"***\"").doesNotContain("s3cr3t");
        assertThat(runAs(viewer, ExitCode.AUTH, "route update keyed --order 1"))
                .contains("AddRequestHeader");

        List<?> filters = CliJson.list(CliJson.parse(shown), "filterClauses");
        Map<String, Object> copy =
                Map.of("uri", "lb://shop", "predicates", List.of("Path=/k"), "filters", filters);
        assertThatThrownBy(() -> root.put("/gateway/routes/keyed", copy))
                .hasMessageContaining("redacted");
        assertThat(run("route show keyed")).contains("s3cr3t");
    }

    @Test
    void policyUpdateMergesSettingsAndLeavesTheOperatorPolicy() {
        run("policy create caps ^o --operator --definition max-length=9");
        run(ExitCode.NOT_FOUND, "policy update caps --priority 1");
        run(
                "policy create caps ^q --apply-to queues --priority 3 --definition max-length=5 --definition message-ttl=60 --definition overflow=reject-publish");

        run(ExitCode.USAGE, "policy update caps --unset message-tll");
        run("policy update caps --definition max-length=6 --unset message-ttl");

        assertThat(
                        fields("policy show caps", "pattern", "applyTo", "priority", "definition")
                                .values())
                .containsExactly(
                        "^q", "queues", 3, Map.of("max-length", 6, "overflow", "reject-publish"));
        assertThat(fields("policy show caps --operator", "pattern", "definition").values())
                .containsExactly("^o", Map.of("max-length", 9));
    }

    @Test
    void instanceUpdateKeepsOmittedFieldsAndOverrides() {
        run(ExitCode.NOT_FOUND, "registry update B b --port 81");
        run(
                "registry create B b --host old --port 80 --secure-port 443 --zone z --weight 7 --lease 7200 --metadata a=1");
        run("registry weight B b 50");
        run("registry status B b OUT_OF_SERVICE");
        String[] kept = {
            "port",
            "securePort",
            "zone",
            "weight",
            "ownWeight",
            "status",
            "override",
            "leaseDurationMs"
        };
        Map<String, Object> before = fields("registry show B b", kept);

        run("registry update B b --host new --metadata b=2");

        assertThat(fields("registry show B b", kept)).isEqualTo(before);
        assertThat(fields("registry show B b", "host", "ip", "metadata").values())
                .containsExactly("new", "new", Map.of("a", "1", "b", "2"));
        run("registry update B b --ip 10.0.0.1");
        run("registry update B b --host newer");
        assertThat(fields("registry show B b", "ip")).containsValue("10.0.0.1");
    }

    @Test
    void instanceUpdateKeepsVirtualAddressesLabelsAndAttributes() {
        Map<String, Object> kept =
                Map.of(
                        "vip",
                        "billing,legacy",
                        "secureVip",
                        "",
                        "labels",
                        Map.of("tier", "gold"),
                        "attributes",
                        Map.of("eureka.homePageUrl", "/home"));
        Map<String, Object> registration = new LinkedHashMap<>(kept);
        registration.putAll(Map.of("host", "h", "port", 80));
        client("Bearer " + token).put("/registry/instances/D/d", registration);
        run("registry weight D d 50");

        run("registry update D d --port 81");

        assertThat(fields("registry show D d", "vip", "secureVip", "labels", "attributes", "port"))
                .containsAllEntriesOf(kept)
                .containsEntry("port", 81);
    }

    @Test
    void instanceWithAHeartbeatIntervalIsNotUpdated() {
        client("Bearer " + token)
                .put(
                        "/registry/instances/C/c",
                        Map.of("host", "h", "port", 80, "leaseIntervalMs", 30_000));
        run(ExitCode.CONFLICT, "registry update C c --port 81");
        assertThat(fields("registry show C c", "port")).containsValue(80);
    }

    @Test
    void cacheUpdateRequiresTheValueAndATtl() {
        run(ExitCode.NOT_FOUND, "cache update pages home first --seconds 600");
        run("cache create pages home first");

        run(ExitCode.USAGE, "cache update pages home second");
        run(ExitCode.USAGE, "cache update pages home --seconds 900");
        assertThat(run("cache show pages home").strip()).isEqualTo("first");
        run("cache update pages home second --seconds 900");
        assertThat(run("cache show pages home").strip()).isEqualTo("second");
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
