package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.ValkeyServer;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Sends the same scripts to a node and to Valkey, and compares the replies, including error messages.
class ScriptDifferentialTest {

    private static final int RANDOM_SCRIPTS = Boolean.getBoolean("mainstay.long") ? 10_000 : 1_000;
    private static final int PIPELINE_DEPTH = 50;

    @AutoClose private static ValkeyServer valkey;
    @AutoClose private static EmbeddedNode node;
    private static String describe;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        valkey = new ValkeyServer(home.resolve("valkey"));
        node = EmbeddedNode.start(home.resolve("node"));
        describe = resource("describe.lua");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void fixedScripts(int protocol) throws IOException {
        compare(
                protocol,
                resource("scripts.txt")
                        .lines()
                        .map(line -> eval(line.replace('¶', '\n')))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void randomScripts(int protocol) throws IOException {
        RandomLuaScripts scripts = new RandomLuaScripts(protocol);
        compare(
                protocol,
                Stream.generate(() -> eval("=" + scripts.next())).limit(RANDOM_SCRIPTS).toList());
    }

    @Test
    void scriptCommands() throws IOException {
        compare(
                2,
                """
                SCRIPT FLUSH ASYNC
                EVALSHA <sha> 0
                SCRIPT LOAD 'return 1'
                SCRIPT EXISTS <sha> other
                SCRIPT SHOW <sha>
                EVALSHA <sha> 2 a
                EVALSHA <sha> -1
                EVALSHA <sha> x
                EVALSHA <sha> 1 a
                SCRIPT FLUSH
                EVALSHA_RO <sha> 0
                EVAL_RO 'return 1' 0
                EVALSHA_RO <sha> 0
                EVAL_RO 'return redis.call("del", "a")' 0
                EVAL_RO "#!lua\\nreturn 1" 0
                SCRIPT LOAD 'return ('
                SCRIPT FLUSH LATER
                SCRIPT KILL
                MULTI
                EVAL 'redis.setresp(3) redis.call("set", "a", 1) redis.call("select", 2) error("late")' 0
                GET a
                EXEC
                """
                        .replace("<sha>", "E0E1F9FABFC9D4800C877A703B823AC0578FF8DB")
                        .lines()
                        .toList());
    }

    private static String eval(String line) {
        String script =
                line.startsWith("=")
                        ? "local function body() " + line.substring(1) + " end\n" + describe
                        : line;
        return "EVAL \""
                + script.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n")
                + "\" 2 k1 k2 10 abc";
    }

    private static void compare(int protocol, List<String> commands) throws IOException {
        List<String> expected = run(valkey.port(), protocol, commands);
        List<String> actual = run(node.redisPort(), protocol, commands);
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            // Mainstay has the wording of Redis 7.2, which Valkey has since shortened.
            String reply =
                    actual.get(i)
                            .replaceAll("script: \\p{XDigit}{40},", "script:")
                            .replace(" Please use EVAL.", "");
            if (!reply.equals(expected.get(i))) {
                differences.add(
                        "%n%s%n  Valkey:   %s%n  Mainstay: %s"
                                .formatted(
                                        commands.get(i).replaceFirst("-- Describes.*", ""),
                                        expected.get(i),
                                        reply));
            }
        }
        assertThat(differences).isEmpty();
    }

    private static List<String> run(int port, int protocol, List<String> commands)
            throws IOException {
        try (RawRedisSocket client = new RawRedisSocket(port)) {
            assertThat(client.call("HELLO " + protocol, "FLUSHALL")).endsWith("+OK");
            List<String> replies = new ArrayList<>();
            while (replies.size() < commands.size()) {
                int end = Math.min(commands.size(), replies.size() + PIPELINE_DEPTH);
                client.send(commands.subList(replies.size(), end).toArray(String[]::new));
                while (replies.size() < end) {
                    replies.add(client.read());
                }
            }
            assertThat(replies).doesNotContain(RawRedisSocket.CLOSED);
            return replies;
        }
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = ScriptDifferentialTest.class.getResourceAsStream("/redis/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
