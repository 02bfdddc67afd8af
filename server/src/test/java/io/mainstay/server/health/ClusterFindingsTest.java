package io.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.HealthChecks;
import io.mainstay.head.base.status.ProblemJson;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.Clock;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

class ClusterFindingsTest {

    private final Map<Integer, RpcTransport.Handler> handlers = new HashMap<>();
    private final List<String> stuck = new ArrayList<>();
    private long nowNanos;
    private int sent;
    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return 0;
                }

                @Override
                public long nanoTime() {
                    return nowNanos;
                }
            };
    private final ClusterFindings first = node(1, List.of("a", "b"));
    private final ClusterFindings second = node(2, stuck);

    private ClusterFindings node(int id, List<String> subjects) {
        HealthChecks checks = new HealthChecks();
        checks.addClusterCheck("stuck", "Stuck", "Retry.", () -> subjects);
        RpcTransport transport =
                new RpcTransport() {
                    @Override
                    public int self() {
                        return id;
                    }

                    @Override
                    public Set<Integer> others() {
                        return Set.of(3 - id);
                    }

                    @Override
                    public CompletionStage<ByteBuffer> call(
                            int node, ByteBuffer request, Duration timeout) {
                        sent++;
                        return handlers.get(node).onRequest(id, request);
                    }

                    @Override
                    public void serve(RpcTransport.Handler handler) {
                        handlers.put(id, handler);
                    }
                };
        return new ClusterFindings(checks, new PeerRpc(transport), clock);
    }

    @Test
    void subjectsOfAllNodesAreMergedUntilTheyClear() {
        stuck.addAll(List.of("b", "c", "d", "e", "f", "g", "h"));
        first.tick(List.of());
        second.tick(List.of());
        assertThat(first.ofThisNodeAndCluster(true))
                .extracting(ProblemJson::problem)
                .containsExactly("Stuck: a, b, c, d, e and 3 more");
        stuck.clear();
        second.tick(List.of());
        assertThat(first.ofThisNodeAndCluster(true))
                .extracting(ProblemJson::problem)
                .containsExactly("Stuck: a, b");
    }

    @Test
    void fullDiskOfAnotherNodeIsReportedUntilItExpires() {
        second.tick(List.of(new ProblemJson("disk-low", "Full", "Free space.")));
        assertThat(first.ofOtherNodes(id -> "n" + id, true))
                .containsExactly(new ProblemJson("disk-low", "Node n2: Full", "Free space."));
        nowNanos += ClusterFindings.EXPIRY.toNanos() + 1;
        first.tick(List.of());
        assertThat(first.ofOtherNodes(id -> "n" + id, true)).isEmpty();
    }

    @Test
    void nothingIsSentWhileHealthy() {
        second.tick(List.of());
        assertThat(sent).isZero();
    }
}
