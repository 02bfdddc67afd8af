package io.mainstay.it.access;

import static io.mainstay.it.access.LoggedInClients.basic;
import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.PASSWORD;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.HeadlessBrowser;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.tools.TestTools;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Tests single sign-on and LDAP on three nodes, with a browser and the CLI behind a load balancer that
/// sends each request to the next node.
@LongTest
@Timeout(600)
class CompanyLoginClusterTest {
    private static final Pattern CODE_URL =
            Pattern.compile("Open (\\S+) and confirm the code (\\S+)");
    private static final int BALANCER_PORT = ReservedPorts.reserve();
    private static final String CONSOLE = "http://127.0.0.1:" + BALANCER_PORT + "/";

    @TempDir static Path directory;

    @AutoClose private static Slapd ldap;
    @AutoClose private static OpenIdServer oidc;
    @AutoClose private static TestCluster<NodeProcess> cluster;

    @AutoClose private static AutoCloseable balancer;

    @BeforeAll
    static void start() throws Exception {
        ldap =
                new Slapd(
                        directory.resolve("ldap"),
                        TestCertificate.create(directory.resolve("tls"), "RSA"));
        oidc = new OpenIdServer(directory.resolve("oidc"), CONSOLE, null);
        Map<String, String> settings = new HashMap<>(oidc.settings());
        settings.putAll(ldap.settings("ldaps://localhost:" + ldap.tlsPort));
        settings.put("login.recheck-ms", "5000");
        settings.put("login.max-outage-ms", "40000");
        cluster =
                TestCluster.threeVoters(
                        directory,
                        settings.entrySet().stream().map(Object::toString).toArray(String[]::new));
        awaitProblem(true, "no-local-admin");
        String root = cluster.node(1).httpUrl() + "/api/v1/users/" + ROOT;
        assertThat(TestHttp.call("PUT", root, "{\"password\":\"" + PASSWORD + "\"}").status())
                .isEqualTo(201);
        asRoot("role-mapping create oidc:ops --role admin");
        asRoot("role-mapping create oidc:ops-viewers --role viewer");
        asRoot("role-mapping create oidc:ops-monitors --role monitor");
        asRoot("role-mapping create ldap:ops --role viewer");
        asRoot("role-mapping update ldap:ops --role operator");
        startBalancer();
    }

    private static void startBalancer() throws Exception {
        StringBuilder config =
                new StringBuilder(
                        """
                        listen console
                          mode http
                          bind 127.0.0.1:%d
                          balance roundrobin
                          option httpchk GET /livez
                          option redispatch 1
                          timeout connect 5s
                          timeout client 1m
                          timeout server 1m
                        """
                                .formatted(BALANCER_PORT));
        for (NodeProcess node : cluster.nodes()) {
            config.append(
                    "  server n%1$d 127.0.0.1:%1$d check inter 200 fall 1 rise 1\n"
                            .formatted(node.port("http")));
        }
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), config);
        Process process =
                new ProcessBuilder(TestTools.require("haproxy"), "-f", file.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("haproxy.log").toFile())
                        .start();
        balancer = process::destroyForcibly;
        Conditions.await(
                "the load balancer", DEADLINE, () -> TestHttp.get(CONSOLE).status() == 200);
    }

    private static void asRoot(String command) throws Exception {
        CliRunner.Result result =
                new CliRunner(directory)
                        .run(
                                Map.of(
                                        "MAINSTAY_SERVER",
                                        cluster.node(1).httpUrl(),
                                        "MAINSTAY_USER",
                                        ROOT,
                                        "MAINSTAY_PASSWORD",
                                        PASSWORD),
                                command.split(" "));
        assertThat(result.exitCode()).as(result.toString()).isZero();
    }

    private static TestHttp.Response get(NodeProcess node, String path, String authorization)
            throws Exception {
        return TestHttp.call(
                "GET",
                node.httpUrl() + "/api/v1" + path,
                "",
                "application/json",
                "Authorization",
                authorization);
    }

    private static void awaitProblem(boolean isPresent, String text) {
        Conditions.await(
                (isPresent ? "" : "the end of ") + text,
                DEADLINE,
                () ->
                        get(cluster.node(1), "/overview", SecuredNode.basic(ROOT))
                                        .body()
                                        .contains(text)
                                == isPresent);
    }

    private static String logs() {
        return cluster.nodes().stream()
                .map(node -> node.process().log())
                .collect(Collectors.joining());
    }

    /// Returns the distinct statuses of a request at each node.
    private static Object statuses(HeadlessBrowser browser) {
        return browser.script(
                "return (async () => { const all = new Set(); for (let i = 0; i < 6; i++) all.add((await fetch('api/v1/session', {headers: {'X-Mainstay-Console': '1'}})).status); return [...all].join(); })()");
    }

    private static void signInWithPassword(HeadlessBrowser browser, String user, String password) {
        browser.fill("user", user);
        browser.fill("password", password);
        browser.click("Sign in");
    }

    @Test
    void draftSurvivesAnotherSingleSignOn() throws Exception {
        oidc.putUser("dan", "ops");
        try (HeadlessBrowser browser = HeadlessBrowser.open()) {
            browser.navigate(CONSOLE + "#/routes");
            browser.click("Use single sign-on");
            browser.fill("login", "dan");
            browser.click("Continue");
            browser.click("New route…");
            browser.fill("routeId", "kept");
            browser.fill("uri", "lb://kept");
            browser.script(
                    "return fetch('api/v1/session', {method: 'DELETE', headers: {'X-Mainstay-Console': '1'}}).then(() => true)");
            browser.awaitText("dialog[open]", "Your session has ended.");

            // The provider still knows the user, so the new tab asks nothing.
            browser.click("Use single sign-on");

            browser.awaitNoText("dialog", "Your session has ended.");
            browser.click("Review");
            browser.click("Save");
            browser.awaitText("[aria-label=Definition]", "lb://kept");
        }
    }

    @Test
    void singleSignOnSurvivesRestartsAndEndsAtTheProvider() throws Exception {
        // A refresh that a change of the leader interrupts would lose a rotated token.
        oidc.putUser("ann", "ops", "no-rotation");
        try (HeadlessBrowser browser = HeadlessBrowser.open()) {
            browser.navigate(CONSOLE + "?code=forged&state=forged");
            browser.awaitText("[role=alert]", "was not started in this tab");
            browser.click("Use single sign-on");
            browser.fill("login", "unknown");
            browser.click("Continue");
            browser.awaitText("[role=alert]", "no such <b>user</b>");

            browser.navigate(CONSOLE + "#/queues");
            browser.click("Use single sign-on");
            browser.fill("login", "ann");
            browser.click("Continue");
            browser.awaitText("header .who", "oidc:ann");
            browser.awaitText("h1", "Queues");
            assertThat(browser.script("return location.search + document.cookie")).isEqualTo("");
            assertThat(statuses(browser)).isEqualTo("200");
            assertThat(
                            browser.script(
                                    "return fetch('api/v1/namespaces/audited', {method: 'PUT', body: '{}'}).then((r) => r.ok)"))
                    .isEqualTo(true);
            assertThat(logs()).containsPattern("namespace audited.* by oidc:ann: Done");

            for (NodeProcess node : cluster.nodes()) {
                node.kill();
                node.restart();
                Conditions.await(
                        "the session at every node",
                        DEADLINE,
                        () -> statuses(browser).equals("200"));
            }
            oidc.removeUser("ann");
            browser.awaitText("h1", "Sign in");
            Conditions.await(
                    "its end at every node", DEADLINE, () -> statuses(browser).equals("401"));
        }
    }

    @Test
    void pausedLeaderUsesNoRefreshTokenTwice() throws Exception {
        oidc.putUser("paula", "ops");
        NodeProcess leader =
                cluster.node(
                        Conditions.awaitValue(
                                "the leader", DEADLINE, CompanyLoginClusterTest::metaLeader));
        NodeProcess other =
                cluster.nodes().stream()
                        .filter(node -> !node.equals(leader))
                        .findFirst()
                        .orElseThrow();
        String session = oidc.signIn(other.httpUrl(), "paula");
        leader.process().pause();
        try {
            oidc.putUser("paula", "ops-viewers");
            Conditions.await(
                    "a refresh",
                    DEADLINE,
                    () -> get(other, "/session", session).body().contains("VIEWER"));
        } finally {
            leader.process().resume();
        }
        oidc.putUser("paula", "ops-monitors");
        Conditions.await(
                "a later refresh",
                DEADLINE,
                () -> get(leader, "/session", session).body().contains("MONITOR"));
    }

    private static @Nullable Integer metaLeader() throws Exception {
        Object status =
                CliJson.parse(get(cluster.node(1), "/cluster", SecuredNode.basic(ROOT)).body());
        return CliJson.list(status, "groups").stream()
                .filter(group -> "meta".equals(CliJson.member(group, "name")))
                .map(group -> ((Number) CliJson.member(group, "leader")).intValue())
                .filter(id -> id > 0)
                .findFirst()
                .orElse(null);
    }

    @Test
    void passwordSessionsWorkOnEveryNodeAndSurviveAKill() throws Exception {
        ldap.addUser("bob", "ops");
        try (HeadlessBrowser browser = HeadlessBrowser.open()) {
            browser.navigate(CONSOLE);
            signInWithPassword(browser, ROOT, PASSWORD);
            browser.awaitText("header .who", ROOT);
            assertThat(statuses(browser)).isEqualTo("200");
            cluster.node(2).kill();
            cluster.node(2).restart();
            Conditions.await(
                    "the session at every node", DEADLINE, () -> statuses(browser).equals("200"));
            browser.click("Sign out");
            browser.awaitText("h1", "Sign in");

            signInWithPassword(browser, "bob", Slapd.PASSWORD);
            browser.awaitText("header .who", "ldap:bob");
            List<Connection> connections = new ArrayList<>();
            for (NodeProcess node : cluster.nodes()) {
                connections.add(LoggedInClients.amqp(node.amqpPort(), "bob", Slapd.PASSWORD, "/"));
            }
            ldap.removeUser("bob");
            browser.awaitText("h1", "Sign in");
            Conditions.await(
                    "the end of the connections",
                    DEADLINE,
                    () -> connections.stream().noneMatch(Connection::isOpen));
        }
    }

    @Test
    void cliLogsInWithTheDeviceFlow() throws Exception {
        oidc.putUser("carl", "ops");
        Map<String, String> environment = Map.of("XDG_CONFIG_HOME", directory.toString());
        CliRunner cli = new CliRunner(directory);
        CliRunner.RunningCommand login =
                cli.start(
                        environment, null, "server", "login", "prod", "--server", CONSOLE, "--use");
        try (HeadlessBrowser browser = HeadlessBrowser.open()) {
            Matcher code =
                    Conditions.awaitValue(
                            "the code",
                            DEADLINE,
                            () -> {
                                Matcher found = CODE_URL.matcher(Files.readString(login.errFile()));
                                return found.find() ? found : null;
                            });
            browser.navigate(code.group(1));
            browser.awaitText("code", code.group(2));
            browser.click("Confirm");
            browser.fill("login", "carl");
            browser.click("Continue");
            browser.awaitText("The device is signed in");
            assertThat(login.await().err()).contains("Logged in as oidc:carl with the role ADMIN");
        } finally {
            login.process().destroyForcibly();
        }
        assertThat(cli.run(environment, "role-mapping", "list").out())
                .contains("oidc:ops", "OPERATOR");

        String saved = Files.readString(directory.resolve("mainstay/servers.json"));
        String session =
                "Bearer "
                        + CliJson.member(
                                CliJson.member(
                                        CliJson.member(CliJson.parse(saved), "servers"), "prod"),
                                "token");
        assertThat(get(cluster.node(3), "/users", session).status()).isEqualTo(200);
        assertThat(cli.run(environment, "server", "logout", "prod").exitCode()).isZero();
        for (NodeProcess node : cluster.nodes()) {
            Conditions.await(
                    "the end of the session",
                    DEADLINE,
                    () -> get(node, "/users", session).status() == 401);
        }
    }

    @Test
    void frozenDirectoryDelaysOnlyItsOwnLoginsAndEndsThemAfterTheOutageLimit() throws Exception {
        ldap.addUser("dora", "ops");
        oidc.putUser("eve", "ops");
        NodeProcess node = cluster.node(2);
        Connection connection = LoggedInClients.amqp(node.amqpPort(), "dora", Slapd.PASSWORD, "/");
        ldap.signal("STOP");
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Integer>> stuck =
                    IntStream.range(0, 40)
                            .mapToObj(
                                    i ->
                                            threads.submit(
                                                    () ->
                                                            get(
                                                                            node,
                                                                            "/session",
                                                                            basic(
                                                                                    "user" + i,
                                                                                    "password"))
                                                                    .status()))
                            .toList();
            assertThat(get(node, "/users", SecuredNode.basic(ROOT)).status()).isEqualTo(200);
            assertThat(
                            get(
                                            node,
                                            "/users",
                                            "Bearer "
                                                    + oidc.userToken(
                                                            "eve", OpenIdServer.AUDIENCE, 60))
                                    .status())
                    .isEqualTo(200);
            for (Future<Integer> status : stuck) {
                assertThat(status.get()).isEqualTo(503);
            }
            try (var redis = new RawRedisSocket(node.port("redis"))) {
                assertThat(redis.call("AUTH fred password"))
                        .startsWith("-TRYAGAIN The LDAP directory is unavailable");
            }
            awaitProblem(true, "The LDAP directory");
            assertThat(connection.isOpen()).isTrue();
            Conditions.await("the end of the connection", DEADLINE, () -> !connection.isOpen());
        } finally {
            ldap.signal("CONT");
        }
        awaitProblem(false, "The LDAP directory");
        assertThat(get(node, "/session", basic("dora", Slapd.PASSWORD)).status()).isEqualTo(200);
    }

    /// A follower remembers its leader, although it no longer hears from it.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeWithoutAMajorityNeitherConfirmsNorDeniesASession(boolean isLeader) throws Exception {
        oidc.putUser("ida", "ops", "no-rotation");
        int leader =
                Conditions.awaitValue("the leader", DEADLINE, CompanyLoginClusterTest::metaLeader);
        NodeProcess alone = cluster.node(isLeader ? leader : leader % 3 + 1);
        List<NodeProcess> others =
                cluster.nodes().stream().filter(node -> !node.equals(alone)).toList();
        String session = oidc.signIn(alone.httpUrl(), "ida");
        String unknown = "Bearer session." + "a".repeat(43);
        others.forEach(node -> node.process().pause());
        try {
            Conditions.await(
                    "the end of its trust",
                    DEADLINE,
                    () -> get(alone, "/session", session).status() != 200);
            for (String token : List.of(session, unknown)) {
                TestHttp.Response response = get(alone, "/session", token);
                assertThat(response.status()).isEqualTo(503);
                assertThat(response.body()).contains("reaches no majority");
            }
            assertThat(
                            TestHttp.call(
                                            "GET",
                                            alone.httpUrl() + "/metrics",
                                            "",
                                            "text/plain",
                                            "Authorization",
                                            SecuredNode.basic(ROOT))
                                    .body())
                    .containsPattern("mainstay_group_served\\{.*group=\"meta\".*} 0");
        } finally {
            others.forEach(node -> node.process().resume());
        }
        Conditions.await(
                "the session", DEADLINE, () -> get(alone, "/session", session).status() == 200);
        Conditions.await(
                "a denial", DEADLINE, () -> get(alone, "/session", unknown).status() == 401);
    }

    @Test
    void localAdminSignsInWithoutProvidersAndWithoutAQuorum() throws Exception {
        ldap.signal("STOP");
        oidc.signal("STOP");
        try (HeadlessBrowser browser = HeadlessBrowser.open()) {
            cluster.node(1).kill();
            cluster.node(1).restart();
            cluster.node(2).kill();
            cluster.node(3).kill();
            browser.navigate(cluster.node(1).httpUrl());
            browser.click("Use single sign-on");
            browser.awaitText("[role=alert]", "The OpenID provider is unavailable");
            signInWithPassword(browser, ROOT, PASSWORD);
            browser.awaitText("header .who", ROOT);
        } finally {
            ldap.signal("CONT");
            oidc.signal("CONT");
            CompletableFuture<?> second = CompletableFuture.runAsync(cluster.node(2)::restart);
            cluster.node(3).restart();
            second.join();
        }
    }
}
