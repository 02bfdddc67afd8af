package io.mainstay.keyspace.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.keyspace.api.BlockingWait;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceEvent;
import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.view.Keyspace;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Tests what the comparison with Valkey cannot: time, limits, blocking and WATCH.
class ExecutionTest {

    private Keyspace keyspace = Keyspace.empty(1, 2);
    private long timeMs = 1000;
    private long maxBytes = 1L << 30;
    private Execution last;

    private Execution open() {
        return new Execution(
                keyspace, "default", 0, false, timeMs, 0, maxBytes, new Budget(Budget.MAX_STEPS));
    }

    /// Runs one command, or a transaction of commands that are separated by semicolons.
    private Reply run(String text) {
        List<byte[][]> commands =
                Stream.of(text.split("; "))
                        .map(command -> RandomRedisCommands.encode(List.of(command.split(" "))))
                        .toList();
        last = open();
        Reply reply =
                commands.size() == 1
                        ? last.execute(commands.getFirst())
                        : last.executeAll(commands);
        assertThat(last.internalError()).isNull();
        keyspace = last.keyspace();
        return reply;
    }

    private String error(String text) {
        return ((Reply.Failure) run(text)).message();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void bitsAreCountedAndFoundAcrossChunks(int bit) {
        int size = 8 * 20_000;
        SplittableRandom random = new SplittableRandom(bit);
        List<Integer> rare = random.ints(4, 0, size).distinct().sorted().boxed().toList();
        run("SETBIT k %d 0".formatted(size - 1));
        rare.forEach(position -> run("SETBIT k %d 1".formatted(position)));
        if (bit == 0) {
            run("BITOP NOT k k");
        }
        for (int i = 0; i < 200; i++) {
            int first = i % 2 == 0 ? 0 : random.nextInt(size);
            int last = random.nextInt(first, size);
            List<Integer> within = rare.stream().filter(at -> at >= first && at <= last).toList();

            assertThat(run("BITCOUNT k %d %d BIT".formatted(first, last)))
                    .isEqualTo(
                            Reply.of(bit == 1 ? within.size() : last - first + 1 - within.size()));
            assertThat(run("BITPOS k %d %d %d BIT".formatted(bit, first, last)))
                    .isEqualTo(Reply.of(within.isEmpty() ? -1 : within.getFirst()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET k", "KEYS *", "SCAN 0", "RANDOMKEY", "TTL k", "HGET k f"})
    void readReportsTheDeadlineThatItsReplyDependsOn(String read) {
        Reply absent = run(read);
        run("SET k v PX 10");
        timeMs = 1010;
        assertThat(run(read)).isNotEqualTo(absent);
        assertThat(last.latestExpiredDeadlineMs()).isZero();
        timeMs++;
        assertThat(run(read)).isEqualTo(absent);
        assertThat(last.latestExpiredDeadlineMs()).isEqualTo(1010);
    }

    @Test
    void dueKeysExpireInOrderWithTheirEvents() {
        run("SET a 1 PX 20; SET b 1 PX 10; SET c 1 PX 5; PEXPIRE c 99; SET d 1 PX 5; SET d 2");
        timeMs += 21;
        Execution execution = open();
        execution.setNotifyFlags(NotifyFlags.parse("Kx"));
        assertThat(execution.expireDue(10)).isEqualTo(2);
        assertThat(execution.events())
                .map(event -> ((KeyspaceEvent.Message) event).channel().toString())
                .containsExactly("__keyspace@0__:b", "__keyspace@0__:a");
        assertThat(execution.keyspace().nextDeadlineMs()).isEqualTo(1099);
    }

    @ParameterizedTest
    @CsvSource({
        "SET k 1, SET k 1, true",
        "SET k 1, SET other 1, false",
        "SET k 1, SETNX k 2, false",
        "SET k 1, DEL k, true",
        "SET k 1, EXPIRE k 100, true",
        "SET k 1 PX 1, PING, true",
        "SET k 1, SWAPDB 0 1; SWAPDB 0 1, true",
        "SET old 1, RENAME old k, true",
        "SET other 1, DEL other, false",
        "PING, SET k 1; DEL k, true",
        "PING, SET k 1; FLUSHALL, true",
        "PING, SET k 1 PX 1, true",
        "PING, SELECT 1; SET k 1; DEL k, false"
    })
    void watchSeesEveryChange(String before, String after, boolean isModified) {
        run(before);
        long token = open().watch(0, Bytes.latin1("k"));
        run(after);
        timeMs += 5;
        assertThat(open().isModifiedSince(0, Bytes.latin1("k"), token)).isEqualTo(isModified);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SRANDMEMBER set -9000000000",
                "LCS big big",
                "MGET big big",
                "BITOP OR out big big big"
            })
    void requestOverALimitIsUndone(String command) {
        run("SADD set a; SETRANGE big 40000000 x");
        Keyspace before = keyspace;
        assertThat(error("RPUSH list a; PUBLISH channel a; " + command)).contains("limit");
        assertThat(keyspace).isSameAs(before);
        assertThat(last.events()).isEmpty();
    }

    @Test
    void patternMatchingIsBounded() {
        run("SET " + "a".repeat(200_000) + " 1");
        assertThat(run("KEYS " + "a*".repeat(100) + "b")).isEqualTo(Reply.EMPTY_ARRAY);
        assertThat(error("KEYS *" + "a".repeat(100_000) + "b")).contains("limit");
    }

    @Test
    void memoryLimitRejectsGrowthButNotDeletion() {
        maxBytes = 100;
        assertThat(error("SETBIT huge 4000000000 1")).startsWith("OOM");
        assertThat(run("SET a 1; SET b 2; SET c 3"))
                .isEqualTo(Reply.array(Reply.OK, Reply.OK, Reply.OK));
        assertThat(error("SET d 4")).startsWith("OOM");
        assertThat(error("DEL a; SET d 4")).startsWith("EXECABORT");
        assertThat(run("DEL a b c")).isEqualTo(Reply.of(3));
        assertThat(keyspace.usedBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "BLPOP a b 1.5, SET a 1; DEL a, RPUSH b 1",
        "BZPOPMIN a 1.5, RPUSH a 1, DEL a; ZADD a 1 m",
        "XREAD BLOCK 1500 STREAMS s $, XTRIM s MAXLEN 0, XADD s * f v",
        "XREADGROUP GROUP g c BLOCK 1500 STREAMS s >, XTRIM s MAXLEN 0, DEL s"
    })
    void blockedCommandBecomesReady(String blocking, String unrelated, String waking) {
        run("XADD s * f v; XGROUP CREATE s g $");
        assertThat(run(blocking)).isEqualTo(Reply.NULL_ARRAY);
        BlockingWait wait = last.blockingWait();
        assertThat(wait.timeoutMs()).isEqualTo(1500);
        assertThat(last.events()).isEmpty();
        run(unrelated);
        assertThat(open().isReady(wait)).isFalse();
        run(waking);
        assertThat(last.events())
                .contains(new KeyspaceEvent.KeyReady("default", 0, wait.keys().getLast()));
        assertThat(open().isReady(wait)).isTrue();
        assertThat(open().execute(wait.retry())).isNotEqualTo(Reply.NULL_ARRAY);
    }

    @Test
    void fractionsAreAddedInDecimal() {
        run("SET price 1000");
        assertThat(run("INCRBYFLOAT price 0.1")).isEqualTo(Reply.bulk("1000.1"));
    }

    @Test
    void unsupportedCommandIsRejectedByName() {
        assertThat(error("hexpire k a")).contains("HEXPIRE", "not supported");
        assertThat(error("memory doctor")).contains("MEMORY DOCTOR", "not supported");
    }
}
