package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.ProgramOutput;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.ValkeyServer;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;

/// Runs `mainstay redis` against a node, with Valkey as the source of imports.
class RedisAdminTest {

    /// Writes each type with several pages of elements.
    private static final String FILL =
            """
            for i = 1, 650 do
              local bytes = string.char(i % 256) .. i
              redis.call('set', 'key:' .. bytes, bytes)
              redis.call('hset', 'hash', bytes, i)
              redis.call('sadd', 'set', bytes)
              redis.call('rpush', 'list', bytes)
              redis.call('zadd', 'zset', 1 / (i - 1), bytes)
              redis.call('xadd', 'stream', i, 'f', bytes, 'f', '')
            end
            redis.call('set', '', '')
            redis.call('setbit', 'bitmap', 3 * 2 ^ 20 - 1, 1)
            redis.call('rpush', 'large', ('x'):rep(2e6))
            redis.call('xgroup', 'create', 'stream', 'workers', 0)
            redis.call('xgroup', 'create', 'stream', 'import', '$')
            redis.call('xgroup', 'createconsumer', 'stream', 'workers', 'idle')
            redis.call('xreadgroup', 'group', 'workers', 'a', 'count', 230, 'streams', 'stream', '>')
            redis.call('xclaim', 'stream', 'workers', 'b', 0, '7-0', 'idle', 9e6, 'retrycount', 4)
            redis.call('xdel', 'stream', '650-0')
            redis.call('xadd', 'drained', 'maxlen', 0, 77, 'f', 'v')
            redis.call('xgroup', 'create', 'unused', 'workers', 0, 'mkstream')
            return redis.call('expire', 'hash', 5000)
            """;

    /// Describes every key, with times rounded to 1000 s.
    private static final String DUMP =
            """
            local function sorted(t) table.sort(t) return t end
            local call, dump = redis.call, {}
            local read = {
              string = function(k) return call('get', k) end,
              list = function(k) return call('lrange', k, 0, -1) end,
              set = function(k) return sorted(call('smembers', k)) end,
              zset = function(k) return call('zrange', k, 0, -1, 'withscores') end,
              hash = function(k) local f = sorted(call('hkeys', k)) return {f, call('hmget', k, unpack(f))} end,
              stream = function(k)
                local groups = call('xinfo', 'groups', k)
                for _, g in ipairs(groups) do
                  g[1] = call('xpending', k, g[2], '-', '+', 999)
                  for _, p in ipairs(g[1]) do p[3] = math.floor(p[3] / 1e6 + 0.5) end
                end
                return {call('xrange', k, '-', '+'), groups, {unpack(call('xinfo', 'stream', k), 7, 12)}}
              end}
            for i, k in ipairs(sorted(call('keys', '*'))) do
              dump[i] = {k, call('ttl', k) / 1000 + 0.5, redis.sha1hex(cmsgpack.pack(read[call('type', k).ok](k)))}
            end
            return dump
            """;

    @TempDir static Path home;
    @AutoClose private static ValkeyServer valkey;
    @AutoClose private static EmbeddedNode node;
    @AutoClose private RawRedisSocket source;
    @AutoClose private RawRedisSocket target;

    @BeforeAll
    static void start() throws IOException {
        valkey = new ValkeyServer(home.resolve("valkey"));
        node = EmbeddedNode.start(home.resolve("node"));
    }

    @BeforeEach
    void connect() throws IOException {
        source = new RawRedisSocket(valkey.port());
        target = new RawRedisSocket(node.redisPort());
        source.call("FLUSHALL");
        target.call("FLUSHALL");
    }

    private static String eval(RawRedisSocket client, String script) throws IOException {
        return client.call("EVAL \"" + script.replace('\n', ' ') + "\" 0");
    }

    /// Checks a command's exit code, and returns its output.
    private static String cli(int exitCode, String line) {
        CliRunner.Result result =
                new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                        .run(line.replace("SOURCE", "127.0.0.1:" + valkey.port()).split(" "));
        assertThat(result.exitCode()).as(line + ": " + result.err()).isEqualTo(exitCode);
        return result.out() + result.err();
    }

    private static String cli(String line) {
        return cli(ExitCode.OK, line);
    }

    private static List<Object> items(String line) {
        return List.copyOf(CliJson.list(CliJson.parse(cli(line + " -o json")), "items"));
    }

    @Test
    @LongTest
    void guideCopiesAllTypesBack() throws Exception {
        TestTools.require("python:redis");
        assertThat(eval(target, FILL)).isEqualTo(":1");
        target.call("SELECT 5", "SET other 5", "SELECT 0");
        target.call(
                "FUNCTION LOAD REPLACE \"#!lua name=shop\\nredis.register_function('seven', function() return 7 end)\"");
        String[] copy = {
            TestTools.require("python3"),
            "../examples/from-redis/copy_keys.py",
            "redis://127.0.0.1:" + node.redisPort(),
            "redis://127.0.0.1:" + valkey.port()
        };

        assertThat(ProgramOutput.of(home, Map.of(), copy)).isEqualTo("Copied 661 keys");

        assertThat(eval(source, DUMP)).isEqualTo(eval(target, DUMP));
        assertThat(source.call("SELECT 5", "GET other", "FCALL seven 0")).isEqualTo("+OK | 5 | :7");
        assertThat(ProgramOutput.of(home, Map.of(), copy)).contains("not empty");
        source.call("FUNCTION FLUSH");
        target.call("FUNCTION FLUSH");
    }

    @Test
    void importKeepsAllTypesTtlsAndConsumerGroups() throws IOException {
        assertThat(eval(source, FILL)).isEqualTo(":1");
        source.call("SELECT 5", "SET other 5", "SELECT 0");
        String expected = eval(source, DUMP);
        assertThat(expected).startsWith("*660 ");

        assertThat(cli("redis import SOURCE")).contains("661 keys");
        assertThat(eval(target, DUMP)).isEqualTo(expected);

        cli(ExitCode.CONFLICT, "redis import SOURCE");
        cli(ExitCode.USAGE, "redis import --merge 127.0.0.1:" + node.redisPort());
        cli("redis import SOURCE --merge");
        assertThat(eval(target, DUMP)).isEqualTo(expected);
        assertThat(target.call("SELECT 5", "GET other")).isEqualTo("+OK | 5");
    }

    @Test
    void importNamesWhatItCannotCopy() throws IOException {
        source.call(
                "HSET plain f v",
                "HSET expiring f v",
                "HEXPIRE expiring 5000 FIELDS 1 f",
                "PFADD visitors a",
                "XADD s 1 f v",
                "XGROUP CREATE s g 0",
                "XREADGROUP GROUP g c STREAMS s >",
                "XDEL s 1");
        eval(source, "redis.call('rpush', 'huge', 'first', ('x'):rep(9e6))");

        assertThat(cli(ExitCode.FAILED, "redis import SOURCE"))
                .contains("expiring:", "huge:", "pending");
        assertThat(target.call("EXISTS plain visitors s", "EXISTS expiring huge"))
                .isEqualTo(":3 | :0");
    }

    @Test
    void importDetectsWriters() throws Exception {
        eval(source, FILL);
        FutureTask<String> running =
                new FutureTask<>(() -> cli(ExitCode.CONFLICT, "redis import SOURCE --match key:*"));
        Thread.ofPlatform().start(running);
        while (!running.isDone()) {
            source.call("INCR busy");
        }
        assertThat(running.get()).contains("--allow-writers");
    }

    @Test
    void importLogsInOverTlsWithReadPermissions() throws Exception {
        TestCertificate tls = TestCertificate.create(home.resolve("tls"), "EC");
        int port = ReservedPorts.reserve();
        assertThat(
                        source.call(
                                "CONFIG SET tls-cert-file %s tls-key-file %s tls-auth-clients no tls-port %d"
                                        .formatted(tls.certificate(), tls.key(), port),
                                "ACL SETUSER reader on >secret ~* +@read +info +select",
                                "SET k v"))
                .isEqualTo("+OK | +OK | +OK");
        String untrusted = "redis import rediss://127.0.0.1:" + port + " --redis-user reader";
        String trusted = untrusted + " --redis-ca " + tls.certificate();
        assertThat(cli(ExitCode.FAILED, untrusted)).contains("--redis-ca");
        cli(ExitCode.AUTH, trusted);

        CliRunner.Result result =
                new CliRunner(home)
                        .run(
                                Map.of(
                                        "MAINSTAY_SERVER",
                                        node.httpUrl(),
                                        "REDISCLI_AUTH",
                                        "secret"),
                                trusted.split(" "));
        assertThat(target.call("GET k")).as(result.err()).isEqualTo("v");
    }

    @Test
    void keysAndValuesArePagedCompletely() throws IOException {
        assertThat(items("redis list")).isEmpty();
        eval(target, FILL);
        assertThat(items("redis list key:*")).hasSize(650).doesNotHaveDuplicates();
        for (String key : List.of("hash", "set", "list", "zset", "stream")) {
            assertThat(items("redis show --max 999 " + key))
                    .hasSize(key.equals("stream") ? 649 : 650)
                    .doesNotHaveDuplicates();
        }
        assertThat(cli("redis show large")).contains("truncated");
        assertThat(cli("redis list key:?255")).contains("key:\\xff255");
        cli("redis delete key:\\xff255");
        cli(ExitCode.NOT_FOUND, "redis show key:\\xff255");
        cli(ExitCode.USAGE, "redis list --db 16");

        target.call("SET 'a\\x41;+' literal");
        assertThat(cli("redis list a*")).contains("a\\x5cx41;+");
        assertThat(cli("redis show a\\x5cx41;+")).contains("literal");
    }

    @Test
    void memoryLimitStopsAnImport() throws IOException {
        eval(source, FILL);
        cli(ExitCode.USAGE, "redis limit 9999GiB");
        cli("redis limit 64KiB");
        try {
            assertThat(target.call("CONFIG GET maxmemory")).endsWith("65536");
            assertThat(cli(ExitCode.CONFLICT, "redis import SOURCE")).contains("incomplete", "OOM");
            cli("redis eviction allkeys-lru --db 0");
            assertThat(cli(ExitCode.CONFLICT, "redis import SOURCE --merge"))
                    .contains("incomplete", "evicted");
        } finally {
            cli("redis eviction noeviction --db 0");
            cli("redis limit auto");
        }
    }

    @Test
    void namespaceIsDeletedOnlyWithoutKeysAndLosesItsPolicies() throws IOException {
        source.call("MSET shop:1 a other b");
        cli("namespace create shop");
        cli("redis import SOURCE --namespace shop --db 0=3 --match shop:*");
        cli(ExitCode.USAGE, "redis eviction allkeys-fifo --db 3 --namespace shop");
        cli("redis eviction volatile-ttl --db 3 --namespace shop");
        assertThat(cli("redis status --namespace shop")).containsPattern("3 +1 +0 .* volatile-ttl");
        assertThat(cli("redis status")).doesNotContain("volatile-ttl");
        assertThat(items("redis list --db 3")).isEmpty();

        assertThat(cli(ExitCode.CONFLICT, "namespace delete shop")).contains("redis-bytes");
        cli("redis delete shop:1 --db 3 --namespace shop");
        cli("namespace delete shop");
        cli("namespace create shop");
        assertThat(cli("redis status --namespace shop")).doesNotContain("volatile-ttl");
    }
}
