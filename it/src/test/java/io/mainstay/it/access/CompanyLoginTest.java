package io.mainstay.it.access;

import static io.mainstay.it.access.LoggedInClients.basic;
import static io.mainstay.it.access.OpenIdServer.AUDIENCE;
import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.impl.AMQChannel;
import com.rabbitmq.client.impl.AMQConnection;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.LongStringHelper;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.NacosScriptClient;
import io.mainstay.it.nacos.StockNacosClient;
import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestHttp.Response;

import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Tests the logins of one node at OpenLDAP and at an OpenID provider, both over TLS.
@Timeout(300)
class CompanyLoginTest {
    private static final String CONSOLE = "https://console.example.org/";

    @TempDir static Path directory;

    @AutoClose private static Slapd ldap;
    @AutoClose private static OpenIdServer oidc;
    @AutoClose private static SecuredNode node;

    @BeforeAll
    static void start() throws Exception {
        TestCertificate certificate = TestCertificate.create(directory.resolve("tls"), "RSA");
        ldap = new Slapd(directory.resolve("ldap"), certificate);
        oidc = new OpenIdServer(directory.resolve("oidc"), CONSOLE, certificate);
        Map<String, String> settings = new HashMap<>(oidc.settings());
        // The first server is down.
        settings.putAll(
                ldap.settings(
                        "ldaps://localhost:%d,ldap://localhost:%d"
                                .formatted(ReservedPorts.reserve(), ldap.startTlsPort)));
        settings.put("login.recheck-ms", "1000");
        node = new SecuredNode(directory.resolve("data"), settings);
        node.api(ROOT, "PUT /namespaces/shop", "{}", 200);
        node.asRoot("rabbitmq", "PUT", "/api/vhosts/shop", "{}");
        for (String subject : List.of("ldap:Shop", "oidc:shop", "client:billing")) {
            map(subject, "{'role':'OPERATOR','namespaces':['shop']}");
        }
        map("ldap:everyone", "{'role':'VIEWER'}");
    }

    private static void map(String subject, String json) throws Exception {
        node.api(ROOT, "PUT /role-mappings/" + subject, json, 200);
    }

    private static Response get(String path, String authorization) throws Exception {
        return TestHttp.call(
                "GET",
                node.url("http", "/api/v1" + path),
                "",
                "application/json",
                "Authorization",
                authorization);
    }

    private static String whoIs(String authorization) throws Exception {
        Response response = get("/session", authorization);
        return response.status() == 200
                ? "%s %s %s"
                        .formatted(
                                field(response.body(), "user"),
                                field(response.body(), "role"),
                                field(response.body(), "namespaces"))
                : response.status() + " " + field(response.body(), "message");
    }

    private static String field(String json, String name) {
        return String.valueOf(CliJson.member(CliJson.parse(json), name));
    }

    private static Connection amqp(String user, String secret, String vhost) throws Exception {
        return LoggedInClients.amqp(node.port("amqp"), user, secret, vhost);
    }

    @Test
    void ldapPasswordWorksOnEveryPortUntilTheUserIsRemoved() throws Exception {
        ldap.addUser("ann", "shop");
        try (var clients = new LoggedInClients(node, "ann", Slapd.PASSWORD)) {
            clients.assertAllWork();
            // A change of the local users concerns no other.
            node.createUser("temporary", "CLIENT");
            node.deleteUser("temporary");
            clients.assertAllWork();
            NacosScriptClient nacos = new NacosScriptClient(node.nacosAddress());
            String request =
                    "GET /v1/ns/service/list?pageNo=1&pageSize=1&namespaceId=shop&accessToken="
                            + nacos.ok(
                                            "POST /v1/auth/login username=ann&password="
                                                    + Slapd.PASSWORD)
                                    .json()
                                    .path("accessToken")
                                    .asString();
            nacos.ok(request);
            ldap.removeUser("ann");
            clients.awaitAllRejected();

            // Its group still names it. The rejection of the other spelling is remembered.
            ldap.addUser("ann");
            amqp("Ann", Slapd.PASSWORD, "shop").close();
            assertThat(nacos.send(request).status()).as("the earlier user's token").isEqualTo(403);
        }
    }

    @Test
    void tokenWorksAsThePasswordOnEveryPortUntilItsMappingIsRemoved() throws Exception {
        map("oidc:temps", "{'role':'OPERATOR','namespaces':['shop']}");
        // Makes a token of more than 4 KiB.
        oidc.putUser("tim", withGroups("temps", 200));
        String token = oidc.userToken("tim", AUDIENCE, 600);
        assertThat(token).hasSizeGreaterThan(4096);
        try (var clients = new LoggedInClients(node, "any", token);
                var seata = new SeataWireClient(node.port("seata"))) {
            clients.assertAllWork();
            assertThat(seata.registerTm("shop", token)).isTrue();
            node.api(ROOT, "DELETE /role-mappings/oidc:temps", "", 200);
            clients.awaitAllRejected();
        }
    }

    @Test
    @LongTest
    void connectionEndsWithItsTokenUnlessItSendsANewOne() throws Exception {
        oidc.putUser("tom", "shop");
        oidc.putUser("tia", "shop");
        String shortLived = oidc.userToken("tom", AUDIENCE, 30);
        try (var clients = new LoggedInClients(node, "any", shortLived);
                Connection renewed = amqp("", shortLived, "shop")) {
            Connection taken = amqp("", shortLived, "shop");
            updateSecret(renewed, oidc.userToken("tom", AUDIENCE, 600));
            assertThatThrownBy(() -> updateSecret(taken, oidc.userToken("tia", AUDIENCE, 600)))
                    .hasStackTraceContaining("New secret was refused");
            Connection idle = amqp("", shortLived, "shop");

            Conditions.await("the end of the idle connection", DEADLINE, () -> !idle.isOpen());
            assertThat(idle.getCloseReason()).hasMessageContaining("oidc:tom' has expired");
            clients.awaitAllRejected();
            assertThat(renewed.createChannel().queueDeclare().getQueue()).isNotEmpty();
        }
    }

    private static void updateSecret(Connection connection, String secret) throws Exception {
        // The client sends this method only from its own timer.
        Field field = AMQConnection.class.getDeclaredField("_channel0");
        field.setAccessible(true);
        ((AMQChannel) field.get(connection))
                .rpc(
                        new AMQImpl.Connection.UpdateSecret(
                                LongStringHelper.asLongString(secret), "test"));
    }

    @Test
    void serviceAccountIsMappedByItsClientIdButItsUsersAreNot() throws Exception {
        oidc.putUser("visitor", "unmapped");
        assertThat(whoIs("Bearer " + oidc.serviceToken()))
                .isEqualTo("client:billing OPERATOR [shop]");
        assertThat(whoIs("Bearer " + oidc.userToken("visitor", AUDIENCE, 600)))
                .startsWith("401 User 'oidc:visitor' has no role");
        oidc.putUser("billing");
        assertThat(whoIs("Bearer " + oidc.userToken("billing", AUDIENCE, 600)))
                .startsWith("401 User 'oidc:billing' has no role");
        oidc.putUser("spoofer", "client:billing", "ldap:shop", "everyone");
        assertThat(whoIs("Bearer " + oidc.userToken("spoofer", AUDIENCE, 600)))
                .contains("has no role");
    }

    @Test
    void invalidTokensAreRefusedWithTheirReason() throws Exception {
        oidc.putUser("eve", "shop");
        String valid = oidc.userToken("eve", AUDIENCE, 600);
        String[] parts = valid.split("\\.", -1);
        String other = oidc.serviceToken().split("\\.", -1)[1];
        String none =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString("{\"alg\":\"none\"}".getBytes(UTF_8));
        String expiring = oidc.userToken("eve", AUDIENCE, 1);

        assertThat(whoIs("Bearer " + valid)).isEqualTo("oidc:eve OPERATOR [shop]");
        assertThat(whoIs("Bearer " + none + "." + parts[1] + "."))
                .isEqualTo("401 The token is not a signed JWT");
        assertThat(whoIs("Bearer " + parts[0] + "." + other + "." + parts[2]))
                .isEqualTo("401 The token's signature is invalid");
        assertThat(whoIs("Bearer " + oidc.userToken("eve", "other-api", 600)))
                .isEqualTo("401 The token's audience is not accepted");
        assertThat(whoIs("Bearer " + oidc.userToken("eve", AUDIENCE, 200_000)))
                .contains("more than a day");
        Conditions.await(
                "the expiry",
                DEADLINE,
                () -> whoIs("Bearer " + expiring).equals("401 The token has expired"));
    }

    @Test
    void invalidLdapLoginsAreRefused() throws Exception {
        ldap.addUser("bob", "shop");
        ldap.addUser("nogroup", "unmapped");
        assertThat(whoIs(basic("BOB", Slapd.PASSWORD))).isEqualTo("ldap:bob OPERATOR [shop]");
        assertThat(whoIs(basic("bob", ""))).isEqualTo("401 The password is empty");
        assertThat(whoIs(basic("bob", "wrong"))).startsWith("401 Invalid user name");
        assertThat(whoIs(basic("nobody", Slapd.PASSWORD))).startsWith("401 Invalid user name");
        assertThat(whoIs(basic("nogroup", "wrong"))).startsWith("401 Invalid user name");
        assertThat(whoIs(basic("nogroup", Slapd.PASSWORD)))
                .startsWith("401 User 'ldap:nogroup' has no role");
        for (String name : List.of("bo*", "bob)(uid=*", "\\62ob")) {
            assertThat(whoIs(basic(name, Slapd.PASSWORD)))
                    .startsWith("401 A user name cannot contain");
        }
    }

    @Test
    void userWhoJoinsAMappedGroupIsNotHeldBackByItsEarlierRefusal() throws Exception {
        ldap.addUser("newcomer");
        assertThat(whoIs(basic("newcomer", Slapd.PASSWORD))).contains("has no role");
        ldap.addToGroup("newcomer", "shop");
        assertThat(whoIs(basic("newcomer", Slapd.PASSWORD))).startsWith("ldap:newcomer OPERATOR");
    }

    @Test
    void mistypedRedisTokenIsNotSentToTheDirectory() throws Exception {
        try (var redis = new RawRedisSocket(node.port("redis"))) {
            assertThat(redis.call("AUTH mistyped")).startsWith("-WRONGPASS");
        }
        assertThat(Files.readString(directory.resolve("ldap/slapd.log")))
                .doesNotContain("uid=default");
    }

    @Test
    void etcdTakesATokenNearTheLimit() throws Exception {
        oidc.putUser("max", withGroups("shop", 640));
        String token = oidc.userToken("max", AUDIENCE, 600);
        assertThat(token).hasSizeBetween(15_900, 16_384);
        ByteSequence key = ByteSequence.from("max", UTF_8);
        try (Client etcd =
                Client.builder()
                        .endpoints(node.url("etcd", ""))
                        .user(key)
                        .password(ByteSequence.from(token, UTF_8))
                        .build()) {
            etcd.getKVClient().put(key, key).get();
            assertThat(etcd.getKVClient().get(key).get().getCount()).isEqualTo(1);
        }
    }

    private static String[] withGroups(String group, int others) {
        return Stream.concat(
                        Stream.of(group),
                        IntStream.range(0, others).mapToObj(i -> "other-group-" + i))
                .toArray(String[]::new);
    }

    @Test
    @LongTest
    void stockNacosClientLosesItsGrpcAccessWithItsLdapUser() throws Exception {
        ldap.addUser("nina", "shop");
        try (var client =
                StockNacosClient.config(
                        NacosClientVersion.V3,
                        node.nacosAddress(),
                        "namespace=shop",
                        "username=nina",
                        "password=" + Slapd.PASSWORD)) {
            assertThat(client.publish("app", "G", "a=1")).isTrue();
            assertThat(client.get("app", "G")).isEqualTo("a=1");
            ldap.removeUser("nina");
            Conditions.await(
                    "the end of the access", DEADLINE, () -> !client.publish("app", "G", "a=2"));
            assertThatThrownBy(() -> client.get("app", "G")).hasMessageContaining("403");
        }
    }

    @Test
    @LongTest
    void connectionsOfManyUsersEndWithTheirGroup() throws Exception {
        map("ldap:crowd", "{'role':'OPERATOR'}");
        List<RawRedisSocket> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 200; i++) {
                ldap.addUser("member" + i, "crowd");
                clients.add(new RawRedisSocket(node.port("redis")));
                assertThat(
                                clients.getLast()
                                        .call("AUTH member%d '%s'".formatted(i, Slapd.PASSWORD)))
                        .isEqualTo("+OK");
            }
            ldap.removeGroup("crowd");
            for (RawRedisSocket client : clients) {
                Conditions.await(
                        "the end of a connection",
                        DEADLINE,
                        () ->
                                catchThrowable(
                                                () ->
                                                        assertThat(client.call("SET a b"))
                                                                .isEqualTo("+OK"))
                                        != null);
            }
        } finally {
            for (RawRedisSocket client : clients) {
                client.close();
            }
        }
    }

    @Test
    void externalUserNeverBecomesALocalOne() throws Exception {
        ldap.addUser(ROOT, "everyone");
        oidc.putUser(ROOT, "shop");
        String token = oidc.userToken(ROOT, AUDIENCE, 600);

        assertThat(whoIs(basic(ROOT, Slapd.PASSWORD))).startsWith("401");
        assertThat(whoIs(basic(ROOT, token))).startsWith("401");
        assertThat(whoIs(basic("ROOT", Slapd.PASSWORD))).isEqualTo("ldap:root VIEWER []");
        assertThat(whoIs("Bearer " + token)).isEqualTo("oidc:root OPERATOR [shop]");
        assertThat(whoIs(SecuredNode.basic(ROOT))).isEqualTo("root ADMIN []");
        assertThat(node.api(ROOT, "GET /users", "", 200)).doesNotContain("ldap:", "oidc:");
    }

    @Test
    void highestRoleAppliesOnlyInItsOwnNamespacesAndFollowsTheDirectory() throws Exception {
        ldap.addUser("carl", "shop", "everyone");
        String carl = basic("carl", Slapd.PASSWORD);
        assertThat(whoIs(carl)).isEqualTo("ldap:carl OPERATOR [shop]");
        assertThat(get("/messaging/topics?namespace=default", carl).status()).isEqualTo(403);
        assertThat(get("/role-mappings", carl).status()).isEqualTo(403);
        assertThatThrownBy(() -> amqp("carl", Slapd.PASSWORD, "/"))
                .hasStackTraceContaining("NOT_ALLOWED");

        ldap.removeFromGroup("carl", "shop");
        Conditions.await(
                "the lower role", DEADLINE, () -> whoIs(carl).equals("ldap:carl VIEWER []"));
        assertThatThrownBy(() -> amqp("carl", Slapd.PASSWORD, "/"))
                .hasStackTraceContaining("NOT_ALLOWED");
    }

    @Test
    void zooKeeperKeepsLocalCredentials() throws Exception {
        ldap.addUser("zoe", "shop");
        try (ZooKeeper client = node.zooKeeper()) {
            client.addAuthInfo("digest", ("zoe:" + Slapd.PASSWORD).getBytes(UTF_8));
            assertThatThrownBy(() -> client.getChildren("/", false))
                    .isInstanceOf(KeeperException.class);
        }
        assertThat(Files.readString(directory.resolve("ldap/slapd.log"))).doesNotContain("uid=zoe");
    }

    @Test
    void lastLocalAdminStaysWhileMappingsExist() throws Exception {
        assertThat(node.api(ROOT, "DELETE /users/" + ROOT, "", 409))
                .contains("role mappings exist");
    }

    @Test
    void namespaceOfAMappingCannotBeDeleted() throws Exception {
        node.api(
                ROOT,
                "PUT /role-mappings/ldap:bank",
                "{'role':'SERVICE','namespaces':['bank']}",
                400);
        node.api(ROOT, "PUT /role-mappings/bank", "{'role':'SERVICE'}", 400);
        node.api(ROOT, "PUT /namespaces/bank", "{}", 200);
        map("ldap:bank", "{'role':'SERVICE','namespaces':['bank']}");
        assertThat(node.api(ROOT, "DELETE /namespaces/bank", "", 409)).contains("ldap:bank");
    }

    @Test
    void codeSignsInOnceAndTheSessionFollowsTheProvider() throws Exception {
        map("oidc:admins", "{'role':'ADMIN'}");
        oidc.putUser("dora", "admins");
        String redemption = authorize("dora");
        String session = signIn(redemption);
        assertThat(whoIs(session)).isEqualTo("oidc:dora ADMIN []");

        oidc.putUser("dora", "shop");
        Conditions.await(
                "the lower role",
                DEADLINE,
                () -> whoIs(session).equals("oidc:dora OPERATOR [shop]"));
        oidc.removeUser("dora");
        Conditions.await(
                "the end of the session",
                DEADLINE,
                () -> whoIs(session).startsWith("401 The session has ended"));

        oidc.putUser("dora", "admins");
        String replayed = authorize("dora");
        signIn(replayed);
        assertThat(node.api("", "POST /session/code", replayed, 401)).contains("was used already");
        node.api(
                "",
                "POST /session/code",
                authorize("dora").replaceFirst("(?<=verifier\":\").{5}", "other"),
                401);
        oidc.putUser("dora", "unmapped");
        assertThat(node.api("", "POST /session/code", authorize("dora"), 403))
                .contains("has no role");
    }

    private static String authorize(String user) throws Exception {
        return oidc.newRedemption(node.url("http", ""), user);
    }

    private static String signIn(String redemption) throws Exception {
        return oidc.redeem(node.url("http", ""), redemption);
    }

    @Test
    @LongTest
    void restoreEndsAllSessions(@TempDir Path home) throws Exception {
        oidc.putUser("rita", "shop");
        String session = oidc.signIn(node.url("http", ""), "rita");
        CliRunner cli = new CliRunner(home);
        Map<String, String> asRoot =
                Map.of(
                        "MAINSTAY_SERVER",
                        node.url("http", ""),
                        "MAINSTAY_USER",
                        ROOT,
                        "MAINSTAY_PASSWORD",
                        SecuredNode.PASSWORD);
        assertThat(cli.run(asRoot, "backup", "node.backup").exitCode()).isZero();
        assertThat(cli.run(Map.of(), "restore", "node.backup", "--data", "copy/data").exitCode())
                .isZero();
        try (EmbeddedNode copy = EmbeddedNode.start(home.resolve("copy"))) {
            String url = copy.httpUrl() + "/api/v1/session";
            assertThat(
                            TestHttp.call(
                                            "GET",
                                            url,
                                            "",
                                            "application/json",
                                            "Authorization",
                                            session)
                                    .status())
                    .isEqualTo(401);
        }
        assertThat(whoIs(session)).startsWith("oidc:rita");
    }

    @Test
    @LongTest
    void directoryWithAnotherNameInItsCertificateGetsNoPassword(@TempDir Path home)
            throws Exception {
        TestCertificate certificate =
                TestCertificate.create(home.resolve("tls"), "RSA", "CN=other", "other.example.org");
        try (Slapd other = new Slapd(home.resolve("ldap"), certificate);
                SecuredNode second =
                        new SecuredNode(
                                home.resolve("data"),
                                other.settings(
                                        "ldaps://localhost:%d,ldap://localhost:%d"
                                                .formatted(other.tlsPort, other.startTlsPort)))) {
            other.addUser("ann", "shop");
            assertThat(second.api("ann", "GET /session", "", 503))
                    .contains("LDAP directory is unavailable");
            Conditions.await(
                    "the problem",
                    DEADLINE,
                    () -> second.api(ROOT, "GET /overview", "", 200).contains("identity-provider"));
            assertThat(
                            Files.readString(home.resolve("ldap/slapd.log"))
                                    .lines()
                                    .filter(line -> line.contains("mech=SIMPLE")))
                    .as("the bind of the test itself")
                    .hasSize(1);
        }
    }
}
