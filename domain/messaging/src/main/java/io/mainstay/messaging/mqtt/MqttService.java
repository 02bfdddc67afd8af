package io.mainstay.messaging.mqtt;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.messaging.mqtt.service.MqttStore;
import io.mainstay.messaging.mqtt.state.MqttMachine;
import io.mainstay.platform.Clock;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.function.ToLongFunction;

/// The parts that all MQTT sessions of a node share. Thread-safe.
public final class MqttService {
    private static final int WARNING_PERCENT = 90;

    final MqttStore store;
    final TopicFanout fanout;
    final Clock clock;
    final long maxExpirySeconds;
    final LongAdder received = new LongAdder();
    final LongAdder sent = new LongAdder();
    final LongAdder droppedSlow = new LongAdder();
    final LongAdder droppedOversized = new LongAdder();

    /// The QoS 0 messages that wait for a SUBACK or behind retained messages.
    final MemoryPool heldFanout;

    final MemoryTree memory;

    public MqttService(
            MqttStore store,
            TopicFanout fanout,
            Clock clock,
            long maxExpirySeconds,
            MemoryTree memory) {
        this.heldFanout = memory.pool(PoolKind.MQTT_FANOUT);
        this.memory = memory;
        this.store = store;
        this.fanout = fanout;
        this.clock = clock;
        this.maxExpirySeconds = maxExpirySeconds;
    }

    public void registerMetrics(MetricRegistry meters) {
        meters.counter(
                MetricRegistry.Metric.of(
                        "mainstay.mqtt.messages.received", "Messages received from MQTT clients"),
                received::sum);
        meters.counter(
                MetricRegistry.Metric.of(
                        "mainstay.mqtt.messages.sent", "Messages sent to MQTT clients"),
                sent::sum);
        var dropped =
                MetricRegistry.Metric.of(
                        "mainstay.mqtt.messages.dropped",
                        "Messages not sent to an MQTT client that reads QoS 0 too slowly, or whose max packet size they exceed");
        meters.counter(dropped.withLabel("reason", "slow"), droppedSlow::sum);
        meters.counter(dropped.withLabel("reason", "oversized"), droppedOversized::sum);
        meters.gauge(
                MetricRegistry.Metric.of(
                        "mainstay.mqtt.sessions",
                        "MQTT sessions of the cluster, reported by one node"),
                atLeader(MqttMachine.Stats::sessions));
        meters.gauge(
                MetricRegistry.Metric.of(
                        "mainstay.mqtt.retained",
                        "Retained MQTT messages of the cluster, reported by one node"),
                atLeader(MqttMachine.Stats::retainedMessages));
        var state =
                MetricRegistry.Metric.of(
                                "mainstay.mqtt.state",
                                "Estimated heap of the replicated MQTT state, reported by one node")
                        .withUnit("bytes");
        meters.gauge(
                state.withLabel("kind", "sessions"), atLeader(MqttMachine.Stats::sessionBytes));
        meters.gauge(
                state.withLabel("kind", "retained"), atLeader(MqttMachine.Stats::retainedBytes));
        meters.gauge(state.withLabel("kind", "incoming"), atLeader(MqttMachine.Stats::outboxBytes));
        meters.gauge(state.withLabel("kind", "outgoing"), atLeader(MqttMachine.Stats::stagedBytes));
    }

    private DoubleSupplier atLeader(ToLongFunction<MqttMachine.Stats> value) {
        return () -> store.leaderStats().map(value::applyAsLong).orElse(0L);
    }

    public void registerChecks(HealthChecks checks) {
        checks.addClusterCheck(
                "mqtt-near-limit",
                "MQTT state is near its memory limit",
                "Raise mqtt.max-state-bytes or the heap, delete retained messages, or shorten mqtt.max-session-expiry-seconds.",
                () -> store.leaderStats().map(MqttService::describeShortage).orElse(List.of()));
    }

    private static List<String> describeShortage(MqttMachine.Stats stats) {
        return Map.of(
                        "sessions",
                        stats.sessionBytes(),
                        "retained messages",
                        stats.retainedBytes(),
                        "outgoing messages",
                        2 * stats.stagedBytes())
                .entrySet()
                .stream()
                .filter(each -> each.getValue() > stats.limitBytes() / 100 * WARNING_PERCENT)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
