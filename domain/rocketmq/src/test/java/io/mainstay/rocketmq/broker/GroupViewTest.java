package io.mainstay.rocketmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.GroupMember.Subscription;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.GroupOffsetStore.Position;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

class GroupViewTest {
    private static final List<String> TAGS = List.of("a", "b", "c");

    private static GroupMember member(String id, String filter) {
        return new GroupMember(
                id,
                "",
                "JAVA",
                0,
                GroupMember.Kind.PUSH,
                false,
                "",
                List.of(
                        new Subscription("t", "TAG", filter),
                        new Subscription("only-" + id, "TAG", "*"),
                        new Subscription("%RETRY%g", "TAG", "*")));
    }

    @Test
    void readerIsCoveredOnlyByAnotherFilterWithAllItsTags() {
        GroupMember narrow = member("1", "a");
        GroupView view =
                new GroupView(
                        "g",
                        List.of(
                                narrow,
                                member("2", "a || b"),
                                member("3", "a || b"),
                                member("4", "b || c")));

        assertThat(view.coveredReaders("t")).containsExactly(view.readerOf(narrow, "t"));
        assertThat(view.coveredReaders("%RETRY%g")).hasSize(4);
    }

    @Test
    void lockStaysWithAFilterThatHasAllTagsAndOtherwiseRotates() {
        GroupMember ofA = member("1", "a");
        GroupView widened = new GroupView("g", List.of(ofA, member("2", "a || b")));
        GroupView disjoint = new GroupView("g", List.of(ofA, member("2", "b")));
        List<Long> timesMs = List.of(0L, 30_000L);

        assertThat(timesMs).map(ms -> widened.ownsLock(ofA, "t", 0, ms)).containsOnly(false);
        assertThat(timesMs)
                .map(ms -> disjoint.ownsLock(ofA, "t", 0, ms))
                .containsExactlyInAnyOrder(true, false);
        assertThat(disjoint.ownsLock(ofA, "only-1", 0, 0)).isTrue();
    }

    /// Members pull in a random order, and for odd seeds one leaves, which may cause duplicates.
    @ParameterizedTest
    @ValueSource(strings = {"t", "%RETRY%g"})
    void eachMessageReachesOneMemberThatSubscribesToIt(String topic) {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            int queue = seed;
            List<StoredMessage> log =
                    IntStream.range(0, 60)
                            .mapToObj(
                                    offset ->
                                            new StoredMessage(
                                                    topic,
                                                    queue,
                                                    offset,
                                                    0,
                                                    0,
                                                    new Message(
                                                            new byte[0],
                                                            Map.of(
                                                                    "RETRY_TOPIC",
                                                                    "t",
                                                                    "TAGS",
                                                                    TAGS.get(random.nextInt(3))),
                                                            0,
                                                            0,
                                                            "",
                                                            1)))
                            .toList();
            List<GroupMember> members =
                    List.of(member("1", "a || b"), member("2", "b || c"), member("3", "a || b"));
            Map<Integer, Long> positions = new HashMap<>();
            Map<GroupMember, Long> next = new HashMap<>();
            List<Long> delivered = new ArrayList<>();
            boolean loses = seed % 2 == 1;
            for (int step = 0; step < 400; step++) {
                List<GroupMember> live = members.subList(loses && step > 15 ? 1 : 0, 3);
                GroupView view = new GroupView("g", live);
                GroupMember member = live.get(random.nextInt(live.size()));
                MessageFilter filter = member.subscriptions().getLast().parse();
                int from = next.getOrDefault(member, 0L).intValue();
                int to = Math.min(log.size(), from + 5);
                List<StoredMessage> read =
                        log.subList(from, to).stream()
                                .filter(
                                        each ->
                                                !topic.equals("t")
                                                        || filter.matches(each.message()::property))
                                .toList();
                PullResult share =
                        view.shareOf(
                                member,
                                false,
                                new PullResult(PullResult.Status.FOUND, read, to, 0, 60),
                                new Position(0, -1, positions, Map.of()));
                assertThat(share.messages())
                        .allMatch(each -> filter.matches(each.message()::property));
                share.messages().forEach(each -> delivered.add(each.offset()));
                next.put(member, share.nextOffset());
                positions.merge(view.readerOf(member, topic), share.nextOffset(), Math::max);
            }

            assertThat(loses ? Set.copyOf(delivered) : delivered)
                    .as("seed %d", seed)
                    .hasSameSizeAs(log)
                    .doesNotHaveDuplicates();
        }
    }
}
