package io.mainstay.kernel.placement;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;

/// Creates the keyspace's raft group on first use, and gives this node its replica. Thread-safe.
///
/// The group starts with the voters of `meta`, so its first write is as durable as any other. Each
/// of them bootstraps the same voter set, and other nodes start as observers. A data directory
/// never deletes this replica, so no voter bootstraps twice.
public final class KeyspaceGroupProvisioner {
    private static final Logger LOG = LoggerFactory.getLogger(KeyspaceGroupProvisioner.class);
    private static final long MAX_PENDING_BYTES = 1 << 20;

    private final RaftGroups groups;
    private final KeyspaceGroupMachine machine;
    private final IntFunction<@Nullable String> directoryIds;
    private final CommandWriter<Boolean> writer;
    private final AtomicBoolean isRequesting = new AtomicBoolean();
    private final AtomicBoolean isAdding = new AtomicBoolean();
    private volatile String lastFailure = "";

    /// @param directoryIds returns the id of a member's data directory, or null for an unknown node
    public KeyspaceGroupProvisioner(
            RaftGroups groups,
            KeyspaceGroupMachine machine,
            IntFunction<@Nullable String> directoryIds) {
        this.groups = groups;
        this.machine = machine;
        this.directoryIds = directoryIds;
        this.writer =
                new CommandWriter<>(groups.meta(), MachineId.KEYSPACE_GROUP, MAX_PENDING_BYTES);
    }

    /// Whether the group exists, according to this node's replica of `meta`.
    public boolean exists() {
        return machine.view() != null;
    }

    /// Tries to create the group if it does not exist. The caller repeats this until it does.
    public void request() {
        if (exists() || isRequesting.getAndSet(true)) {
            return;
        }
        // A node that lags could name voters that have left the cluster.
        groups.meta().awaitReadable(this::writeSeed, _ -> isRequesting.set(false));
    }

    private void writeSeed() {
        Map<Integer, String> voters = new TreeMap<>();
        for (int node : groups.meta().status().voters()) {
            String directory =
                    node == groups.nodeId() ? groups.directoryId() : directoryIds.apply(node);
            if (directory == null) {
                // This node has not applied that voter's join yet.
                isRequesting.set(false);
                return;
            }
            voters.put(node, directory);
        }
        var seed = new KeyspaceGroupSeed(groups.clusterId(), voters);
        writer.write(
                EncodedCommand.of(KeyspaceGroupSeed.CODEC, seed, false),
                _ -> {
                    isRequesting.set(false);
                    var _ = reconcile();
                });
    }

    /// Adds this node's replica if it is missing. The result completes normally when the attempt ends.
    public CompletableFuture<?> reconcile() {
        KeyspaceGroupSeed seed = machine.view();
        if (seed == null
                || groups.find(GroupKind.KEYSPACE.id(1)) != null
                || isAdding.getAndSet(true)) {
            return CompletableFuture.completedFuture(false);
        }
        return groups.addKeyspaceReplica(votersToBootstrap(seed))
                .handle(
                        (_, failure) -> {
                            if (failure != null && !failure.toString().equals(lastFailure)) {
                                lastFailure = failure.toString();
                                LOG.warn(
                                        "Cannot add the replica of raft group keyspace, retrying: {}",
                                        lastFailure);
                            }
                            isAdding.set(false);
                            return failure == null;
                        });
    }

    private Map<Integer, String> votersToBootstrap(KeyspaceGroupSeed seed) {
        if (!seed.cluster().equals(groups.clusterId())) {
            // A recovered node without a replica starts the group empty, and others join it.
            return groups.hasBootstrapped()
                    ? Map.of(groups.nodeId(), groups.directoryId())
                    : Map.of();
        }
        return groups.directoryId().equals(seed.voters().get(groups.nodeId()))
                ? seed.voters()
                : Map.of();
    }
}
