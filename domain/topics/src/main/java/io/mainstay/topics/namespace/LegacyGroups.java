package io.mainstay.topics.namespace;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupOwnerStore;
import io.mainstay.topics.api.GroupSettingStore;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Lets the viewers of release 0.2.0 keep their groups, although it did not record who used one.
///
/// Once after the upgrade, every group without an owner is marked as unclaimed. The
/// first user that consumes in it removes the mark, and becomes the owner if it is one of those
/// viewers. A mark is stored as an owner that is no valid user name: U+0001, then the creation time
/// of the newest viewer. Such groups exist only in `default`. Thread-safe.
final class LegacyGroups {

    private static final String MARK = "\u0001";

    /// A reserved group name that has an owner once all groups are marked.
    private static final String COMPLETED = "\u0001";

    /// Leaves room for settings and owners, because the mark of an expired group remains.
    private static final int MAX_MARKS = GroupSettingStore.MAX_GROUPS / 2;

    private final GroupOwnerStore owners;
    private final ConsumerGroupAdmin groups;
    private final BooleanSupplier isUpgraded;

    /// The latest attempt. Guarded by `this`.
    private CompletableFuture<?> marking = CompletableFuture.completedFuture(null);

    /// @param isUpgraded whether release 0.2.0 had groups here
    LegacyGroups(GroupOwnerStore owners, ConsumerGroupAdmin groups, BooleanSupplier isUpgraded) {
        this.owners = owners;
        this.groups = groups;
        this.isUpgraded = isUpgraded;
    }

    /// Returns whether the groups have yet to be marked.
    boolean isPending() {
        return isUpgraded.getAsBoolean() && owners.owner(COMPLETED) == null;
    }

    /// Returns whether `owner` is a mark that a user with this creation time may replace.
    static boolean isClaimable(@Nullable String owner, long userCreatedMs) {
        return owner != null
                && owner.startsWith(MARK)
                && userCreatedMs >= 0
                && userCreatedMs <= Long.parseLong(owner.substring(MARK.length()));
    }

    /// Starts marking, unless an attempt is running. The next call repeats one that has failed.
    synchronized void mark(Supplier<OptionalLong> newestViewerMs) {
        if (marking.isDone()) {
            marking =
                    owners.awaitCurrent()
                            .thenCompose(
                                    current ->
                                            current && isPending()
                                                    ? markAll(newestViewerMs.get())
                                                    : CompletableFuture.completedFuture(false))
                            .thenCompose(
                                    marked ->
                                            marked
                                                    ? owners.changeOwner(COMPLETED, MARK + 0)
                                                    : CompletableFuture.completedFuture(null));
        }
    }

    private CompletableFuture<Boolean> markAll(OptionalLong newestViewerMs) {
        return newestViewerMs.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : groups.list().thenCompose(all -> markAll(all, MARK + newestViewerMs.getAsLong()));
    }

    private CompletableFuture<Boolean> markAll(List<ConsumerGroupAdmin.Group> all, String mark) {
        List<CompletableFuture<Result<Result.Empty>>> writes =
                all.stream()
                        .map(ConsumerGroupAdmin.Group::name)
                        .filter(name -> !name.isEmpty() && !QualifiedName.isReserved(name))
                        .limit(MAX_MARKS)
                        .filter(name -> owners.owner(name) == null)
                        .map(name -> owners.changeOwner(name, mark))
                        .toList();
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
                .thenApply(_ -> writes.stream().allMatch(write -> isFinal(write.join())));
    }

    /// A full table rejects a mark, and would reject a retry too.
    private static boolean isFinal(Result<Result.Empty> outcome) {
        return !outcome.isRetriable();
    }
}
