package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;

import io.mainstay.testkit.Conditions;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/// Two teams and a user of `default` use the same paths and names with stock clients.
class CoordinationNamespacesTest {

    private static final Map<String, String> SETTINGS =
            Map.of("coordination.container-sweep-ms", "100");
    private static final List<String> USERS = List.of("plain", "a", "b");

    @TempDir static Path directory;
    private static SecuredNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new SecuredNode(directory, SETTINGS);
        node.createUser("plain", "SERVICE");
        node.createTeamUser("a", "OPERATOR", "team-a");
        node.createTeamUser("b", "OPERATOR", "team-b");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void restart() throws Exception {
        node.close();
        node = new SecuredNode(directory, SETTINGS);
    }

    private static String create(ZooKeeper client, String path, CreateMode mode) throws Exception {
        return client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    }

    private static byte[] digest(String user) {
        return (user + ":" + SecuredNode.PASSWORD).getBytes(UTF_8);
    }

    @Test
    void znodesAndCountersStayApartAcrossARestart() throws Exception {
        for (String user : USERS) {
            try (ZooKeeper client = node.zooKeeper(user)) {
                List<OpResult> results =
                        client.multi(
                                List.of(
                                        Op.create(
                                                "/app",
                                                user.getBytes(UTF_8),
                                                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                                CreateMode.PERSISTENT),
                                        Op.create(
                                                "/app/n-",
                                                null,
                                                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                                CreateMode.EPHEMERAL_SEQUENTIAL)));
                assertThat(((OpResult.CreateResult) results.get(1)).getPath())
                        .isEqualTo("/app/n-0000000000");
                assertThat(client.getEphemerals()).containsExactly("/app/n-0000000000");
                assertThat(client.getAllChildrenNumber("/app")).isEqualTo(1);
                assertThat(client.getConfig(false, null)).isEmpty();
                assertThat(
                                node.http(
                                                user.equals("plain") ? ROOT : user,
                                                "http",
                                                "GET",
                                                "/commands/dump",
                                                "")
                                        .body())
                        .containsOnlyOnce("/app/n-")
                        .contains(Long.toHexString(client.getSessionId()));
                create(client, "/only-" + user, CreateMode.PERSISTENT);
            }
            assertThat(node.api(user, "POST /coordination/counters/visits", "{'add':2}", 200))
                    .contains("\"value\":2");
        }

        restart();

        for (String user : USERS) {
            try (ZooKeeper client = node.zooKeeper(user)) {
                assertThat(client.getData("/app", false, null)).asString(UTF_8).isEqualTo(user);
                assertThat(client.getChildren("/app", false)).isEmpty();
                assertThat(client.getChildren("/", false))
                        .filteredOn(name -> name.contains("only-") || name.contains("team"))
                        .containsExactly("only-" + user);
            }
            assertThat(node.api(user, "GET /coordination/counters/visits", "", 200))
                    .contains("\"value\":2");
        }
        assertThat(node.api(ROOT, "POST /coordination/znodes/export", "{}", 200))
                .contains("only-plain")
                .doesNotContain("only-a");
        assertThat(node.api(ROOT, "GET /coordination/znodes?namespace=team-b", "", 200))
                .contains("only-b");
        node.api("a", "GET /coordination/znodes?namespace=team-b", "", 403);
        node.api("a", "GET /coordination/counters/visits?namespace=default", "", 403);
        assertThat(node.http("a", "http", "GET", "/commands/dump?namespace=default", "").status())
                .isEqualTo(403);
    }

    @Test
    void watchesReportOnlyTheirNamespaceAndSurviveAReconnect() throws Exception {
        List<String> events = new CopyOnWriteArrayList<>();
        Watcher watcher = event -> Optional.ofNullable(event.getPath()).ifPresent(events::add);
        try (ZooKeeper plain = node.zooKeeper("plain");
                ZooKeeper a = node.zooKeeper("a");
                ZooKeeper b = node.zooKeeper("b")) {
            a.addWatch("/", watcher, AddWatchMode.PERSISTENT_RECURSIVE);
            plain.addWatch("/", watcher, AddWatchMode.PERSISTENT_RECURSIVE);
            a.exists("/foreign", watcher);
            create(b, "/foreign", CreateMode.EPHEMERAL);
            long session = a.getSessionId();
            a.getTestable().closeSocket();
            Conditions.await("the reconnection", DEADLINE, () -> isServed(a));

            create(a, "/own", CreateMode.EPHEMERAL);
            Conditions.await("the event of team-a", DEADLINE, () -> events.contains("/own"));
            create(plain, "/last", CreateMode.EPHEMERAL);
            Conditions.await("the event of default", DEADLINE, () -> events.contains("/last"));
            assertThat(events).containsExactly("/own", "/last");
            assertThat(a.getSessionId()).isEqualTo(session);
        }
    }

    private static boolean isServed(ZooKeeper client) throws Exception {
        try {
            return client.exists("/", false) != null;
        } catch (KeeperException.ConnectionLossException
                | KeeperException.SessionExpiredException _) {
            return false;
        }
    }

    private static CuratorFramework curator(String user) {
        CuratorFramework client =
                CuratorFrameworkFactory.builder()
                        .connectString("127.0.0.1:" + node.port("zookeeper"))
                        .authorization("digest", digest(user))
                        .retryPolicy(new RetryOneTime(10))
                        .build();
        client.start();
        return client;
    }

    @Test
    void curatorLocksExcludeOnlyTheirTeamAndLeaveNoContainers() throws Exception {
        try (CuratorFramework a = curator("a");
                CuratorFramework b = curator("b")) {
            InterProcessMutex first = new InterProcessMutex(a, "/locks/stock");
            first.acquire();
            assertThat(new InterProcessMutex(b, "/locks/stock").acquire(0, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(new InterProcessMutex(a, "/locks/stock").acquire(0, TimeUnit.SECONDS))
                    .isFalse();
            first.release();
            Conditions.await(
                    "the sweep", DEADLINE, () -> a.checkExists().forPath("/locks") == null);
        }
    }

    @Test
    void aClientMayLogInLateButNeedsRightsInItsHome() throws Exception {
        node.createUser("homeless", "SERVICE", "team-a");
        try (ZooKeeper client = node.zooKeeper()) {
            assertThatThrownBy(() -> client.exists("/", false))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            client.addAuthInfo("digest", digest("homeless"));
            assertThatThrownBy(() -> client.exists("/", false))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            client.addAuthInfo("digest", digest("a"));
            create(client, "/late", CreateMode.EPHEMERAL);
            node.api("a", "GET /coordination/znodes?path=/late", "", 200);
        }
        node.api("homeless", "POST /coordination/counters/visits", "{}", 403);
    }

    private static void awaitExpiry(ZooKeeper client) {
        Conditions.await(
                "the expiry",
                DEADLINE,
                () -> {
                    assertThat(isServed(client)).isFalse();
                    return !client.getState().isAlive();
                });
    }

    @Test
    void aSessionExpiresWhenTheHomeOfItsUserChanges() throws Exception {
        node.createUser("moved", "SERVICE");
        try (ZooKeeper client = node.zooKeeper("moved")) {
            create(client, "/leader", CreateMode.EPHEMERAL);
            node.createTeamUser("moved", "SERVICE", "team-a");
            awaitExpiry(client);
            node.api(ROOT, "GET /coordination/znodes?path=/leader", "", 404);
        }
    }

    @Test
    void aUserOfAnotherNamespaceCannotContinueASession() throws Exception {
        try (ZooKeeper owner = node.zooKeeper("a")) {
            create(owner, "/resumed", CreateMode.EPHEMERAL);
            try (ZooKeeper other =
                    new ZooKeeper(
                            "127.0.0.1:" + node.port("zookeeper"),
                            40_000,
                            _ -> {},
                            owner.getSessionId(),
                            owner.getSessionPasswd())) {
                other.addAuthInfo("digest", digest("b"));
                awaitExpiry(other);
            }
        }
    }

    private static String openSession(String user) throws Exception {
        return node.api(user, "POST /coordination/sessions", "{'timeoutMs':40000}", 201)
                .replaceFirst("(?s).*\"session\":\"([^\"]+)\".*", "$1");
    }

    @Test
    void locksCachesAndFiltersStayApart() throws Exception {
        for (String user : USERS) {
            String request = "{'session':'%s','data':'of %s'}".formatted(openSession(user), user);
            node.api(user, "PUT /coordination/locks/nightly", request, 200);
            node.api(user.equals("a") ? "b" : "a", "PUT /coordination/locks/other", request, 404);
            node.api(user, "GET /coordination/caches/prices/tea", "", 404);
            node.api(
                    user,
                    "PUT /coordination/caches/prices/tea",
                    "{'value':'of %s'}".formatted(user),
                    200);
            assertThat(node.api(user, "GET /coordination/filters/seen?key=x", "", 200))
                    .contains("false");
            node.api(user, "POST /coordination/filters/seen", "{'add':['x'],'expected':10}", 200);
        }
        assertThat(node.api("a", "GET /coordination/locks", "", 200))
                .contains("of a")
                .doesNotContain("of b", "of plain");
        assertThat(node.api("a", "GET /coordination/caches/prices/tea", "", 200)).contains("of a");

        node.createTeamUser("viewer", "VIEWER", "team-a");
        node.api("a", "PUT /coordination/znodes?path=/next", "{}", 200);
        assertThat(node.api("viewer", "POST /coordination/znodes/export", "{}", 200))
                .contains("/next", "/zookeeper/quota")
                .doesNotContain("/mainstay");
        node.api("viewer", "GET /coordination/znodes?path=/mainstay/cache/prices/tea", "", 403);
    }

    @Test
    void aFencingTokenIsCheckedInThePublishersHome() throws Exception {
        String token =
                node.api(
                                "a",
                                "PUT /coordination/locks/fence",
                                "{'session':'%s'}".formatted(openSession("a")),
                                200)
                        .replaceAll("\\D", "");
        node.permit("a");
        node.permit("b");
        publishWithFence("a", token);
        assertThatThrownBy(() -> publishWithFence("b", token))
                .hasStackTraceContaining("PRECONDITION_FAILED");
    }

    private static void publishWithFence(String user, String token) throws Exception {
        try (var connection = node.amqp(user, "/")) {
            var channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish(
                    "",
                    "none",
                    new AMQP.BasicProperties.Builder()
                            .headers(Map.of("x-fence", "fence:" + token))
                            .build(),
                    new byte[0]);
            channel.waitForConfirmsOrDie(DEADLINE.toMillis());
        }
    }

    @Test
    void quotasRejectNewZnodesLocksAndCounters() throws Exception {
        node.createTeamUser("small", "OPERATOR", "small");
        node.api(
                ROOT,
                "PUT /namespaces/small",
                "{'quotas':{'znodes':1,'locks':1,'counters':1}}",
                200);
        try (ZooKeeper client = node.zooKeeper("small")) {
            create(client, "/one", CreateMode.PERSISTENT);
            assertThatThrownBy(() -> create(client, "/two", CreateMode.PERSISTENT))
                    .isInstanceOf(KeeperException.BadArgumentsException.class);
        }
        String session = "{'session':'%s'}".formatted(openSession("small"));
        node.api("small", "PUT /coordination/locks/one", session, 200);
        node.api("small", "POST /coordination/counters/one", "{}", 200);
        node.api("small", "POST /coordination/ids", "{}", 200);

        assertThat(node.api("small", "PUT /coordination/znodes?path=/two", "{}", 409))
                .contains("'small'", "1 znodes");
        assertThat(node.api("small", "POST /coordination/caches/c/k", "{}", 409))
                .contains("1 znodes");
        assertThat(node.api("small", "PUT /coordination/locks/two", session, 409))
                .contains("1 locks");
        assertThat(node.api("small", "POST /coordination/counters/two", "{}", 409))
                .contains("1 counters");
        assertThat(node.api(ROOT, "DELETE /namespaces/small", "", 409))
                .contains("znodes: 1", "locks: 1", "counters: 1");
    }
}
