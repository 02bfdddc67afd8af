package io.mainstay.it;

import java.nio.file.Path;

/// Locates the build output of the example programs that tests run beside a node.
public final class ExamplePaths {
    private ExamplePaths() {}

    public static Path demoService() {
        return target("demo-service");
    }

    static Path demoServiceOlder() {
        return target("demo-service-older");
    }

    /// The applications that `mainstay demo` runs.
    public static Path demo() {
        return target("demo");
    }

    /// Services of a flash sale.
    public static Path sale() {
        return target("sale");
    }

    /// The demo service with our starter in place of Eureka's.
    public static Path demoServiceStreaming() {
        return target("demo-service-streaming");
    }

    static Path demoServiceStreamingOlder() {
        return target("demo-service-streaming-older");
    }

    /// An ordering application on stock Spring AMQP.
    public static Path springAmqp() {
        return target("spring-amqp");
    }

    /// RabbitMQ's PerfTest.
    public static Path perfTest() {
        return target("perf-test");
    }

    static Path springAmqpOlder() {
        return target("spring-amqp-older");
    }

    /// An ordering application on stock Spring Cloud Stream.
    static Path springStream() {
        return target("spring-stream");
    }

    static Path springStreamOlder() {
        return target("spring-stream-older");
    }

    /// A shop with sagas and an outbox.
    public static Path springSaga() {
        return target("spring-saga");
    }

    public static Path springSagaOlder() {
        return target("spring-saga-older");
    }

    /// An ordering application on stock Spring Kafka.
    static Path springKafka() {
        return target("spring-kafka");
    }

    /// An application that writes reports one at a time, using our starter and Spring Integration.
    static Path springLocks() {
        return target("spring-locks");
    }

    /// A worker of Kafka Connect.
    public static Path kafkaConnect() {
        return target("kafka-connect");
    }

    /// Transfers with dtm's Java client.
    public static Path dtm() {
        return target("dtm");
    }

    /// Greeting services that use ZooKeeper for discovery and configuration.
    public static Path springZooKeeper() {
        return target("spring-zookeeper");
    }

    /// Apache Kafka's broker, which tests compare a node with.
    public static Path kafkaPeer() {
        return target("kafka-peer");
    }

    /// The broker of the last Kafka release line that needs ZooKeeper.
    public static Path kafkaZooKeeper() {
        return target("kafka-zookeeper");
    }

    /// Providers in Apache Dubbo's registry.
    static Path dubbo() {
        return target("dubbo");
    }

    /// Orders with Seata's starter.
    public static Path seata() {
        return target("seata");
    }

    /// The libraries of an application with the `io.seata` starter; built for long tests only.
    public static Path seataOlder() {
        return target("seata-older");
    }

    static Path gateway() {
        return target("gateway");
    }

    static Path eurekaPeer() {
        return target("eureka-peer");
    }

    /// The source directory. The test installs the dependencies.
    static Path jsClient() {
        return Path.of(System.getProperty("mainstay.examples", "../examples"), "js-client");
    }

    /// The source directory. The test installs the dependencies.
    public static Path jsAmqpClient() {
        return Path.of(System.getProperty("mainstay.examples", "../examples"), "js-amqp-client");
    }

    private static Path target(String module) {
        return Path.of(System.getProperty("mainstay.examples", "../examples"), module, "target");
    }
}
