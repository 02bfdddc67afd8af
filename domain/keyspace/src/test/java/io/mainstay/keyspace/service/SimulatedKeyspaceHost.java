package io.mainstay.keyspace.service;

import io.mainstay.common.NamespaceQuota;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.keyspace.placement.KeyGroups;
import io.mainstay.platform.Discards;
import io.mainstay.platform.Platform;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// A simulated node whose keys stay in group 0.
class SimulatedKeyspaceHost implements KeyspaceHost, KeyGroups {
    final SimHost host;
    final PeerRpc rpc;

    SimulatedKeyspaceHost(SimHost host, RpcTransport transport) {
        this.host = host;
        this.rpc = new PeerRpc(transport);
    }

    @Override
    public Platform platform() {
        return host.platform();
    }

    @Override
    public PeerRpc rpc() {
        return rpc;
    }

    @Override
    public KeyGroups keyGroups() {
        return this;
    }

    @Override
    public Executor newLoop(String name) {
        return host.eventLoop(1_000_000);
    }

    @Override
    public long heapBytes() {
        return (64L + host.node()) << 20;
    }

    @Override
    public long maxLimitBytes() {
        return heapBytes() / 3;
    }

    @Override
    public long sharedLimitBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public long quotaBytes(String namespace) {
        return NamespaceQuota.UNLIMITED;
    }

    @Override
    public long newSecret() {
        return host.random().nextLong();
    }

    @Override
    public FeatureGate features() {
        return FeatureGate.at(FormatLevel.NEWEST);
    }

    @Override
    public Discards discards() {
        return new Discards(platform().clock());
    }

    @Override
    public void requestGroup() {}

    @Override
    public CompletableFuture<Boolean> groupExists() {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public RaftGroup meta() {
        return host.group(0);
    }

    @Override
    public void resign(int group) {}

    @Override
    public void runInBackground(Runnable task) {
        host.schedule(20_000_000, task);
    }

    @Override
    public int home() {
        return 0;
    }

    @Override
    public boolean spreadsNamespaces() {
        return false;
    }

    @Override
    public boolean isAutoBalanced() {
        return true;
    }

    @Override
    public List<Integer> all() {
        return List.of();
    }

    @Override
    public List<Integer> poolOf(String namespace) {
        return all();
    }

    @Override
    public void growPool(String namespace, int minGroups) {}

    @Override
    public boolean isLost(int group) {
        return false;
    }

    @Override
    public List<Integer> nodesOf(int group) {
        return List.of();
    }

    @Override
    public int leaderOf(int group) {
        return host.groups().find(group) instanceof RaftGroup local ? local.status().leader() : -1;
    }
}
