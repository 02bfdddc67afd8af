package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.RunningSummary.Totals;

import org.junit.jupiter.api.Test;

class ReplicaMetricsTest {

    @Test
    void electionSpansAllTermsWithoutALeader() {
        ReplicaMetrics metrics = new ReplicaMetrics(new RaftLatencies());
        metrics.onLeaderChange(1, false, 100);
        metrics.onLeaderChange(2, false, 130);
        metrics.onLeaderChange(2, true, 150);
        metrics.onLeaderChange(2, true, 400);
        metrics.onLeaderChange(3, false, 900);
        metrics.onLeaderChange(3, true, 910);
        assertThat(metrics.electionNanos.totals()).isEqualTo(new Totals(2, 60, 10, 50, 10));
    }
}
