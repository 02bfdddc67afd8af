package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.PersistentMap;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.topology.view.ImmutableTopologyView;
import io.mainstay.messaging.topology.view.VhostPermissionTable;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Tests that a change completes only after the other nodes have confirmed that it is visible.
class ClusterWideTopologyTest {

    private static final ByteBuffer YES = ByteBuffer.allocate(1).put(0, (byte) 1);

    /// Completes changes under the test's control.
    private static final class FakeLocalTopology implements Topology {
        final Queue<CompletableFuture<Result<TopologyUpdate>>> changes = new ArrayDeque<>();
        private long revision;

        @Override
        public TopologyView view() {
            return new ImmutableTopologyView(
                    revision,
                    PersistentMap.empty(),
                    PersistentMap.empty(),
                    VhostPermissionTable.NONE,
                    Map.of());
        }

        @Override
        public CompletableFuture<Result<TopologyUpdate>> change(TopologyChange change) {
            CompletableFuture<Result<TopologyUpdate>> response = new CompletableFuture<>();
            changes.add(response);
            return response;
        }

        @Override
        public CompletableFuture<Result<TopologyUpdate>> changeIf(
                WriteCondition condition, TopologyChange change) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> awaitLatest() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Result<TopologyUpdate>> onConnectionClosed(String owner) {
            throw new UnsupportedOperationException();
        }
    }

    /// A single peer that responds under the test's control.
    private static final class FakePeer implements RpcTransport {
        final Queue<CompletableFuture<ByteBuffer>> requests = new ArrayDeque<>();

        @Override
        public int self() {
            return 1;
        }

        @Override
        public Set<Integer> others() {
            return Set.of(2);
        }

        @Override
        public CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout) {
            CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
            requests.add(response);
            return response;
        }

        @Override
        public void serve(Handler handler) {}
    }

    private final FakeLocalTopology local = new FakeLocalTopology();
    private final FakePeer peer = new FakePeer();
    private final ClusterWideTopology clusterTopology =
            new ClusterWideTopology(local, new PeerRpc(peer), node -> true);

    private CompletableFuture<Result<TopologyUpdate>> change() {
        return clusterTopology.change(new TopologyChange.DeleteVhost("any"));
    }

    private void makeVisibleLocally() {
        local.revision++;
        clusterTopology.onVisibleLocally(local.revision);
    }

    private void completeLocalChange() {
        local.changes.remove().complete(TopologyUpdate.CHANGED);
    }

    private void confirmOnPeer() {
        peer.requests.remove().complete(YES.duplicate());
    }

    @Test
    void changeCompletesWhenVisibleOnThePeer() {
        CompletableFuture<Result<TopologyUpdate>> first = change();
        makeVisibleLocally();
        completeLocalChange();
        assertThat(first).isNotDone();
        confirmOnPeer();
        assertThat(first).isCompleted();
    }

    @Test
    void changeAppliedAfterTheRequestStartsANewRound() {
        CompletableFuture<Result<TopologyUpdate>> first = change();
        CompletableFuture<Result<TopologyUpdate>> second = change();
        makeVisibleLocally();
        completeLocalChange();
        makeVisibleLocally();
        confirmOnPeer();
        assertThat(first).isCompleted();
        completeLocalChange();
        assertThat(second).isNotDone();
        confirmOnPeer();
        assertThat(second).isCompleted();
    }

    @Test
    void unresponsiveNodeIsWaitedForOnlyOnce() {
        CompletableFuture<Result<TopologyUpdate>> first = change();
        makeVisibleLocally();
        completeLocalChange();
        peer.requests.remove().completeExceptionally(new IllegalStateException("too late"));
        assertThat(first).isCompleted();
        CompletableFuture<Result<TopologyUpdate>> second = change();
        makeVisibleLocally();
        completeLocalChange();
        assertThat(second).isCompleted();
    }
}
