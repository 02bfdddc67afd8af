package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.TestHttp;

import redis.clients.jedis.Jedis;

import java.util.List;

/// A Redis function, a HyperLogLog, a geospatial index, and a route whose script reads a key.
final class ScriptContent implements ReleasedData.Content {

    private static Jedis connect(NodeClients clients) {
        Jedis redis =
                new Jedis(
                        "127.0.0.1",
                        clients.node().redisPort(),
                        (int) NodeClients.DEADLINE.toMillis());
        redis.auth(NodeClients.USER, NodeClients.PASSWORD);
        redis.select(2);
        return redis;
    }

    @Override
    public void write(NodeClients clients, String part) throws Exception {
        try (Jedis redis = connect(clients)) {
            redis.functionLoad(
                    """
                    #!lua name=%s
                    redis.register_function('add_%1$s', function(keys)
                      return redis.call('incrby', keys[1], 21)
                    end)"""
                            .formatted(part));
            redis.fcall("add_" + part, List.of("sum-" + part), List.of());
            redis.pfadd("visitors-" + part, "a", "b", "c");
            redis.geoadd("cities-" + part, 13.361389, 38.115556, "Palermo");
            redis.set("greeting-" + part, "hello");
        }
        clients.api(
                "PUT",
                "gateway/routes/script-" + part,
                """
                {'uri':'lb://orders','predicates':['Path=/script-%s'],'filters':[{'name':'RequestScript','args':{'database':'2',\
                'source':'respond(200, redis.call([[GET]], [[greeting-%1$s]]))'}}]}"""
                        .formatted(part));
    }

    @Override
    public void verify(NodeClients clients, String part) throws Exception {
        try (Jedis redis = connect(clients)) {
            assertThat(redis.fcall("add_" + part, List.of("sum-" + part), List.of()))
                    .isEqualTo(42L);
            assertThat(redis.pfcount("visitors-" + part)).isEqualTo(3);
            assertThat(redis.geohash("cities-" + part, "Palermo")).containsExactly("sqc8b49rny0");
        }
        String url =
                clients.get("overview").at("/addresses/gateway").asString() + "/script-" + part;
        assertThat(TestHttp.get(url).body()).isEqualTo("hello");
    }
}
