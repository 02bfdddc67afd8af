package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.redis.RawRedisSocket;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Tests logins on the Redis ports, the isolation of namespaces, and the end of access.
@Timeout(120)
class RedisLoginTest {
    private static final String PASSWORD = " '" + SecuredNode.PASSWORD + "'";

    @AutoClose private static SecuredNode node;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        node = new SecuredNode(home, Map.of("redis-sentinel.anonymous", "true"));
        node.createTeamUser("shop", "SERVICE", "team-a");
        node.createTeamUser("lead", "OPERATOR", "team-a");
        node.createTeamUser("default", "SERVICE", "team-b");
    }

    @Test
    void passwordOrTokenLogsIn() throws Exception {
        String token = node.newToken("shop");
        try (var client = new RawRedisSocket(node.port("redis"))) {
            for (String command :
                    List.of("GET a", "HELLO 3", "INFO", "SENTINEL MASTERS", "SUBSCRIBE a")) {
                assertThat(client.call(command)).startsWith("-NOAUTH");
            }
            assertThat(client.call("AUTH shop wrong", "GET a"))
                    .startsWith("-WRONGPASS")
                    .contains("-NOAUTH");
            assertThat(client.call("AUTH root " + token)).startsWith("-WRONGPASS");
            assertThat(client.call("AUTH " + token, "ACL WHOAMI")).isEqualTo("+OK | shop");
            assertThat(client.call("AUTH" + PASSWORD, "ACL WHOAMI")).isEqualTo("+OK | default");
            assertThat(client.call("HELLO 3 AUTH lead" + PASSWORD, "ACL WHOAMI", "RESET", "GET a"))
                    .contains("| lead | +RESET | -NOAUTH");
        }
    }

    @Test
    void anonymousSentinelPortServesOnlyDiscovery() throws Exception {
        try (var client = new RawRedisSocket(node.port("redis-sentinel"))) {
            assertThat(client.call("SENTINEL GET-MASTER-ADDR-BY-NAME a"))
                    .endsWith(" " + node.port("redis"));
            for (String command :
                    List.of("GET a", "MULTI", "CLIENT LIST", "CONFIG GET *", "PUBSUB CHANNELS")) {
                assertThat(client.call(command)).startsWith("-ERR");
            }
            assertThat(client.call("HELLO 3", "INFO all"))
                    .contains("sentinel_masters")
                    .doesNotContain("Keyspace");
        }
    }

    @Test
    void namespacesShareNoKeysChannelsOrClients() throws Exception {
        try (var shop = node.redis("shop");
                var lead = node.redis("lead");
                var stranger = node.redis("default")) {
            shop.call("HELLO 3", "SET cart 1", "SUBSCRIBE orders");
            assertThat(
                            stranger.call(
                                    "GET cart",
                                    "FLUSHALL",
                                    "PUBLISH orders a",
                                    "PUBSUB CHANNELS",
                                    "CLIENT KILL USER shop"))
                    .isEqualTo("$-1 | +OK | :0 | *0 | :0");
            assertThat(stranger.call("INFO keyspace", "CLIENT LIST"))
                    .doesNotContain("db0:", "shop");
            assertThat(shop.call("GET cart", "CLIENT KILL USER lead")).isEqualTo("1 | :0");
            assertThat(lead.call("CLIENT LIST"))
                    .contains("user=shop")
                    .doesNotContain("user=default");
            assertThat(lead.call("CONFIG SET maxmemory 1gb")).startsWith("-NOPERM");
            assertThat(stranger.call("AUTH shop" + PASSWORD, "SET cart 2"))
                    .startsWith("-ERR")
                    .endsWith(RawRedisSocket.CLOSED);
        }
    }

    @Test
    void trackingClientsNoticeThatTheirTargetHasAnotherUser() throws Exception {
        try (var target = node.redis("shop");
                var resp2 = node.redis("shop");
                var resp3 = node.redis("shop")) {
            String id = target.call("CLIENT ID").substring(1);
            resp2.call("CLIENT TRACKING ON REDIRECT " + id, "GET price");
            resp3.call("HELLO 3", "CLIENT TRACKING ON REDIRECT " + id, "GET price");
            assertThat(target.call("HELLO 3 AUTH lead" + PASSWORD, "SET price 2")).endsWith("+OK");

            assertThat(resp3.read()).isEqualTo(">2 tracking-redir-broken :" + id);
            assertThat(resp2.read()).isEqualTo(RawRedisSocket.CLOSED);
            assertThat(target.call("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void idleConnectionsEndWithTheirPermission() throws Exception {
        node.createUser("former", "SERVICE");
        try (var blocked = node.redis("former")) {
            blocked.send("PING", "BLPOP never 0");
            blocked.read();
            node.createUser("former", "VIEWER");
            assertThat(blocked.read()).isEqualTo(RawRedisSocket.CLOSED);
        }
        try (var subscriber = node.redis("former")) {
            subscriber.call("SUBSCRIBE a");
            node.deleteUser("former");
            node.createUser("former", "VIEWER");
            assertThat(subscriber.read()).isEqualTo(RawRedisSocket.CLOSED);
        }
    }

    @Test
    void networkRuleAdmitsClientsThatSendNoCredentials() throws Exception {
        node.api(
                SecuredNode.ROOT,
                "PUT /access",
                "{'open':['redis'],'networks':['127.0.0.1'],'role':'viewer','namespace':'team-a'}",
                200);
        try (var client = new RawRedisSocket(node.port("redis"));
                var mistyped = new RawRedisSocket(node.port("redis"))) {
            assertThat(client.call("GET a", "SET a b")).startsWith("$-1 | -NOPERM");
            assertThat(mistyped.call("AUTH shop wrong", "GET a")).contains("-NOAUTH");
            node.api(
                    SecuredNode.ROOT,
                    "PUT /access",
                    "{'close':['redis'],'networks':['127.0.0.1']}",
                    200);
            assertThat(client.read()).isEqualTo(RawRedisSocket.CLOSED);
        }
    }
}
