package io.mainstay.it.gateway;

import static io.mainstay.it.gateway.GatewayScenario.DEADLINE;
import static io.mainstay.it.gateway.GatewayScenario.SECRET;
import static io.mainstay.it.gateway.GatewayScenario.bearer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.redis.RedisShards;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisCluster;

import java.nio.file.Path;

/// A script on a node that holds no Redis keys.
@LongTest
class ScriptClusterTest {

    private static final int USERS = 8;

    @Test
    void sessionsAreReadFromOtherNodesAndDeniedWithoutAQuorum(@TempDir Path directory)
            throws Exception {
        int port = ReservedPorts.reserve();
        try (TestCluster<EmbeddedNode> cluster =
                TestCluster.embedded(directory, 3, "gateway.enabled=false")) {
            EmbeddedNode edge =
                    cluster.join(
                            "node.roles=gateway", "gateway.enabled=true", "gateway.port=" + port);
            cluster.awaitBalanced();
            try (GatewayScenario gateway = new GatewayScenario(edge, port, directory)) {
                gateway.echo("SYSTEM", "");
                gateway.importTokenCheck();
                RedisShards.cli(cluster.node(1), "split 2");
                RedisShards.await(cluster.nodes(), 2);
                cluster.awaitBalanced();
                for (int user = 0; user < USERS; user++) {
                    assertThat(status(gateway, user)).isEqualTo(401);
                    logIn(cluster.node(1), user);
                    assertThat(status(gateway, user)).isEqualTo(200);
                }

                cluster.stop(2);
                for (int user = 0; user < USERS; user++) {
                    int current = user;
                    Conditions.await(
                            "the failover", DEADLINE, () -> status(gateway, current) == 200);
                }

                cluster.stop(3);
                Conditions.await("a denial", DEADLINE, () -> status(gateway, 0) == 503);
            }
        }
    }

    private static void logIn(EmbeddedNode node, int user) {
        try (JedisCluster redis =
                new JedisCluster(
                        new HostAndPort("127.0.0.1", node.redisPort()),
                        (int) DEADLINE.toMillis())) {
            redis.set("login_tokens:" + user, "session");
        }
    }

    private static int status(GatewayScenario gateway, int user) throws Exception {
        return gateway.status(
                "/system/me",
                "Authorization",
                bearer(512, SECRET, "{'user_key':" + user + ",'user_id':1,'username':'a'}"));
    }
}
