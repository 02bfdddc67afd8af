package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.util.SafeEncoder;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Redis keys of every type, a TTL, a consumer group with a pending entry, a transaction and a script.
final class KeyspaceContent implements ReleasedData.Content {

    private static final String SCRIPT = "return(redis.call('incrby',KEYS[1],21))";

    private static final List<String> WRITES =
            List.of(
                    "SET string 值",
                    "SET expiring v EXAT 4102444800",
                    "SET deleted v",
                    "DEL deleted",
                    "RPUSH list a b c",
                    "LPOP list",
                    "HSET hash field v",
                    "SADD set member",
                    "ZADD sorted 2 b 1.5 a",
                    "XADD stream 1-1 f a",
                    "XADD stream 2-1 f b",
                    "XGROUP CREATE stream g 0",
                    "XREADGROUP GROUP g worker COUNT 1 STREAMS stream >",
                    "MULTI",
                    "SETBIT bits 100 1",
                    "EVAL " + SCRIPT + " 1 counter",
                    "EXEC");

    private static final Map<String, String> REPLIES =
            Map.of(
                    "MGET string deleted", "[值, null]",
                    "EXPIRETIME expiring", "4102444800",
                    "LRANGE list 0 -1", "[b, c]",
                    "HMGET hash field", "[v]",
                    "SMEMBERS set", "[member]",
                    "ZRANGE sorted 0 -1 WITHSCORES", "[a, 1.5, b, 2]",
                    "XRANGE stream - +", "[[1-1, [f, a]], [2-1, [f, b]]]",
                    "XPENDING stream g", "[1, 1-1, 1-1, [[worker, 1]]]",
                    "BITPOS bits 1", "100",
                    "DBSIZE", "9");

    /// Each part has its own database.
    private static Jedis connect(NodeClients clients, String part) {
        Jedis redis =
                new Jedis(
                        "127.0.0.1",
                        clients.node().redisPort(),
                        (int) NodeClients.DEADLINE.toMillis());
        redis.auth(NodeClients.USER, NodeClients.PASSWORD);
        redis.select(part.equals(ReleasedData.TAIL) ? 0 : 1);
        return redis;
    }

    private static String call(Jedis redis, String command) {
        String[] words = command.split(" ");
        return String.valueOf(
                SafeEncoder.encodeObject(
                        redis.sendCommand(
                                Protocol.Command.valueOf(words[0]),
                                Arrays.copyOfRange(words, 1, words.length))));
    }

    @Override
    public void write(NodeClients clients, String part) {
        try (Jedis redis = connect(clients, part)) {
            WRITES.forEach(command -> call(redis, command));
            clients.facts().put("script-" + part, redis.scriptLoad(SCRIPT + "--" + part));
        }
    }

    @Override
    public void verify(NodeClients clients, String part) {
        try (Jedis redis = connect(clients, part)) {
            REPLIES.forEach(
                    (command, reply) ->
                            assertThat(call(redis, command)).as(command).isEqualTo(reply));
            assertThat(redis.evalsha(clients.facts().getProperty("script-" + part), 1, "counter"))
                    .isEqualTo(42L);
        }
    }
}
