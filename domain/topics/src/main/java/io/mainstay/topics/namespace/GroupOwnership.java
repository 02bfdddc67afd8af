package io.mainstay.topics.namespace;

import io.mainstay.common.Result;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupOwnerStore;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Keeps users whose role cannot write out of other users' groups, in one namespace. Thread-safe.
///
/// ```
/// no owner ──claim, while the group has no members or offsets──▶ owned
/// owned ──release, when a user whose role can write consumes in it──▶ no owner
/// ```
/// [LegacyGroups] covers the groups that release 0.2.0 stored without an owner.
public final class GroupOwnership {

    /// The groups that one user may own. Owners share [GroupSettingStore#MAX_GROUPS] with settings.
    public static final int MAX_GROUPS_PER_USER = 100;

    private static final GroupAdmission UNAVAILABLE = new GroupAdmission.Unavailable();

    private final String namespace;
    private final GroupOwnerStore owners;
    private final ConsumerGroupAdmin groups;
    private final LegacyGroups legacy;

    /// @param owners the owners of the groups of all namespaces
    /// @param hasLegacyGroups whether release 0.2.0 had groups in the namespace
    GroupOwnership(
            String namespace,
            GroupOwnerStore owners,
            ConsumerGroupAdmin groups,
            BooleanSupplier hasLegacyGroups) {
        this.namespace = namespace;
        this.owners = owners;
        this.groups = groups;
        this.legacy = new LegacyGroups(owners, groups, hasLegacyGroups);
    }

    /// Starts marking the [LegacyGroups] if that is due. Call for each request of a group member,
    /// so that later groups are not mistaken for them.
    ///
    /// @param newestViewerMs supplies the creation time of the newest user whose role cannot write
    public void markLegacyGroups(Supplier<OptionalLong> newestViewerMs) {
        if (legacy.isPending()) {
            legacy.mark(newestViewerMs);
        }
    }

    /// Returns `null` if the group has no owner.
    public @Nullable String owner(String group) {
        return owners.owner(StoredNames.of(namespace, group));
    }

    /// Removes the group's owner.
    public CompletableFuture<Result<Result.Empty>> release(String group) {
        return owners.changeOwner(StoredNames.of(namespace, group), null);
    }

    /// Makes a user the owner of a group, unless others use it.
    ///
    /// @param userCreatedMs negative if the user is not stored
    public CompletableFuture<GroupAdmission> claim(String group, String user, long userCreatedMs) {
        // The owner is read last: a concurrent claim by the same user precedes its group's use.
        return groups.describe(group)
                .thenCompose(
                        details ->
                                owners.awaitCurrent()
                                        .thenCompose(
                                                current ->
                                                        current
                                                                ? decide(
                                                                        group,
                                                                        user,
                                                                        userCreatedMs,
                                                                        details.isInUse())
                                                                : completed(UNAVAILABLE)))
                .exceptionally(_ -> UNAVAILABLE);
    }

    private CompletableFuture<GroupAdmission> decide(
            String group, String user, long userCreatedMs, boolean isInUse) {
        // Read first: the marks are complete once this is false.
        boolean awaitsMarks = legacy.isPending();
        if (user.equals(owner(group))) {
            return completed(GroupAdmission.ADMITTED);
        }
        if (LegacyGroups.isClaimable(owner(group), userCreatedMs)) {
            return changeOwner(group, user);
        }
        if (isInUse && awaitsMarks) {
            return completed(UNAVAILABLE);
        }
        if (isInUse) {
            return completed(
                    new GroupAdmission.Denied(
                            "Group '%s' belongs to other users; use another group id, or an ACL that allows User:%s to read the group"
                                    .formatted(group, user)));
        }
        return makeRoom(user)
                .thenCompose(
                        hasRoom ->
                                hasRoom
                                        ? changeOwner(group, user)
                                        : completed(
                                                new GroupAdmission.OverQuota(
                                                        "User '%s' already owns %d groups; reuse or delete one"
                                                                .formatted(
                                                                        user,
                                                                        MAX_GROUPS_PER_USER))));
    }

    private CompletableFuture<GroupAdmission> changeOwner(String group, String user) {
        return owners.changeOwner(StoredNames.of(namespace, group), user)
                .thenApply(GroupOwnership::admission);
    }

    /// At the limit, releases the user's groups that have been deleted or have expired.
    private CompletableFuture<Boolean> makeRoom(String user) {
        List<String> owned = StoredNames.namesIn(namespace, owners.groupsOf(user));
        if (owned.size() < MAX_GROUPS_PER_USER) {
            return CompletableFuture.completedFuture(true);
        }
        return groups.list()
                .thenCompose(
                        existing -> {
                            Set<String> gone = new HashSet<>(owned);
                            existing.forEach(group -> gone.remove(group.name()));
                            return CompletableFuture.allOf(
                                            gone.stream()
                                                    .map(this::release)
                                                    .toArray(CompletableFuture[]::new))
                                    .thenApply(_ -> !gone.isEmpty());
                        });
    }

    private static GroupAdmission admission(Result<Result.Empty> outcome) {
        if (outcome.isApplied()) {
            return GroupAdmission.ADMITTED;
        }
        return outcome.isRetriable()
                ? UNAVAILABLE
                : new GroupAdmission.OverQuota(outcome.message());
    }

    private static CompletableFuture<GroupAdmission> completed(GroupAdmission admission) {
        return CompletableFuture.completedFuture(admission);
    }
}
