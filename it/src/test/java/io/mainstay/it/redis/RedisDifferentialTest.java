package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.keyspace.rules.RandomRedisCommands;
import io.mainstay.testkit.ValkeyServer;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Sends the same seeded commands to a node and to Valkey, and compares each reply and the keyspace
/// events of each command. `-Depisodes=N` sets the number of episodes per protocol version.
class RedisDifferentialTest {

    private static final int EPISODES =
            Integer.getInteger("episodes", Boolean.getBoolean("mainstay.long") ? 160 : 16);
    private static final int COMMANDS_PER_EPISODE = 400;
    private static final int PIPELINE_DEPTH = 50;

    /// Separates the events of consecutive commands.
    private static final String MARKER = "__key_marker";

    @AutoClose private static ValkeyServer valkey;
    @AutoClose private static EmbeddedNode node;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        assumeTrue(
                ValkeyServer.program("valkey-server").isPresent()
                        || System.getenv("MAINSTAY_CI") != null,
                "skipped: package valkey-server");
        valkey = new ValkeyServer(home.resolve("valkey"));
        node = EmbeddedNode.start(home.resolve("node"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void repliesAndEventsEqualValkeys(int protocol) throws IOException {
        Map<String, String> differences = new TreeMap<>();
        for (int episode = 0; episode < EPISODES; episode++) {
            long seed = protocol * 1_000_000L + episode;
            List<List<String>> commands = RandomRedisCommands.episode(seed, COMMANDS_PER_EPISODE);
            List<String> expected = run(valkey.port(), protocol, commands);
            List<String> actual = run(node.redisPort(), protocol, commands);
            for (int i = 0; i < commands.size(); i++) {
                if (!expected.get(i).equals(actual.get(i))) {
                    List<String> command = commands.get(i);
                    differences.putIfAbsent(
                            command.getFirst(),
                            "%nseed %d, command %d: %.200s%s"
                                    .formatted(
                                            seed,
                                            i,
                                            command,
                                            describe(expected.get(i), actual.get(i))));
                    break;
                }
            }
        }
        assertThat(differences.values()).isEmpty();
    }

    private static String describe(String expected, String actual) {
        int from = Math.max(0, Arrays.mismatch(expected.toCharArray(), actual.toCharArray()) - 100);
        return "%n  Valkey:   %.250s%n  Mainstay: %.250s"
                .formatted(expected.substring(from), actual.substring(from));
    }

    /// Runs the commands on empty databases, and returns the reply and the events of each.
    private static List<String> run(int port, int protocol, List<List<String>> commands)
            throws IOException {
        try (RawRedisSocket client = new RawRedisSocket(port);
                RawRedisSocket subscriber = new RawRedisSocket(port)) {
            assertThat(
                            client.call(
                                    "HELLO " + protocol,
                                    "FLUSHALL",
                                    "CONFIG SET notify-keyspace-events AEn"))
                    .endsWith("+OK | +OK");
            subscriber.call("PSUBSCRIBE __key*");
            boolean[] isQueued = new boolean[commands.size()];
            List<String> requests = new ArrayList<>();
            for (int i = 0; i < commands.size(); i++) {
                String name = commands.get(i).getFirst();
                isQueued[i] =
                        name.equals("MULTI") || (i > 0 && isQueued[i - 1] && !name.equals("EXEC"));
                requests.add(
                        encode(commands.get(i))
                                + (isQueued[i] ? "PING" : "PUBLISH " + MARKER + " end"));
            }
            List<String> outcomes = new ArrayList<>();
            for (int i = 0; i < commands.size(); i++) {
                if (i % PIPELINE_DEPTH == 0) {
                    client.send(
                            requests.stream().skip(i).limit(PIPELINE_DEPTH).toArray(String[]::new));
                }
                RespValue reply = ReplyMask.apply(commands.get(i), client.readValue());
                client.readValue();
                outcomes.add(
                        reply
                                + " "
                                + (isQueued[i]
                                        ? List.of()
                                        : readEvents(subscriber, port == valkey.port())));
            }
            return outcomes;
        }
    }

    private static List<String> readEvents(RawRedisSocket subscriber, boolean isValkey)
            throws IOException {
        List<String> events = new ArrayList<>();
        while (true) {
            String event = subscriber.readValue().items().subList(2, 4).toString();
            if (event.contains(MARKER)) {
                return events;
            }
            // For a deadline in the past, Valkey 9 sends "expired" where Redis 7.2 sends "del".
            events.add(isValkey ? event.replace(":expired", ":del") : event);
        }
    }

    private static String encode(List<String> command) {
        return command.stream()
                .map(argument -> "$" + argument.length() + "\r\n" + argument + "\r\n")
                .collect(Collectors.joining("", "*" + command.size() + "\r\n", ""));
    }
}
