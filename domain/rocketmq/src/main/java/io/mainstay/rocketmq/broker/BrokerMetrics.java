package io.mainstay.rocketmq.broker;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;

import java.util.concurrent.atomic.LongAdder;

/// Counts the messages that pass through this node. Thread-safe.
final class BrokerMetrics {
    final LongAdder sent = new LongAdder();
    final LongAdder retried = new LongAdder();
    final LongAdder deadLettered = new LongAdder();
    final LongAdder checks = new LongAdder();
    final LongAdder delivered = new LongAdder();

    void register(MetricRegistry meters, MessageReader reader) {
        meters.counter(
                Metric.of(
                        "mainstay.rocketmq.messages.sent",
                        "Messages stored for RocketMQ producers"),
                sent::sum);
        meters.counter(
                Metric.of(
                        "mainstay.rocketmq.messages.delivered",
                        "Messages delivered to RocketMQ consumers"),
                delivered::sum);
        meters.counter(
                Metric.of(
                        "mainstay.rocketmq.retries",
                        "Messages that RocketMQ consumers returned for a retry"),
                retried::sum);
        meters.counter(
                Metric.of(
                        "mainstay.rocketmq.dead.letters",
                        "Messages moved to RocketMQ dead letter topics"),
                deadLettered::sum);
        meters.counter(
                Metric.of(
                        "mainstay.rocketmq.transaction.checks",
                        "Transaction checks sent to RocketMQ producers"),
                checks::sum);
        meters.gauge(
                Metric.of(
                        "mainstay.rocketmq.polls.waiting",
                        "Long polls that are waiting for a message"),
                reader::waitingPolls);
    }
}
