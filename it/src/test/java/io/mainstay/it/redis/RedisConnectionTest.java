package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/// Tests the commands about connections and the server, pipelining and limits.
@Timeout(120)
class RedisConnectionTest {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    @AutoClose private static EmbeddedNode node;
    @AutoClose private RawRedisSocket client;
    @AutoClose private RawRedisSocket other;

    @BeforeAll
    static void start(@TempDir Path home) {
        node =
                EmbeddedNode.start(
                        home,
                        "redis.advertised-host=redis.example:7777",
                        "redis.report-cluster-enabled=true");
    }

    @BeforeEach
    void connect() throws IOException {
        client = new RawRedisSocket(node.redisPort());
        other = new RawRedisSocket(node.redisPort());
    }

    private void awaitClient(String id, Predicate<String> line) {
        Conditions.await(
                "client " + id, DEADLINE, () -> line.test(other.call("CLIENT LIST ID " + id)));
    }

    private String clientId() throws IOException {
        return client.call("CLIENT ID").substring(1);
    }

    @Test
    void pipelineKeepsItsOrderAcrossServerCommands() throws IOException {
        assertThat(
                        client.call(
                                        "SELECT 3",
                                        "INCR n",
                                        "PING",
                                        "GET none",
                                        "HELLO 3",
                                        "GET none",
                                        "INCR n",
                                        "NOPE",
                                        "RESET",
                                        "GET n",
                                        "QUIT",
                                        "PING")
                                .split(" \\| "))
                .extracting(reply -> reply.split(" ")[0])
                .containsExactly(
                        "+OK",
                        ":1",
                        "+PONG",
                        "$-1",
                        "%7",
                        "_",
                        ":2",
                        "-ERR",
                        "+RESET",
                        "$-1",
                        "+OK",
                        RawRedisSocket.CLOSED);
    }

    @Test
    void serverCommandsAreQueuedInATransactionOrAbortIt() throws IOException {
        assertThat(
                        client.call(
                                "MULTI",
                                "PING",
                                "CLIENT SETNAME tx",
                                "INCR tx",
                                "CLIENT GETNAME",
                                "EXEC"))
                .endsWith("+QUEUED | *4 +PONG +OK :1 tx");
        assertThat(client.call("MULTI", "INCR tx", "SUBSCRIBE a", "EXEC", "GET tx"))
                .contains("-EXECABORT")
                .endsWith("| 1");
    }

    @Test
    void onlyAResp3SubscriberMayRunCommands() throws IOException {
        assertThat(client.call("SUBSCRIBE news", "PSUBSCRIBE n*", "PING", "GET a"))
                .startsWith("*3 subscribe news :1 | *3 psubscribe n* :2 | *2 pong | -ERR");
        other.call("HELLO 3");
        assertThat(
                        other.call(
                                "SSUBSCRIBE shard",
                                "PUBLISH news hi",
                                "PUBSUB NUMSUB news",
                                "PUBSUB CHANNELS ne*"))
                .isEqualTo(">3 ssubscribe shard :1 | :2 | *2 news :1 | *1 news");
        assertThat(client.read()).isEqualTo("*3 message news hi");
        assertThat(client.read()).isEqualTo("*4 pmessage n* news hi");
        assertThat(client.call("UNSUBSCRIBE", "PUNSUBSCRIBE", "UNSUBSCRIBE", "SPUBLISH shard a"))
                .isEqualTo(
                        "*3 unsubscribe news :1 | *3 punsubscribe n* :0 | *3 unsubscribe $-1 :0 | :1");
        assertThat(other.read()).isEqualTo(">3 smessage shard a");
    }

    @Test
    void blockedClientIsUnblockedOrKilled() throws IOException {
        String id = clientId();
        client.send("BLPOP empty 0", "BLPOP empty 0");
        awaitClient(id, line -> line.contains("flags=b"));
        assertThat(other.call("CLIENT UNBLOCK " + id + " ERROR")).isEqualTo(":1");
        assertThat(client.read()).startsWith("-UNBLOCKED");
        assertThat(other.call("CLIENT KILL ID " + id)).isEqualTo(":1");
        assertThat(client.read()).isEqualTo(RawRedisSocket.CLOSED);
    }

    @Test
    void disconnectedClientPopsNothing() throws IOException {
        String id = clientId();
        client.send("BLPOP jobs 0");
        client.close();
        awaitClient(id, String::isEmpty);
        assertThat(other.call("RPUSH jobs a", "PING", "LPOP jobs")).isEqualTo(":1 | +PONG | a");
    }

    @Test
    void halfClosedClientReceivesItsElement() throws IOException {
        client.send(
                "RPUSH half-closed a b",
                "BLPOP half-closed 0",
                "RPUSH half-closed c",
                "BLPOP absent 0",
                "DEL half-closed");
        client.shutdownOutput();
        assertThat(List.of(client.read(), client.read(), client.read(), client.read()))
                .containsExactly(":2", "*2 half-closed a", ":2", RawRedisSocket.CLOSED);
        assertThat(other.call("LRANGE half-closed 0 -1")).isEqualTo("*2 b c");
    }

    @Test
    void clusterClientsFindChannelsAndScriptsWithoutKeys() throws IOException {
        assertThat(client.call("COMMAND INFO ssubscribe")).contains("+pubsub", ":1 :-1 :1");
        assertThat(client.call("COMMAND GETKEYS EVAL x 0 a")).isEqualTo("*0");
    }

    @Test
    void commandsBeforeTheEndOfInputAreAnswered() throws IOException {
        client.send("INCR half\r\n".repeat(20_000));
        client.shutdownOutput();
        for (int i = 1; i <= 20_000; i++) {
            assertThat(client.read()).isEqualTo(":" + i);
        }
        assertThat(client.read()).isEqualTo(RawRedisSocket.CLOSED);
    }

    @Test
    void clientThatDoesNotReadIsThrottled() throws IOException {
        String id = clientId();
        client.call("SETRANGE big 999999 x");
        client.send("GET big\r\n".repeat(100) + "SET behind 1");
        awaitClient(id, line -> line.matches("(?s).* omem=3\\d{7} .*"));
        assertThat(other.call("EXISTS behind")).isEqualTo(":0");
        for (int i = 0; i < 100; i++) {
            assertThat(client.read().length()).isEqualTo(1_000_000);
        }
        assertThat(client.read()).isEqualTo("+OK");
    }

    @Test
    void subscriberThatDoesNotReadIsDisconnected() throws IOException {
        String id = clientId();
        for (int i = 1; i <= 100; i++) {
            client.call("PSUBSCRIBE flood" + "*".repeat(i));
        }
        Conditions.await(
                "the disconnect",
                DEADLINE,
                () -> other.call("PUBLISH flood " + "a".repeat(60_000)).equals(":0"));
        awaitClient(id, String::isEmpty);
    }

    @Test
    void oversizedRequestFailsWithoutADisconnect() throws IOException {
        client.send("*2", "$3", "GET", "$63000000", "a".repeat(63_000_000));
        assertThat(client.read())
                .startsWith("-ERR")
                .contains(client.call("CONFIG GET proto-max-bulk-len").replaceAll(".* ", ""));
        assertThat(client.call("INCR before", "*1\r\nx", "PING"))
                .startsWith(":1 | -ERR Protocol error")
                .endsWith(RawRedisSocket.CLOSED);
    }

    @Test
    void httpRequestIsDropped() throws IOException {
        client.send("POST / HTTP/1.1", "Host: localhost", "", "SET posted 1");
        assertThat(client.read()).isEqualTo(RawRedisSocket.CLOSED);
        assertThat(other.call("EXISTS posted")).isEqualTo(":0");
    }

    @Test
    void evictionPolicyIsSetForTheSelectedDatabase() throws IOException {
        assertThat(
                        client.call(
                                "SELECT 5",
                                "CONFIG SET maxmemory-policy volatile-ttl",
                                "CONFIG SET maxmemory 100mb",
                                "CONFIG GET MAXMEMORY*"))
                .isEqualTo(
                        "+OK | +OK | +OK | *4 maxmemory 104857600 maxmemory-policy volatile-ttl");
        assertThat(other.call("CONFIG GET maxmemory-policy")).endsWith("noeviction");
    }

    @ParameterizedTest
    @CsvSource({
        "CONFIG SET appendonly no, appendonly",
        "CLIENT PAUSE 1, pause",
        "ACL SETUSER a, setuser",
        "LATENCY LATEST, latency",
        "SENTINEL FAILOVER a, failover"
    })
    void unsupportedRequestIsRejectedByName(String command, String name) throws IOException {
        assertThat(client.call(command)).startsWith("-ERR").contains("'" + name + "'");
    }

    @Test
    void commandsAreDescribed() throws IOException {
        assertThat(
                        client.call(
                                "COMMAND INFO mset",
                                "COMMAND GETKEYS mset a 1 b 2",
                                "CLUSTER KEYSLOT a{foo}b",
                                "WAITAOF 1 0 0"))
                .startsWith("*1 *10 mset :-3")
                .contains("+write", ":1 :-1 :2")
                .endsWith("*2 a b | :12182 | *2 :1 :0");
    }

    @Test
    void discoveryNamesTheAdvertisedAddress() throws IOException {
        assertThat(client.call("CLUSTER SLOTS"))
                .startsWith("*1 *3 :0 :16383 *4 redis.example :7777");
        try (var sentinel = new RawRedisSocket(node.sentinelPort())) {
            assertThat(sentinel.call("SENTINEL GET-MASTER-ADDR-BY-NAME any", "ROLE", "GET a"))
                    .startsWith("*2 redis.example 7777 | *2 sentinel *1 mymaster | -ERR");
        }
    }

    @Test
    void clientsAndKeysAppearInMetricsAndTheAdminApi() throws Exception {
        assertThat(client.call("CLIENT SETNAME checkout", "SELECT 9", "SETEX a 1000 b", "INFO all"))
                .contains("db9:keys=1,expires=1", "cmdstat_setex:calls=1,");
        assertThat(TestHttp.get(node.httpUrl() + "/metrics").body())
                .contains(
                        "redis_up 1",
                        "redis_commands_total{cmd=\"setex\"} 1",
                        "redis_db_keys{db=\"db9\"",
                        "redis_memory_used_bytes ",
                        "redis_instance_info{");
        assertThat(TestHttp.get(node.httpUrl() + "/api/v1/traffic/connections").body())
                .contains("checkout");
    }

    @ParameterizedTest
    @CsvSource({"BLPOP fair 0.01, *-1", "LPOP fair, $-1", "DEL fair, :0", "LLEN fair, :0"})
    void blockedClientGoesBeforeTheCommandAfterAPush(String command, String reply)
            throws IOException {
        String id = clientId();
        client.send("BLPOP fair 0");
        awaitClient(id, line -> line.contains("flags=b"));
        assertThat(other.call("LPUSH fair a", command)).isEqualTo(":1 | " + reply);
        assertThat(client.read()).isEqualTo("*2 fair a");
    }

    @Test
    void ownMessageFollowsTheReply() throws IOException {
        client.call("HELLO 3", "SUBSCRIBE own");
        assertThat(client.call("MULTI", "PUBLISH own a", "EXEC")).endsWith("| *1 :1");
        assertThat(client.read()).isEqualTo(">3 message own a");
        assertThat(client.call("PUBLISH own b", "BLPOP never 0"))
                .isEqualTo(":1 | >3 message own b");
    }

    @Test
    void scriptCountsTheReceiversOfItsChannels() throws IOException {
        String script =
                "EVAL \"return 10 * redis.call('publish', KEYS[1], '') + redis.call('spublish', ARGV[1], '')\" 1 counted counted";
        assertThat(other.call(script)).isEqualTo(":0");
        client.call("SUBSCRIBE counted", "PSUBSCRIBE count*", "SSUBSCRIBE counted");
        assertThat(other.call(script, "MULTI", script, "EXEC"))
                .isEqualTo(":21 | +OK | +QUEUED | *1 :21");
    }

    @Test
    void clusterClientsFindTheModeAndTheKeysOfSort() throws IOException {
        assertThat(
                        client.call(
                                "INFO cluster",
                                "COMMAND GETKEYS sort a STORE b STORE c GET store ASC"))
                .contains("cluster_enabled:1")
                .endsWith("| *2 a c");
    }

    @Test
    void scanOfASmallHashWithALongValueHonoursCount() throws IOException {
        client.call("HSET paged a 1 b 2 c 3");
        assertThat(client.call("HSCAN paged 0 COUNT 2 NOVALUES")).isEqualTo("*2 0 *3 a b c");
        client.call("HSET paged c " + "v".repeat(65));
        String[] first = client.call("HSCAN paged 0 COUNT 2 NOVALUES").split(" ", -1);
        assertThat(first[2]).isEqualTo("*2");
        assertThat(client.call("HSCAN paged " + first[1] + " COUNT 2 NOVALUES"))
                .startsWith("*2 0 *1 ")
                .doesNotContain(first[3], first[4]);
    }

    @Test
    void slowLogKeepsExcerpts() throws IOException {
        client.call("CONFIG SET slowlog-log-slower-than 0", "GET " + "k".repeat(130));
        assertThat(
                        client.call(
                                "SLOWLOG GET 1",
                                "CONFIG SET slowlog-log-slower-than -1",
                                "SLOWLOG RESET",
                                "SLOWLOG LEN"))
                .contains("*2 GET kk", "k... (2 more bytes)")
                .endsWith("+OK | +OK | :0");
    }

    @Test
    void invalidationsAreRedirectedToASubscriber() throws IOException {
        try (var subscriber = new RawRedisSocket(node.redisPort())) {
            String id = subscriber.call("CLIENT ID").substring(1);
            subscriber.call("SUBSCRIBE __redis__:invalidate");
            assertThat(
                            client.call(
                                    "CLIENT TRACKING ON REDIRECT " + id,
                                    "GET cached",
                                    "SET cached 1"))
                    .isEqualTo("+OK | $-1 | +OK");
            assertThat(subscriber.read()).isEqualTo("*3 message __redis__:invalidate *1 cached");
        }
    }

    @Test
    void invalidationForAClosingTargetReportsABrokenRedirect() throws IOException {
        try (var subscriber = new RawRedisSocket(node.redisPort())) {
            String id = subscriber.call("CLIENT ID").substring(1);
            client.call("HELLO 3", "CLIENT TRACKING ON REDIRECT " + id, "GET orphaned");
            // The node keeps the socket open for a moment after its last reply.
            subscriber.call("QUIT");
            assertThat(client.call("SET orphaned 1")).isEqualTo("+OK");
            assertThat(client.read()).isEqualTo(">2 tracking-redir-broken :" + id);
            assertThat(client.call("CLIENT TRACKINGINFO")).contains("broken_redirect");
            assertThat(client.call("CLIENT TRACKING ON", "CLIENT TRACKINGINFO"))
                    .doesNotContain("broken_redirect");
        }
    }

    @Test
    void monitorShowsTheCommandsOfEachScriptBehindIt() throws IOException {
        try (var monitor = new RawRedisSocket(node.redisPort())) {
            monitor.call("MONITOR");
            String script = " \"return redis.call('GET', ARGV[1])\" 0 ";
            client.call(
                    "EVAL_RO" + script + "a",
                    "MULTI",
                    "EVAL" + script + "b",
                    "EVAL" + script + "c",
                    "EXEC");
            StringBuilder lines = new StringBuilder();
            while (lines.indexOf("EXEC") < 0) {
                lines.append(monitor.read());
            }
            assertThat(lines.toString().replace("\"", ""))
                    .containsSubsequence(
                            "0 a", "[0 lua] GET a", "0 b", "[0 lua] GET b", "0 c", "[0 lua] GET c");
        }
    }

    @Test
    void monitorShowsOnlyTransactionsThatRun() throws IOException {
        try (var monitor = new RawRedisSocket(node.redisPort())) {
            monitor.call("MONITOR");
            client.call(
                    "MULTI",
                    "DEL discarded",
                    "DISCARD",
                    "MULTI",
                    "SELECT 9",
                    "DEL executed",
                    "EXEC");
            StringBuilder lines = new StringBuilder();
            while (lines.indexOf("EXEC") < 0) {
                lines.append(monitor.read());
            }
            assertThat(lines.toString())
                    .doesNotContain("discarded")
                    .containsPattern("\\[9 \\S+ .DEL. .executed");
        }
    }
}
