package io.mainstay.keyspace.service;

import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.keyspace.placement.KeyGroups;
import io.mainstay.platform.Discards;
import io.mainstay.platform.Platform;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// The node that a [KeyspaceServer] runs on, real or simulated. Thread-safe.
interface KeyspaceHost {
    Platform platform();

    PeerRpc rpc();

    KeyGroups keyGroups();

    /// Returns a new executor that runs one task at a time.
    Executor newLoop(String name);

    long heapBytes();

    /// Returns the memory that the other stores leave for keys.
    long sharedLimitBytes();

    /// Returns the highest limit that an operator may set.
    long maxLimitBytes();

    long quotaBytes(String namespace);

    /// Returns a random number that clients cannot predict.
    long newSecret();

    FeatureGate features();

    Discards discards();

    /// Tries to create the raft group if it does not exist.
    void requestGroup();

    /// Finds out, linearizably, whether the raft group exists.
    CompletableFuture<Boolean> groupExists();

    /// Returns the group that stands in for the keyspace's until that exists.
    RaftGroup meta();

    void resign(int group);

    void runInBackground(Runnable task);
}
