package io.mainstay.keyspace.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.NamespaceQuota;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.service.PlainCommands;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Blocked pops and subscribers of several nodes. Each command runs on a machine restored from a snapshot.
class ClusterClientEditorTest {
    private final KeyspaceMachine machine = new KeyspaceMachine(1 << 20);
    private long offset;
    private long timeMs = 1_000;

    @BeforeEach
    void initialize() {
        apply(new KeyspaceCommand.Initialize(3, 5, 1 << 20));
        assertThat(call("PFADD k a")).asString().contains("unknown command");
        assertThat(machine.writtenVersion()).isOne();
        apply(new KeyspaceCommand.SetMaster(1));
    }

    private Object apply(KeyspaceCommand command) {
        ByteBuffer snapshot = ByteBuffer.allocate(1 << 19);
        machine.snapshot(snapshot::put);
        machine.restore(machine.writtenVersion(), snapshot.flip());
        return PlainCommands.valueOf(machine.apply(++offset, timeMs, command).reply().reply());
    }

    private static KeyspaceCommand.Execute execute(String words) {
        return new KeyspaceCommand.Execute(
                "default",
                0,
                false,
                false,
                NamespaceQuota.UNLIMITED,
                false,
                List.of(),
                List.of(KeyspaceCommand.Invocation.of(PlainCommands.arguments(words.split(" ")))));
    }

    private Object call(String words) {
        return apply(execute(words));
    }

    private Object pop(int node, long ticket, String words) {
        return apply(
                new KeyspaceCommand.Pop(
                        new KeyspaceCommand.NodeRun(node, node),
                        ticket,
                        false,
                        Long.MAX_VALUE,
                        execute(words)));
    }

    @Test
    void pushServesTheOldestWaitersBeforeAnyOtherCommand() {
        pop(2, 1, "BLPOP other list 0");
        pop(1, 1, "BLMOVE list next LEFT LEFT 0");
        pop(3, 1, "BRPOP next 0");
        assertThat(call("RPUSH list a b")).isEqualTo(2L);
        assertThat(call("EXISTS list next")).isEqualTo(0L);
        assertThat(pop(3, 1, "BRPOP next 0")).isEqualTo(List.of("next", "b"));
        assertThat(pop(1, 1, "BLMOVE list next LEFT LEFT 0")).isEqualTo("b");
        assertThat(pop(2, 1, "BLPOP other list 0")).isEqualTo(List.of("list", "a"));
    }

    @Test
    void unclaimedElementsOfAFailedNodeReturnInOrder() {
        pop(2, 1, "BLPOP list 0");
        pop(2, 2, "BLMPOP 0 1 list LEFT COUNT 2");
        pop(2, 3, "BLMOVE list next LEFT LEFT 0");
        call("RPUSH list a b c d e");
        pop(2, 1, "BLPOP list 0");
        apply(new KeyspaceCommand.DropClients(2, true));
        assertThat(call("LRANGE list 0 -1")).isEqualTo(List.of("b", "c", "d", "e"));
        assertThat(call("EXISTS next")).isEqualTo(0L);
        assertThat(machine.frozenState().clients().usedBytes()).isZero();
    }

    @Test
    void nodeThatWasUnreachableReturnsWhatItDidNotDeliver() {
        call("ZADD set 1 a 2 b");
        call("PEXPIREAT set 5000");
        pop(2, 1, "BZPOPMIN set 0");
        pop(2, 2, "BZPOPMIN set 0");
        apply(new KeyspaceCommand.DropClients(2, false));
        assertThat(call("EXISTS set")).isEqualTo(0L);
        apply(new KeyspaceCommand.ReleaseTickets(2, List.of(1L), List.of(2L)));
        assertThat(call("ZRANGE set 0 -1 WITHSCORES")).isEqualTo(List.of("b", "2"));
        assertThat(call("PEXPIRETIME set")).isEqualTo(5_000L);
    }

    private void abandon(int node, long ticket) {
        apply(new KeyspaceCommand.ReleaseTickets(node, List.of(), List.of(ticket)));
    }

    @ParameterizedTest
    @CsvSource({
        "DEL k, ''",
        "FLUSHDB, ''",
        "LTRIM k 1 0, ''",
        "EXPIRE k 0, ''",
        "PEXPIRE k 500, ''",
        "SET k v PX 500, ''",
        "RENAME other k, x",
        "LREM k 1 a, b",
        "'EVAL return(redis.call(''LREM'',''k'',0,''b'')) 0', a",
        "LREM k 1 x, a b",
        "LTRIM k 100 -1, a b",
        "PEXPIRE k 500 XX, a b",
        "PEXPIRE k 5000, a b",
        "DEL other, a b",
        "RPUSH k c, a b c"
    })
    void deletionsReachPoppedListElements(String command, String expected) {
        call("RPUSH other x");
        pop(2, 1, "BLMPOP 0 1 k LEFT COUNT 2");
        call("RPUSH k a b");
        call(command);
        timeMs += 1_000;
        abandon(2, 1);
        assertThat(wordsOf("LRANGE k 0 -1")).isEqualTo(expected);
        assertThat(machine.frozenState().clients().usedBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "ZREM k x a, b c",
        "ZREMRANGEBYSCORE k (1 2, a c",
        "ZREMRANGEBYLEX k [b +, a",
        "ZREMRANGEBYRANK k 0 -1, ''",
        "ZREMRANGEBYRANK k 0 0, a b",
        "ZUNIONSTORE k 1 absent, ''"
    })
    void deletionsReachPoppedMembers(String command, String expected) {
        call("ZADD k 1 a 2 b 3 c");
        pop(2, 1, "BZMPOP 0 1 k MIN COUNT 2");
        call(command);
        abandon(2, 1);
        assertThat(wordsOf("ZRANGE k 0 -1")).isEqualTo(expected);
    }

    private String wordsOf(String command) {
        return String.join(" ", ((List<?>) call(command)).stream().map(String::valueOf).toList());
    }

    @Test
    void deletionAffectsNeitherTheWaitingClientNorLaterPops() {
        pop(2, 1, "BLPOP k 0");
        pop(2, 2, "BLPOP k 0");
        call("RPUSH k a");
        assertThat(call("DEL k")).isEqualTo(0L);
        call("RPUSH k b");
        assertThat(call("PEXPIREAT k 5000")).isEqualTo(0L);
        assertThat(pop(2, 1, "BLPOP k 0")).isEqualTo(List.of("k", "a"));
        abandon(2, 2);
        abandon(2, 1);
        assertThat(wordsOf("LRANGE k 0 -1")).isEqualTo("b");
        assertThat(call("PEXPIRETIME k")).isEqualTo(5_000L);
    }

    private static String read(String consumer) {
        return "XREADGROUP GROUP g " + consumer + " BLOCK 0 STREAMS s >";
    }

    private static String idsIn(Object reply) {
        return Pattern.compile("(\\d+)-0")
                .matcher(String.valueOf(reply))
                .results()
                .map(id -> id.group(1))
                .collect(Collectors.joining(" "));
    }

    @Test
    void blockedConsumersGetTheEntriesOfTheWriteThatWakesThem() {
        call("XGROUP CREATE s g 0 MKSTREAM");
        pop(3, 1, read("first"));
        pop(2, 1, read("second"));
        for (int id = 1; id <= 3; id++) {
            call("XADD s MAXLEN 1 " + id + " field value");
        }
        assertThat(idsIn(call(read("late")))).isEqualTo("3");
        assertThat(pop(2, 1, read("second"))).hasToString("[[s, [[2-0, [field, value]]]]]");
        assertThat(idsIn(pop(3, 1, read("first")))).isEqualTo("1");
        assertThat(pop(3, 1, read("first"))).asString().contains("already claimed");
    }

    @Test
    void lastDeliveriesToAFailedNodeAreUndone() {
        call("XGROUP CREATE s g 0 MKSTREAM");
        pop(2, 1, read("first"));
        pop(2, 2, read("second NOACK"));
        call("XADD s 1 f v");
        call("XADD s 2 f v");
        apply(new KeyspaceCommand.DropClients(2, true));
        assertThat(wordsOf("XINFO GROUPS s"))
                .contains("pending, 0", "last-delivered-id, 0-0", "lag, 2");
        assertThat(idsIn(call(read("late")))).isEqualTo("1 2");
        assertThat(machine.frozenState().clients().usedBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "dead, PING, 1 3",
        "dead NOACK, PING, 1 3",
        "dead, XACK s g 1, 3",
        "dead, XDEL s 1, 3",
        "dead, XAUTOCLAIM s g live 0 0, 3",
        "dead, XREADGROUP GROUP g dead STREAMS s 0, 3",
        "dead NOACK, XGROUP SETID s g $, 3",
        "dead, XGROUP SETID s g 0, 1 2 3",
        "dead, XGROUP CREATE s other 0, 1 3"
    })
    void earlierDeliveryReturnsUnlessAClientHasTakenIt(
            String consumer, String command, String expected) {
        for (boolean returnsFirst : List.of(true, false)) {
            call("DEL s");
            call("XGROUP CREATE s g 0 MKSTREAM");
            pop(2, 1, read(consumer));
            call("XADD s 1 f v");
            call("XADD s 2 f v");
            assertThat(idsIn(call(read("live")))).isEqualTo("2");
            if (returnsFirst) {
                abandon(2, 1);
            }
            call(command);
            abandon(2, 1);
            call("XADD s 3 f v");
            assertThat(idsIn(call(read("live")))).isEqualTo(expected);
            assertThat(call(read("live"))).isNull();
        }
    }

    @Test
    void returnedEntryOutlivesItsConsumer() {
        call("XGROUP CREATE s g 0 MKSTREAM");
        pop(2, 1, read("dead"));
        call("XADD s 1 f v");
        call("XADD s 2 f v");
        call(read("live"));
        abandon(2, 1);
        assertThat(call("XGROUP DELCONSUMER s g dead")).isEqualTo(0L);
        assertThat(idsIn(call(read("live")))).isEqualTo("1");
    }

    @Test
    void entryBeyondTheTicketsLimitIsReadByTheConsumersNode() {
        call("XGROUP CREATE s g 0 MKSTREAM");
        pop(2, 1, read("c"));
        call("XADD s 1 f " + "v".repeat((int) machine.memory().maxClientBytes()));
        assertThat(machine.frozenState().clients().usedBytes()).isZero();
        assertThat(idsIn(pop(2, 1, read("c")))).isEqualTo("1");
    }

    @Test
    void entryForManyGroupsIsHeldOnceAndSurvivesATrim() {
        String read = "XREADGROUP GROUP %d c BLOCK 0 STREAMS s >";
        for (int group = 1; group <= 40; group++) {
            call("XGROUP CREATE s " + group + " 0 MKSTREAM");
            pop(2, group, read.formatted(group));
        }
        call("XADD s 1 f " + "v".repeat(50_000));
        call("XADD s MAXLEN 1 2 f v");
        assertThat(machine.frozenState().clients().usedBytes())
                .isLessThan(machine.memory().maxClientBytes());
        for (int group = 1; group <= 40; group++) {
            assertThat(idsIn(pop(2, group, read.formatted(group)))).isEqualTo("1");
        }
    }

    @Test
    void scriptCountsTheSubscribersOfAllNodes() {
        for (int node = 1; node <= 2; node++) {
            apply(
                    new KeyspaceCommand.SetSubscribers(
                            new KeyspaceCommand.NodeRun(node, node),
                            1,
                            List.of(
                                    new KeyspaceCommand.SubscriberCount(
                                            "default",
                                            SubscriptionKind.PATTERN,
                                            Bytes.latin1("n*"),
                                            node),
                                    new KeyspaceCommand.SubscriberCount(
                                            "default",
                                            SubscriptionKind.CHANNEL,
                                            Bytes.latin1("news"),
                                            10))));
        }
        assertThat(call("EVAL return(redis.call('PUBLISH','ne'..'ws','')) 0")).isEqualTo(23L);
        apply(new KeyspaceCommand.DropClients(2, false));
        assertThat(call("PUBLISH news m")).isEqualTo(11L);
    }

    @Test
    void upgradedKeyspaceKeepsTheFlagThatItsDigestCovers() {
        call("GET k");
        assertThat(machine.frozenState().clients().predatesRoles()).isTrue();
    }
}
