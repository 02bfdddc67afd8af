package io.mainstay.kernel.group.engine;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.NewerFormatException;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.replica.StateMachineSet;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/// Decides what happens at startup to a raft group whose snapshot cannot be loaded.
///
/// The group is fenced (taken out of service) and the node serves the other groups. Its files and
/// journal records are kept. The start fails instead in two cases:
/// - The group is `meta`, on which all others depend.
/// - The file is corrupt and the group has other voters. They serve all of it, while this node
///   would serve only a part.
public final class SnapshotLoadPolicy {

    private static final String LOADING = "loading its snapshot";

    private SnapshotLoadPolicy() {}

    /// Loads the latest snapshot; returns the failure, or `null` on success.
    ///
    /// @throws IOException if a later release wrote the snapshot
    static @Nullable Throwable restore(GroupApplier applier) throws IOException {
        try {
            LocalGroup group = applier.group();
            long startNanos = group.clock.nanoTime();
            applier.restore();
            group.metrics().startupLoadNanos.record(group.clock.nanoTime() - startNanos);
            return null;
        } catch (NewerFormatException e) {
            throw new IOException(
                    "raft group %s: %s; start the release that wrote it"
                            .formatted(applier.group().name, e.getMessage()),
                    e);
        } catch (IOException | RuntimeException | StackOverflowError e) {
            return e;
        }
    }

    /// Restores the state machines. Readers keep the published views meanwhile, so the heap holds both
    /// states.
    ///
    /// @throws HeapExhaustedException before the heap runs out
    static void load(LocalGroup group, StateMachineSet machines, StoredInput snapshot) {
        boolean replacesState = group.publishedOffset >= 0;
        machines.restore(
                snapshot.checkedBy(
                        () -> {
                            if (replacesState && group.memory().isHeapExhausted()) {
                                throw new HeapExhaustedException();
                            }
                        }));
    }

    /// Fences the group until the next start. Its engine must exist, so that the voters are known.
    ///
    /// @throws IOException if the node must not start without the group
    static void fence(LocalGroup group, Throwable cause) throws IOException {
        boolean corrupt = cause instanceof IOException;
        if (group.info.kind() == GroupKind.META || (corrupt && !group.soleVoter)) {
            throw corrupt ? (IOException) cause : loadFailure(group, cause);
        }
        group.fencePermanently(LOADING, cause);
    }

    /// See [io.mainstay.kernel.host.RaftGroups#requireLoaded].
    public static void requireLoaded(List<RaftGroup> groups) throws IOException {
        for (RaftGroup hosted : groups) {
            LocalGroup group = (LocalGroup) hosted;
            Fence fence = group.fence();
            if (fence != null && fence.activity().equals(LOADING)) {
                throw loadFailure(group, fence.cause());
            }
        }
    }

    private static IOException loadFailure(LocalGroup group, Throwable cause) {
        return new IOException(
                "raft group %s cannot load its snapshot: %s".formatted(group.name, cause), cause);
    }
}
