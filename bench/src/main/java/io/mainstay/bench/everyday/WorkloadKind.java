package io.mainstay.bench.everyday;

import java.util.List;

/// The parts of the mixed load, each with the server that Mainstay replaces for it.
enum WorkloadKind {
    REGISTRY("eureka", "eureka"),
    QUEUES("rabbitmq", "amqp"),
    TOPICS("kafka", "kafka"),
    KEYS("valkey", "redis"),
    ZNODES("zookeeper", "zookeeper");

    final String peer;
    final String listener;

    WorkloadKind(String peer, String listener) {
        this.peer = peer;
        this.listener = listener;
    }

    /// @param ports the port for each client
    Workload connect(List<Integer> ports, Latencies latencies) throws Exception {
        return switch (this) {
            case REGISTRY -> new RegistryWorkload(ports);
            case QUEUES ->
                    new QueueWorkload(ports, new DeliveryChecker("queue delivery", latencies));
            case TOPICS ->
                    new TopicWorkload(ports, new DeliveryChecker("topic delivery", latencies));
            case KEYS -> new KeyWorkload(ports);
            case ZNODES -> new ZnodeWorkload(ports);
        };
    }
}
