package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Checked AMQP, Kafka and saga clients on top of a [QueueBacklog].
final class MixedLoad implements AutoCloseable {
    private static final int QUEUES = 8;
    private static final int MESSAGES_PER_SECOND = 5;

    private final QueueBacklog backlog;
    private final List<CheckedQueue> queues = new ArrayList<>();
    private final List<Workload> workloads;

    /// Returns once every client has made progress.
    ///
    /// @param nodes the nodes that the clients connect to, which must keep running
    MixedLoad(List<NodeProcess> nodes) throws Exception {
        backlog = new QueueBacklog(nodes.getFirst().amqpPort());
        for (int i = 0; i < QUEUES; i++) {
            queues.add(
                    new CheckedQueue(
                            "orders-" + i,
                            nodes.get(i % nodes.size()).amqpPort(),
                            nodes.get((i + 1) % nodes.size()).amqpPort(),
                            MESSAGES_PER_SECOND));
        }
        workloads = List.of(new KafkaWorkload(nodes), new SagaWorkload(nodes));
        workloads.forEach(Workload::start);
        awaitProgress();
    }

    void awaitProgress() {
        Map<CheckedQueue, Long> before =
                queues.stream()
                        .collect(Collectors.toMap(queue -> queue, queue -> queue.confirmed.get()));
        workloads.forEach(Workload::awaitProgress);
        before.forEach(
                (queue, confirmed) -> {
                    Conditions.await(
                            "confirms of " + queue.name,
                            Workload.DEADLINE,
                            () -> queue.confirmed.get() > confirmed || !queue.violations.isEmpty());
                    assertThat(queue.violations).as(queue.name).isEmpty();
                });
    }

    /// Returns the errors that reached the Kafka and saga applications.
    List<String> failures() {
        return workloads.stream().flatMap(workload -> workload.failures.stream()).toList();
    }

    /// Stops the clients, and accounts for every message and saga.
    void stopAndVerify() throws Exception {
        for (Workload workload : workloads) {
            workload.stop();
        }
        for (CheckedQueue queue : queues) {
            queue.stopAndDrain();
            assertThat(queue.violations).as(queue.name).isEmpty();
        }
        for (Workload workload : workloads) {
            workload.verify();
        }
        backlog.consumeAll();
    }

    @Override
    public void close() throws Exception {
        backlog.close();
        for (CheckedQueue queue : queues) {
            queue.close();
        }
        for (Workload workload : workloads) {
            workload.close();
        }
    }
}
