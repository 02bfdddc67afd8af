package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.RemotingWireClient.lockBody;
import static io.mainstay.it.rocketmq.RemotingWireClient.queueFields;
import static io.mainstay.it.rocketmq.RemotingWireClient.sendFields;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.rocketmq.stock.StockClients;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Plays the members of a group that subscribe differently, request by request.
@Timeout(180)
class MixedSubscriptionsTest {
    private static final int OFFSET_MOVED = 21;

    private static EmbeddedNode node;

    /// The name of the topic and of the group.
    private final String name = UUID.randomUUID().toString();

    private final String queue = queueFields(name, name);

    @AutoClose private RemotingWireClient old;
    @AutoClose private RemotingWireClient canary;
    @AutoClose private RemotingWireClient outsider;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = EmbeddedNode.start(home);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void connect() throws Exception {
        old = client();
        canary = client();
        outsider = client();
        for (String tag : List.of("a", "b", "c", "a")) {
            RemotingWireClient.idOf(outsider.send(name, "TAGS:" + tag, tag));
        }
    }

    private static RemotingWireClient client() throws IOException {
        return new RemotingWireClient(node.rocketMqAddress());
    }

    private void join(String oldTags, String newTags) throws Exception {
        old.withTags(oldTags).heartbeat("old", name, name);
        canary.withTags(newTags).heartbeat("new", name, name, "audit");
    }

    private void leave(RemotingWireClient member) throws Exception {
        member.call(35, "clientID=any&consumerGroup=" + name);
    }

    private String pull(RemotingWireClient member, long offset) throws Exception {
        var response = member.call(11, queue + "&sysFlag=0&queueOffset=" + offset);
        return response.getCode() == 0
                ? String.join("", StockClients.bodies(RemotingWireClient.messages(response)))
                : "";
    }

    private void commit(RemotingWireClient member, long offset) throws Exception {
        member.succeed(15, queue + "&commitOffset=" + offset);
    }

    private long committed(RemotingWireClient member) throws Exception {
        return Long.parseLong(member.call(14, queue).getExtFields().get("offset"));
    }

    /// Commits as the Java clients do.
    private void writeCommit(RemotingWireClient member, long offset) throws Exception {
        var request = member.request(15, queue + "&commitOffset=" + offset, new byte[0]);
        request.markOnewayRPC();
        member.write(request);
    }

    /// Also waits until the node has stored the result.
    private void commitLate(RemotingWireClient member, long offset) throws Exception {
        writeCommit(member, offset);
        leave(member);
    }

    private String restart(RemotingWireClient member, String tags) throws Exception {
        member.withTags(tags).heartbeat("restarted-" + tags, name, name);
        return pull(member, committed(member));
    }

    private void resetToStart() throws Exception {
        outsider.succeed(222, "queueId=0&offset=0&topic=%s&group=%1$s".formatted(name));
    }

    private void resetToStart(boolean isByAdminApi) throws Exception {
        if (isByAdminApi) {
            InProcessCli cli = new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()));
            assertThat(cli.run("group", "reset", name, name, "--to=earliest").err()).isEmpty();
        } else {
            resetToStart();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitAfterUnregisteringCountsForTheMembersFilter(boolean isInPull) throws Exception {
        join("b", "a");
        commit(canary, 1);
        assertThat(pull(old, 0)).isEqualTo("b");

        leave(old);
        if (isInPull) {
            old.call(11, queue + "&sysFlag=5&queueOffset=4&commitOffset=4");
        } else {
            commitLate(old, 4);
        }

        assertThat(restart(old, "b")).isEmpty();
        assertThat(pull(canary, committed(canary))).isEqualTo("a");
    }

    @Test
    void commitAfterAllHaveUnregisteredSkipsNoMessageOfAnotherFilter() throws Exception {
        join("b", "a");
        assertThat(pull(old, 0)).isEqualTo("b");

        leave(canary);
        leave(old);
        commitLate(old, 4);

        assertThat(restart(canary, "a")).isEqualTo("aa");
        assertThat(restart(old, "b")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitAfterUnregisteringDoesNotUndoAReset(boolean isResetFirst) throws Exception {
        join("b", "a");
        commit(old, 4);
        commit(canary, 4);

        if (isResetFirst) {
            resetToStart();
            leave(old);
        } else {
            leave(old);
            resetToStart();
        }
        commitLate(old, 4);

        assertThat(restart(old, "b")).isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateCommitOfTheLastMemberDoesNotUndoAReset(boolean isByAdminApi) throws Exception {
        old.withTags("b").heartbeat("old", name, name);
        commit(old, 4);
        leave(old);

        resetToStart(isByAdminApi);
        writeCommit(old, 0);
        commitLate(old, 4);

        assertThat(restart(old, "b")).isEqualTo("b");
    }

    @ParameterizedTest
    @CsvSource({"false, a", "true, a", "false, a||b", "true, a||b"})
    void filterThatReturnsLateAfterAResetGetsItsUnconsumedMessages(
            boolean isByAdminApi, String tags) throws Exception {
        join("b||c", tags);
        commit(old, 4);
        commit(canary, 4);
        leave(old);
        leave(canary);

        resetToStart(isByAdminApi);
        assertThat(restart(old, "b||c")).isEqualTo("bc");
        commit(old, 4);

        assertThat(restart(canary, tags)).isEqualTo("aa");
    }

    @ParameterizedTest
    @ValueSource(strings = {"heartbeat", "query", "pull"})
    void memberThatUnregistersBeforeItsFirstCommitKeepsItsPosition(String last) throws Exception {
        join("b", "a");
        outsider.withTags("c").heartbeat("third", name, name);
        switch (last) {
            case "query" -> assertThat(committed(outsider)).isZero();
            case "pull" -> assertThat(pull(outsider, committed(outsider))).isEqualTo("c");
            default -> {}
        }

        leave(outsider);
        commit(old, 4);
        commit(canary, 4);

        assertThat(restart(outsider, "c")).isEqualTo("c");
    }

    @Test
    void lateCommitDoesNotMoveTheGroupBackToACoveredFilter() throws Exception {
        join("a", "a||b");
        commit(old, 1);
        leave(old);
        commit(canary, 4);
        leave(canary);

        commitLate(canary, 4);

        assertThat(committed(outsider)).isEqualTo(4);
    }

    @Test
    void explicitCommitAfterUnregisteringReplacesAReset() throws Exception {
        old.heartbeat("old", name, name);
        commit(old, 4);
        resetToStart();
        leave(old);

        commit(old, 2);

        assertThat(committed(outsider)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"query", "pull", "commit"})
    void nextConsumerOnAConnectionDoesNotCommitForTheFormerFilter(String first) throws Exception {
        join("b", "a");
        commit(canary, 1);
        assertThat(pull(old, 0)).isEqualTo("b");
        leave(old);
        RemotingWireClient.idOf(outsider.send(name, "TAGS:c", "c"));

        switch (first) {
            case "query" -> committed(old);
            case "pull" -> pull(old, 0);
            default -> {}
        }
        commitLate(old, first.equals("commit") ? 5 : 4);

        assertThat(restart(old, "b")).isEqualTo("b");
    }

    @Test
    void formerMembersCountTowardsTheLimitOfTheirConnection() throws Exception {
        join("b", "a");
        commit(canary, 1);
        assertThat(pull(old, 0)).isEqualTo("b");
        leave(old);

        // Each of these counts about 480 KB of the connection's 4 MiB.
        old.withTags("t".repeat(30_000));
        for (int group = 0; group < 9; group++) {
            assertThat(old.heartbeat("old", name + group, name).getCode()).isZero();
            old.succeed(35, "clientID=old&consumerGroup=" + name + group);
        }
        commitLate(old, 4);

        assertThat(restart(old, "b")).isEqualTo("b");
    }

    @Test
    void resetByTheAdminApiIsRejectedWhileMembersWouldOverwriteIt() throws Exception {
        InProcessCli cli = new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()));
        String[] reset = {"group", "reset", name, name, "--to=earliest"};
        old.heartbeat("old", name, name);
        commit(old, 4);

        assertThat(cli.run(reset).err()).contains("mqadmin resetOffsetByTime");
        assertThat(committed(old)).isEqualTo(4);
        leave(old);
        assertThat(cli.run(reset).err()).isEmpty();
        assertThat(committed(outsider)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"*, *, bca", "a, b||c, abc"})
    void resetOutlastsTheCommitsOfMembersThatHaveNotFollowedYet(
            String oldTags, String newTags, String replayed) throws Exception {
        join(oldTags, newTags);
        commit(old, 4);
        commit(canary, 4);

        outsider.succeed(222, "queueId=0&offset=1&topic=%s&group=%1$s".formatted(name));
        old.awaitRequest(220);
        canary.awaitRequest(220);
        commit(old, 4);
        commit(old, 1);
        commit(canary, 4);

        assertThat(List.of(committed(old), committed(canary))).containsOnly(1L);
        assertThat(pull(old, 1) + pull(canary, 1)).isEqualTo(replayed);
        commit(old, 4);
        commit(canary, 4);
        assertThat(committed(outsider)).isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({"*, *, bca, bca", "a, b||c, a, bc"})
    void seekReplaysTheMessagesOfTheMembersFilter(
            String oldTags, String newTags, String ofOld, String ofNew) throws Exception {
        old.asPullConsumer();
        canary.asPullConsumer();
        join(oldTags, newTags);
        commit(old, 4);
        commit(canary, 4);
        assertThat(committed(old)).isEqualTo(4);

        assertThat(pull(old, 1)).isEqualTo(ofOld);
        // This one seeks before its first query.
        canary.succeed(31, queue);
        assertThat(pull(canary, 1)).isEqualTo(ofNew);
        commit(old, 2);
        assertThat(committed(old)).isEqualTo(2);
    }

    @Test
    void pullConsumersThatDoNotSeekShareTheMessages() throws Exception {
        old.asPullConsumer();
        canary.asPullConsumer();
        join("*", "*");
        assertThat(List.of(committed(old), committed(canary))).containsOnly(0L);

        String ofOld = pull(old, 0);
        assertThat(ofOld + pull(canary, 0)).isEqualTo("abca");
        commit(ofOld.isEmpty() ? canary : old, 4);
        assertThat(pull(ofOld.isEmpty() ? old : canary, 0)).isEmpty();
    }

    @Test
    void pullConsumerThatReconnectsRepeatsNothingOfAnotherMember() throws Exception {
        old.asPullConsumer();
        canary.asPullConsumer();
        join("*", "*");
        boolean isOldOwner = !pull(old, committed(old)).isEmpty();
        commit(isOldOwner ? old : canary, 4);

        try (var _ = old;
                var _ = canary) {
            old = client().asPullConsumer();
            canary = client().asPullConsumer();
            join("*", "*");
        }
        RemotingWireClient follower = isOldOwner ? canary : old;
        assertThat(pull(follower, 0)).isEmpty();
        assertThat(pull(follower, 0)).as("after a lost response").isEmpty();
        assertThat(pull(isOldOwner ? old : canary, 2)).as("the owner's own offset").isEqualTo("ca");

        follower.succeed(31, queue);
        assertThat(pull(follower, 0)).as("a seek").isEqualTo("abca");
    }

    /// Deploys a filter that consumes "b" and "c", and then takes it out of service.
    private void deployAndStop(String newTags) throws Exception {
        join("a||b", newTags);
        commit(old, 0);
        leave(old);
        commit(canary, 4);
        leave(canary);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 30_000})
    void returningFilterSkipsWhatALongFilterHasConsumed(int chars) throws Exception {
        deployAndStop("b||c||" + "x".repeat(chars));

        old.heartbeat("old", name, name);
        StockClients.await()
                .untilAsserted(() -> assertThat(pull(old, committed(old))).isEqualTo("aa"));
    }

    @Test
    void returningFilterSkipsConsumedMessagesWithoutAnOffsetQuery() throws Exception {
        deployAndStop("b||c");

        // A consumer that moves to another node continues at the offset that it has in memory.
        old.heartbeat("old", name, name);
        assertThat(pull(old, 0)).isEqualTo("aa");
    }

    private boolean lock(RemotingWireClient member, String clientId, int index) throws Exception {
        String body = lockBody(clientId, name, name).replace("'queueId':0", "'queueId':" + index);
        return RemotingWireClient.text(member.call(41, "", body)).contains(name);
    }

    @Test
    void orderlyMemberHandsOverAQueueOnceItHasConsumedItsMessages() throws Exception {
        for (int i = 0; i < 4; i++) {
            outsider.call(310, sendFields(name, "") + "&e=1", "d");
        }
        old.heartbeat("old", name, name);
        for (int index = 0; index < 2; index++) {
            assertThat(lock(old, "old", index)).isTrue();
            assertThat(old.call(11, queue + "&maxMsgNums=2&queueId=" + index).getCode()).isZero();
        }
        canary.heartbeat("new", name, name, "audit");

        int moved = 0;
        for (int index = 0; index < 2; index++) {
            String pull = queue + "&sysFlag=5&queueOffset=2&queueId=" + index;
            assertThat(old.call(11, pull + "&commitOffset=1").getCode()).isNotEqualTo(OFFSET_MOVED);
            assertThat(lock(canary, "new", index)).isFalse();
            if (old.call(11, pull + "&commitOffset=2").getCode() == OFFSET_MOVED) {
                moved++;
                assertThat(lock(old, "old", index)).isFalse();
                assertThat(lock(canary, "new", index)).isTrue();
                assertThat(canary.call(14, pull).getExtFields()).containsEntry("offset", "2");
                assertThat(RemotingWireClient.messages(canary.call(11, pull + "&sysFlag=4")))
                        .hasSize(2);
            }
        }
        assertThat(moved).isOne();
    }
}
