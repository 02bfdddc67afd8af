package io.mainstay.it.redis;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Compares a node that has no replica of the keys with Valkey.
@LongTest
@Tag("redis-shards")
class RedisRelayDifferentialTest extends RedisDifferentialTest {
    @AutoClose private static TestCluster<EmbeddedNode> cluster;

    @BeforeAll
    static void startCluster(@TempDir Path home) throws Exception {
        cluster = RedisShards.withGateway(home);
    }

    @Override
    int port() {
        return cluster.node(4).redisPort();
    }

    @Override
    int episodes() {
        return Integer.getInteger("episodes", 12);
    }
}
