package io.mainstay.it.redis;

import io.mainstay.testkit.Conditions;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.StringJoiner;

/// Blocks seeded clients one after another, sends one pipeline of writes, and records all replies.
final class BlockingEpisode {
    private static final int CLIENTS = 5;
    private static final int WRITES = 10;

    /// `#` stands for an increasing number.
    private static final List<String> BLOCKING =
            List.of(
                    "XREADGROUP GROUP g c# BLOCK 0 STREAMS s >",
                    "XREADGROUP GROUP g c# BLOCK 0 COUNT 1 STREAMS s >",
                    "XREADGROUP GROUP g c BLOCK 0 COUNT 2 STREAMS s >",
                    "XREADGROUP GROUP g c# BLOCK 0 NOACK STREAMS s >",
                    "XREADGROUP GROUP h c# BLOCK 0 STREAMS s >",
                    "BLPOP l m 0",
                    "BLMOVE l m LEFT RIGHT 0");

    /// Blocks last, and alone on `t`, because Valkey does not keep its place among the others.
    private static final String TWO_STREAMS =
            "XREADGROUP GROUP g c BLOCK 0 COUNT 2 STREAMS t s > >";

    private static final List<String> WRITING =
            List.of(
                    "XADD s # f v",
                    "XADD s # f v;XDEL s #",
                    "XADD s MAXLEN 1 # f v",
                    "XADD t # f v",
                    "MULTI;XADD s #-1 f v;XADD s #-2 f v;XADD s #-3 f v;XADD t # f v;EXEC",
                    "MULTI;XADD s # f v;XREADGROUP GROUP g inside STREAMS s >;EXEC",
                    "XREADGROUP GROUP g late COUNT 1 STREAMS s >",
                    "XPENDING s g",
                    "MULTI;XGROUP SETID s g 0;XADD s # f v;EXEC",
                    "XGROUP DESTROY s h;XGROUP CREATE s h 0",
                    "DEL t;XGROUP CREATE t g 0 MKSTREAM",
                    "SET t v;DEL t;XGROUP CREATE t g 0 MKSTREAM",
                    "RPUSH l a# b#",
                    "SET m v;RPUSH l #;DEL m");

    private BlockingEpisode() {}

    static String run(int port, long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        StringJoiner transcript = new StringJoiner("\n");
        Map<String, RawRedisSocket> blocked = new LinkedHashMap<>();
        try (var writer = new RawRedisSocket(port)) {
            writer.call(
                    "FLUSHALL",
                    "XGROUP CREATE s g 0 MKSTREAM",
                    "XGROUP CREATE s h 0",
                    "XGROUP CREATE t g 0 MKSTREAM");
            for (int i = 1; i <= CLIENTS; i++) {
                var client = new RawRedisSocket(port);
                blocked.put(client.call("CLIENT ID").substring(1), client);
                client.call("HELLO " + (2 + random.nextInt(2)));
                String command = i == CLIENTS ? TWO_STREAMS : pick(random, BLOCKING, i);
                transcript.add(command);
                client.send(command);
                String count = "blocked_clients:" + i;
                Conditions.await(
                        count,
                        Duration.ofMinutes(1),
                        () -> writer.call("INFO clients").contains(count));
            }
            StringJoiner writes = new StringJoiner(";");
            for (int i = 1; i <= WRITES; i++) {
                writes.add(pick(random, WRITING, i));
            }
            transcript.add(writes.toString()).add(writer.call(writes.toString().split(";", -1)));
            for (var client : blocked.entrySet()) {
                writer.call("CLIENT UNBLOCK " + client.getKey());
                transcript.add(client.getValue().read());
            }
            return transcript
                    .add(writer.call("XPENDING s g", "XPENDING s h", "XPENDING t g", "LLEN l"))
                    .toString();
        } finally {
            for (RawRedisSocket client : blocked.values()) {
                client.close();
            }
        }
    }

    private static String pick(SplittableRandom random, List<String> commands, int number) {
        return commands.get(random.nextInt(commands.size())).replace("#", Integer.toString(number));
    }
}
