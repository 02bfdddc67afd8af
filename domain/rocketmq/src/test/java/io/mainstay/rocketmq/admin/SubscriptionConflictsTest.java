package io.mainstay.rocketmq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.rocketmq.api.GroupMember;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

class SubscriptionConflictsTest {

    private static GroupMember member(boolean isBroadcast, String... subscriptions) {
        return new GroupMember(
                "client",
                "",
                "JAVA",
                0,
                GroupMember.Kind.PUSH,
                isBroadcast,
                "",
                Stream.of(subscriptions)
                        .map(each -> each.split(":", 2))
                        .map(pair -> new GroupMember.Subscription(pair[0], "TAG", pair[1]))
                        .toList());
    }

    @Test
    void missingTopicsAndOtherFiltersConflict() {
        assertThat(
                        SubscriptionConflicts.find(
                                List.of(
                                        member(false, "a:*", "b:x", "c:*", "%RETRY%g:*"),
                                        member(false, "a:*", "b:y"),
                                        member(true, "a:z"))))
                .containsExactly("b", "c");
    }

    @Test
    void onlyAnUninterruptedConflictIsAProblem() {
        SubscriptionConflicts conflicts = new SubscriptionConflicts();
        var differing = Map.of("g", List.of(member(false, "a:x"), member(false, "a:y")));
        long grace = TimeUnit.MINUTES.toNanos(10);
        assertThat(conflicts.persistent(differing, 0)).isEmpty();
        assertThat(conflicts.persistent(differing, grace)).containsExactly("g");
        assertThat(conflicts.persistent(Map.of(), grace)).isEmpty();
        assertThat(conflicts.persistent(differing, 2 * grace)).isEmpty();
    }
}
