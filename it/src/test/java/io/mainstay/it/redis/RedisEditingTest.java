package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Tests the admin API behind the console's key editor and command line, beside a Redis client.
class RedisEditingTest {

    @AutoClose private static EmbeddedNode node;
    @AutoClose private RawRedisSocket client;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = EmbeddedNode.start(home);
    }

    @BeforeEach
    void connect() throws IOException {
        client = new RawRedisSocket(node.redisPort());
        client.call("FLUSHALL");
    }

    private static TestHttp.Response call(String method, String path, String body)
            throws Exception {
        return TestHttp.call(method, node.httpUrl() + "/api/v1/redis/databases/0/" + path, body);
    }

    /// Edits the key `k`, and returns the status.
    private static int edit(String operation, String type, Object... fields) throws Exception {
        Map<Object, Object> body = new HashMap<>(Map.of("operation", operation, "type", type));
        for (int i = 0; i < fields.length; i += 2) {
            body.put(fields[i], fields[i + 1]);
        }
        return call("POST", "key?name=k", JsonMapper.shared().writeValueAsString(body)).status();
    }

    private static JsonNode read() throws Exception {
        return JsonMapper.shared().readTree(call("GET", "key?name=k", "").body());
    }

    private static JsonNode run(String... arguments) throws Exception {
        String body = JsonMapper.shared().writeValueAsString(Map.of("arguments", arguments));
        return JsonMapper.shared().readTree(call("POST", "command", body).body());
    }

    @ParameterizedTest
    @CsvSource({"string,,,", "hash,f,f,g", "list,,0,", "set,,,", "zset,0.1,0.1,inf"})
    void replacingTheOnlyElementKeepsTheTtlAndSucceedsOnce(
            String type, String label, String oldLabel, String newLabel) throws Exception {
        Object[] first = {"label", label, "value", "a", "ttlMs", 9_000_000};
        assertThat(edit("create", type, withoutNulls(first))).isEqualTo(200);
        assertThat(edit("create", type, withoutNulls(first))).isEqualTo(409);
        String deadline = client.call("PEXPIRETIME k");

        Object[] change =
                withoutNulls(
                        "oldLabel", oldLabel, "oldValue", "a", "label", newLabel, "value", "b");
        assertThat(edit("replace", type, change)).isEqualTo(200);
        assertThat(edit("replace", type, change)).isEqualTo(409);
        assertThat(read().get("items").findValuesAsString("value")).containsExactly("b");
        assertThat(client.call("PEXPIRETIME k")).isEqualTo(deadline).isNotEqualTo(":-1");
    }

    private static Object[] withoutNulls(Object... fields) {
        return IntStream.range(0, fields.length)
                .filter(i -> fields[i | 1] != null)
                .mapToObj(i -> fields[i])
                .toArray();
    }

    @Test
    void everyByteSurvivesAnEdit() throws Exception {
        client.call(
                "EVAL \"for i = 0, 255 do redis.call('append', 'k', string.char(i)) end\" 0",
                "APPEND k '\\x41'",
                "COPY k expected",
                "APPEND expected !");
        String shown = read().at("/items/0/value").asString();
        assertThat(edit("replace", "string", "oldValue", shown, "value", shown + "!"))
                .isEqualTo(200);
        assertThat(client.call("STRLEN k", "LCS k expected LEN")).isEqualTo(":261 | :261");
    }

    @Test
    void truncatedValueIsNotSaved() throws Exception {
        client.call("SETRANGE k 70000 x");
        String shown = read().at("/items/0/value").asString();
        assertThat(edit("replace", "string", "oldValue", shown, "value", shown)).isEqualTo(409);
        assertThat(client.call("STRLEN k")).isEqualTo(":70001");
    }

    @Test
    void otherFieldsAreNotOverwrittenAndDeletedKeysNotRevived() throws Exception {
        client.call("HSET k f 1 g 2");
        assertThat(edit("add", "hash", "label", "g", "value", "3")).isEqualTo(409);
        assertThat(
                        edit(
                                "replace",
                                "hash",
                                "oldLabel",
                                "f",
                                "oldValue",
                                "1",
                                "label",
                                "g",
                                "value",
                                "1"))
                .isEqualTo(409);
        client.call("DEL k");
        assertThat(edit("add", "hash", "label", "g", "value", "3")).isEqualTo(409);
    }

    @Test
    void listElementIsRemovedAtItsIndex() throws Exception {
        client.call("RPUSH k a removed b a");
        assertThat(edit("remove", "list", "oldLabel", "2", "oldValue", "a")).isEqualTo(409);
        assertThat(edit("remove", "list", "oldLabel", "3", "oldValue", "a")).isEqualTo(200);
        assertThat(read().get("items").findValuesAsString("value"))
                .containsExactly("a", "removed", "b");
    }

    @Test
    void ttlChangesOnlyIfItIsAsItWasRead() throws Exception {
        client.call("SET k v");
        assertThat(edit("expire", "string", "ttlMs", 9_000_000)).isEqualTo(200);
        assertThat(edit("expire", "string", "ttlMs", 1)).isEqualTo(409);
        assertThat(edit("expire", "string", "oldExpiresAtMs", read().at("/key/expiresAtMs")))
                .isEqualTo(200);
        assertThat(client.call("TTL k")).isEqualTo(":-1");
    }

    @Test
    void invalidEditChangesNothing() throws Exception {
        client.call("ZADD k 1 a");
        assertThat(
                        edit(
                                "replace",
                                "zset",
                                "oldLabel",
                                "1",
                                "oldValue",
                                "a",
                                "label",
                                "high",
                                "value",
                                "b"))
                .isEqualTo(400);
        assertThat(edit("replace", "zset", "label", "2", "value", "a")).isEqualTo(400);
        assertThat(edit("add", "zset", "label", "2", "value", "b", "ttlMs", 5)).isEqualTo(400);
        assertThat(edit("expire", "zset", "ttlMs", 0)).isEqualTo(400);
        assertThat(client.call("ZCARD k", "ZSCORE k a")).isEqualTo(":1 | 1");
    }

    @Test
    void repliesAreNestedEscapedAndBounded() throws Exception {
        assertThat(run("SET", "\"\\\\xff", "v").get("text").asString()).isEqualTo("OK");
        assertThat(run("scan", "0").get("text").asString())
                .isEqualTo("1) \"0\"\n2) 1) \"\\\"\\\\\\xff\"");
        assertThat(run("GET").get("error").asBoolean()).isTrue();

        JsonNode large = run("EVAL", "local t = {} for i = 1, 50000 do t[i] = i end return t", "0");
        assertThat(large.get("truncated").asBoolean()).isTrue();
        assertThat(large.get("text").asString()).hasSizeLessThan(70_000);
    }

    @ParameterizedTest
    @CsvSource({
        "blpop k 0,blocking",
        "XREAD BLOCK 0 STREAMS k $,blocking",
        "XREAD STREAMS block 0,''",
        "subscribe news,needs-connection",
        "MULTI,needs-connection",
        "SELECT 1,needs-connection"
    })
    void commandsThatNeedAConnectionAreRejected(String line, String code) throws Exception {
        assertThat(run(line.split(" ")).path("code").asString("")).isEqualTo(code);
    }

    @Test
    @LongTest
    void editsAndCommandsReachAllShards() throws Exception {
        String api = node.httpUrl() + "/api/v1/";
        String shards = api + "redis/shards?namespace=split";
        TestHttp.call("PUT", api + "namespaces/split", "{}");
        assertThat(TestHttp.call("PUT", shards, "{\"count\":2}").status()).isEqualTo(200);
        Conditions.await(
                "two shards",
                Duration.ofMinutes(1),
                () -> TestHttp.get(shards).body().contains("\"count\":2,\"settled\":true"));

        String create = "{\"operation\":\"create\",\"type\":\"set\",\"value\":\"v\"}";
        for (String key : List.of("a", "b")) {
            assertThat(call("POST", "key?namespace=split&name=" + key, create).status())
                    .isEqualTo(200);
        }
        assertThat(call("POST", "command?namespace=split", "{\"arguments\":[\"DBSIZE\"]}").body())
                .contains("(integer) 2");
        assertThat(client.call("DBSIZE")).isEqualTo(":0");
    }
}
