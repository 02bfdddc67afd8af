package io.mainstay.head.base.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.common.memory.MemoryTree;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

class TrafficMonitorTest {

    private static final int MAX_FLOWS = 2;

    private final AtomicLong nanos = new AtomicLong();
    private final TrafficMonitor monitor =
            new TrafficMonitor(nanos::get, () -> 0, _ -> {}, MAX_FLOWS, MemoryTree.ofJvm(0));
    private final ClientTraffic client = monitor.protocol("kafka").open(null, null);

    @BeforeEach
    void logIn() {
        client.identify(Principal.ANONYMOUS, "orders");
    }

    private void advance(int samples) {
        for (int i = 0; i < samples; i++) {
            nanos.addAndGet(TrafficMonitor.SAMPLE_INTERVAL.toNanos());
            monitor.sample();
        }
    }

    private void write(String topic, long records) {
        client.flow(FlowKind.TOPIC_WRITE, topic).add(records);
    }

    private List<FlowReport> flows() {
        return monitor.flows("default", 0).items();
    }

    @Test
    void rateFallsToZeroAndTheTotalStays() {
        write("a", 50);
        advance(1);
        assertThat(flows().getFirst().count().perSecond()).isEqualTo(10);
        advance(1);
        assertThat(flows().getFirst().count()).isEqualTo(new CountAndRate(50, 0));
    }

    @Test
    void idleFlowExpiresAndReturnsWithNewTraffic() {
        write("a", 5);
        advance(FlowTable.MAX_IDLE_SAMPLES);
        assertThat(flows()).hasSize(1);
        advance(1);
        assertThat(flows()).isEmpty();
        write("a", 2);
        assertThat(flows().getFirst().count().total()).isEqualTo(2);
    }

    @Test
    void fullTableReportsTheOverflowAndEvictsIdleFlows() {
        write("busy", 1);
        write("idle", 1);
        advance(1);
        assertThat(monitor.flows("default", 0).hasOverflowed()).isFalse();
        write("busy", 1);
        write("new", 1);
        assertThat(flows()).hasSize(MAX_FLOWS);
        advance(1);
        write("new", 1);
        assertThat(flows()).extracting(flow -> flow.key().target()).containsExactly("busy", "new");
        assertThat(monitor.flows("default", 0).hasOverflowed()).isTrue();
    }

    @Test
    void anotherLoginOnTheConnectionHasItsOwnFlow() {
        write("a", 1);
        client.identify(Principal.ANONYMOUS.withHome("lab"), "orders");
        write("a", 7);
        assertThat(flows()).extracting(flow -> flow.count().total()).containsExactly(1L);
        assertThat(monitor.flows("lab", 0).items())
                .extracting(flow -> flow.count().total())
                .containsExactly(7L);
    }

    @Test
    void pagingSkipsNoConnectionWhenAnEarlierOneCloses() {
        for (int i = 0; i < TrafficMonitor.PAGE_ITEMS; i++) {
            monitor.protocol("amqp").open(null, null);
        }
        long cursor = monitor.connections("", "", 0).next();
        client.onClosed();
        assertThat(monitor.connections("", "", cursor).items()).hasSize(1);
        assertThat(monitor.connections("", "", cursor).next()).isZero();
    }
}
