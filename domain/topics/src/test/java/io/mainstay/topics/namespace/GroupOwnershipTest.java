package io.mainstay.topics.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupOwnerStore;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

class GroupOwnershipTest {

    private final Map<String, String> owners = new HashMap<>();
    private final Set<String> groupsInUse = new HashSet<>();
    private boolean upgraded;
    private boolean coordinatorIsDown;
    private final GroupOwnership ownership =
            new GroupOwnership("default", new Owners(), new Groups(), () -> upgraded);

    private GroupAdmission claim(String group, String user) {
        return ownership.claim(group, user, 100).join();
    }

    @Test
    void anotherViewerCannotTakeAGroupThatIsInUse() {
        assertThat(claim("mine", "ann")).isEqualTo(GroupAdmission.ADMITTED);
        groupsInUse.add("mine");
        assertThat(claim("mine", "bob")).isInstanceOf(GroupAdmission.Denied.class);
        assertThat(claim("mine", "ann")).isEqualTo(GroupAdmission.ADMITTED);
    }

    @Test
    void aViewerFromBeforeTheUpgradeClaimsAGroupThatNobodyHasUsedSince() {
        upgraded = true;
        groupsInUse.addAll(List.of("idle", "of-a-service"));
        assertThat(claim("idle", "ann")).isEqualTo(new GroupAdmission.Unavailable());

        ownership.markLegacyGroups(() -> OptionalLong.of(100));
        ownership.release("of-a-service").join();
        groupsInUse.add("later");
        ownership.markLegacyGroups(() -> OptionalLong.of(200));

        assertThat(ownership.claim("idle", "new", 200).join())
                .isInstanceOf(GroupAdmission.Denied.class);
        assertThat(claim("idle", "ann")).isEqualTo(GroupAdmission.ADMITTED);
        for (String group : groupsInUse) {
            assertThat(claim(group, "bob")).isInstanceOf(GroupAdmission.Denied.class);
        }
    }

    @Test
    void onlyExistingGroupsCountTowardsTheLimit() {
        for (int i = 0; i < GroupOwnership.MAX_GROUPS_PER_USER; i++) {
            assertThat(claim("group-" + i, "ann")).isEqualTo(GroupAdmission.ADMITTED);
            groupsInUse.add("group-" + i);
        }
        assertThat(claim("extra", "ann")).isInstanceOf(GroupAdmission.OverQuota.class);
        groupsInUse.remove("group-0");
        assertThat(claim("extra", "ann")).isEqualTo(GroupAdmission.ADMITTED);
        assertThat(owners).hasSize(GroupOwnership.MAX_GROUPS_PER_USER);
    }

    @Test
    void aGroupWhoseStateIsUnknownIsNotClaimed() {
        coordinatorIsDown = true;
        assertThat(claim("billing", "ann")).isEqualTo(new GroupAdmission.Unavailable());
        assertThat(owners).isEmpty();
    }

    private final class Owners implements GroupOwnerStore {
        @Override
        public @Nullable String owner(String group) {
            return owners.get(group);
        }

        @Override
        public List<String> groupsOf(String user) {
            return owners.keySet().stream().filter(group -> user.equals(owner(group))).toList();
        }

        @Override
        public CompletableFuture<Result<Result.Empty>> changeOwner(
                String group, @Nullable String user) {
            owners.compute(group, (_, _) -> user);
            return CompletableFuture.completedFuture(Result.DONE);
        }

        @Override
        public CompletableFuture<Boolean> awaitCurrent() {
            return CompletableFuture.completedFuture(true);
        }
    }

    private final class Groups implements ConsumerGroupAdmin {
        @Override
        public CompletableFuture<List<Group>> list() {
            return CompletableFuture.completedFuture(
                    groupsInUse.stream().map(name -> new Group(name, "Empty", "classic")).toList());
        }

        @Override
        public CompletableFuture<Details> describe(String name) {
            List<GroupOffset> offsets =
                    groupsInUse.contains(name)
                            ? List.of(new GroupOffset("orders", 0, 1, 1))
                            : List.of();
            return coordinatorIsDown
                    ? CompletableFuture.failedFuture(new IllegalStateException(UNAVAILABLE))
                    : CompletableFuture.completedFuture(new Details(name, List.of(), offsets));
        }

        @Override
        public CompletableFuture<ResetOutcome> resetOffsets(
                String name, TopicView topic, ResetTarget to, boolean dryRun) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Result<Result.Empty>> delete(String name) {
            throw new UnsupportedOperationException();
        }
    }
}
