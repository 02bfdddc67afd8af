package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.keyspace.rules.RandomRedisCommands;
import io.mainstay.testkit.ValkeyServer;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        valkey = new ValkeyServer(home.resolve("valkey"));
        node = EmbeddedNode.start(home.resolve("node"));
    }

    int episodes() {
        return EPISODES;
    }

    int port() {
        return node.redisPort();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void repliesAndEventsEqualValkeys(int protocol) throws IOException {
        Map<String, String> differences = new TreeMap<>();
        for (int episode = 0; episode < episodes(); episode++) {
            long seed = protocol * 1_000_000L + episode;
            List<List<String>> commands = RandomRedisCommands.episode(seed, COMMANDS_PER_EPISODE);
            List<String> expected = run(valkey.port(), protocol, commands);
            List<String> actual = run(port(), protocol, commands);
            for (int i = 0; i < commands.size(); i++) {
                if (!isEquivalent(expected.get(i), actual.get(i))) {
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

    @Test
    void blockedClientsAreServedAsByValkey() throws IOException {
        for (int seed = 0; seed < 3 * episodes(); seed++) {
            assertThat(BlockingEpisode.run(port(), seed))
                    .as("seed %d", seed)
                    .isEqualTo(BlockingEpisode.run(valkey.port(), seed));
        }
    }

    @Test
    void pipelinedSubscriptionsAreConfirmedAsByValkey() throws IOException {
        List<String> kinds =
                List.of(
                        "SUBSCRIBE c",
                        "SUBSCRIBE c",
                        "UNSUBSCRIBE c",
                        "PSUBSCRIBE c",
                        "PUNSUBSCRIBE c",
                        "PING ");
        Random random = new Random(1);
        String[] commands =
                Stream.generate(() -> kinds.get(random.nextInt(kinds.size())) + random.nextInt(5))
                        .limit(300)
                        .toArray(String[]::new);
        try (var reference = new RawRedisSocket(valkey.port());
                var ours = new RawRedisSocket(port())) {
            assertThat(ours.call(commands)).isEqualTo(reference.call(commands));
            String[] last = {"SUBSCRIBE a", "SUBSCRIBE b", "*x"};
            assertThat(ours.call(last)).isEqualTo(reference.call(last));
        }
    }

    @Test
    void dumpsMoveInBothDirections() throws IOException {
        for (int seed = 0; seed < Math.max(10, EPISODES / 4); seed++) {
            run(valkey.port(), 2, RandomRedisCommands.episode(seed, COMMANDS_PER_EPISODE));
            try (var reference = new RawRedisSocket(valkey.port());
                    var ours = new RawRedisSocket(port())) {
                for (String key : reference.call("KEYS *").split(" ", -1)) {
                    if (key.matches("\\w+")) {
                        String expected = contentOf(reference, key);
                        assertThat(copy(key, reference, ours))
                                .as("seed %d: %s", seed, key)
                                .matches(actual -> isEquivalent(expected, actual), expected);
                        assertThat(copy(key, ours, reference))
                                .as("seed %d: %s back", seed, key)
                                .isEqualTo(expected);
                    }
                }
            }
        }
    }

    private static String copy(String key, RawRedisSocket from, RawRedisSocket to)
            throws IOException {
        assertThat(
                        to.call(
                                encode(
                                        List.of(
                                                "RESTORE",
                                                key,
                                                "0",
                                                from.call("DUMP " + key),
                                                "REPLACE"))))
                .as(key)
                .isEqualTo("+OK");
        return contentOf(to, key);
    }

    private static String contentOf(RawRedisSocket server, String key) throws IOException {
        String read =
                switch (server.call("TYPE " + key)) {
                    case "+string" -> "GET %s";
                    case "+list" -> "LRANGE %s 0 -1";
                    case "+set" -> "SMEMBERS %s";
                    case "+hash" -> "HGETALL %s";
                    case "+zset" ->
                            key.equals("near") ? "ZRANGE %s 0 -1" : "ZRANGE %s 0 -1 WITHSCORES";
                    default -> "XINFO STREAM %s FULL COUNT 0";
                };
        // First, because Valkey caches the count in the value.
        String count = server.call("PFCOUNT " + key);
        server.send(read.formatted(key));
        return ReplyMask.apply(
                        List.of(read.substring(0, read.indexOf(' ')), "bighash"),
                        server.readValue())
                + count;
    }

    /// Each line of the file has commands for two connections, and starts with an empty keyspace.
    @Test
    void conversationsEqualValkeys() throws IOException {
        List<String> lines =
                Files.readAllLines(Path.of("src/test/resources/redis/conversations.txt")).stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .toList();
        List<String> differences = new ArrayList<>();
        for (String line : lines) {
            String expected = converse(valkey.port(), line);
            String actual = converse(port(), line);
            if (!actual.equals(expected)) {
                differences.add(line + describe(expected, actual));
            }
        }
        assertThat(lines).isNotEmpty();
        assertThat(differences).isEmpty();
    }

    private static String converse(int port, String line) throws IOException {
        try (var client = new RawRedisSocket(port);
                var other = new RawRedisSocket(port)) {
            client.call("HELLO 3", "FLUSHALL", "FUNCTION FLUSH");
            List<String> replies = new ArrayList<>();
            for (String step : line.split(" ; ", -1)) {
                if (step.startsWith("other ")) {
                    replies.add(other.call(step.substring("other ".length())));
                } else if (step.startsWith("send ")) {
                    client.send(step.substring("send ".length()));
                } else {
                    replies.add(step.equals("read") ? client.read() : client.call(step));
                }
            }
            return String.join(" | ", replies);
        }
    }

    /// Valkey 9 knows no lag behind a deleted entry that was trimmed too, where Redis 7.2 computes it.
    private static boolean isEquivalent(String expected, String actual) {
        String lag = "\"lag\", (:-?\\d+|\\$-1|_)";
        return expected.equals(actual)
                || (expected.matches("(?s).*\"lag\", [$_].*")
                        && expected.replaceAll(lag, "").equals(actual.replaceAll(lag, "")));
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
