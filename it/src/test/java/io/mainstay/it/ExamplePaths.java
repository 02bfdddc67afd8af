package io.mainstay.it;

import java.nio.file.Path;

/// Locates the build output of the example programs that tests run beside a node.
public final class ExamplePaths {
    private ExamplePaths() {}

    public static Path demoService() {
        return target("demo/service");
    }

    static Path demoServiceOlder() {
        return target("it/fixtures/demo-service-older");
    }

    /// The applications that `mainstay demo` runs.
    public static Path demo() {
        return target("demo/runner");
    }

    /// Services of a flash sale.
    public static Path sale() {
        return target("demo/sale");
    }

    /// The demo service with our starter in place of Eureka's.
    public static Path demoServiceStreaming() {
        return target("demo/service-streaming");
    }

    public static Path demoServiceStreamingOlder() {
        return target("it/fixtures/demo-service-streaming-older");
    }

    /// An ordering application on stock Spring AMQP.
    public static Path springAmqp() {
        return target("examples/spring-amqp");
    }

    /// RabbitMQ's PerfTest.
    public static Path perfTest() {
        return target("it/fixtures/perf-test");
    }

    static Path springAmqpOlder() {
        return target("it/fixtures/spring-amqp-older");
    }

    /// An ordering application on stock Spring Cloud Stream.
    static Path springStream() {
        return target("examples/spring-stream");
    }

    static Path springStreamOlder() {
        return target("it/fixtures/spring-stream-older");
    }

    /// A shop with sagas and an outbox.
    public static Path springSaga() {
        return target("examples/spring-saga");
    }

    public static Path springSagaOlder() {
        return target("it/fixtures/spring-saga-older");
    }

    /// An ordering application on stock Spring Kafka.
    static Path springKafka() {
        return target("examples/spring-kafka");
    }

    /// An application that writes reports one at a time, using our starter and Spring Integration.
    static Path springLocks() {
        return target("examples/spring-locks");
    }

    /// A worker of Kafka Connect.
    public static Path kafkaConnect() {
        return target("it/fixtures/kafka-connect");
    }

    /// Transfers with dtm's Java client.
    public static Path dtm() {
        return target("examples/dtm");
    }

    /// Greeting services that use ZooKeeper for discovery and configuration.
    public static Path springZooKeeper() {
        return target("examples/spring-zookeeper");
    }

    /// Apache Kafka's broker, which tests compare a node with.
    public static Path kafkaPeer() {
        return target("it/fixtures/kafka-peer");
    }

    /// Apache RocketMQ's server and `mqadmin`.
    public static Path rocketMqPeer() {
        return target("it/fixtures/rocketmq-peer");
    }

    /// The broker of the last Kafka release line that needs ZooKeeper.
    public static Path kafkaZooKeeper() {
        return target("it/fixtures/kafka-zookeeper");
    }

    /// Providers in Apache Dubbo's registry.
    static Path dubbo() {
        return target("it/fixtures/dubbo");
    }

    /// Orders with Seata's starter.
    public static Path seata() {
        return target("examples/seata");
    }

    /// The libraries of an application with the `io.seata` starter; built for long tests only.
    public static Path seataOlder() {
        return target("it/fixtures/seata-older");
    }

    /// Spring Cloud Config's server and client, and Apollo's client; built for long tests only.
    public static Path configPeer() {
        return target("it/fixtures/config-peer");
    }

    /// An application on Spring Cloud Bus; built for long tests only.
    public static Path springBus() {
        return target("it/fixtures/spring-bus");
    }

    /// An application on Spring Cloud Consul; built for long tests only.
    public static Path springConsul() {
        return target("it/fixtures/spring-consul");
    }

    /// Dubbo, Sentinel and Seata on a Nacos client; built for long tests only.
    public static Path nacosFrameworks() {
        return target("it/fixtures/nacos-frameworks");
    }

    /// Nacos's server; built for long tests only.
    public static Path nacosPeer() {
        return target("it/fixtures/nacos-peer");
    }

    /// The test suites of JORAM and ActiveMQ; built for long tests only.
    public static Path jmsSuites() {
        return target("it/fixtures/jms-suites");
    }

    public static Path springCloudAlibaba() {
        return target("examples/spring-cloud-alibaba");
    }

    /// Applications on rocketmq-spring and the Stream binder; built for long tests only.
    public static Path rocketMqSpring() {
        return target("it/fixtures/rocketmq-spring");
    }

    static Path gateway() {
        return target("examples/gateway");
    }

    /// Spring Cloud Gateway.
    public static Path gatewayPeer() {
        return target("it/fixtures/gateway-peer");
    }

    /// An application on ActiveMQ's starter, and an old client; built for long tests only.
    public static Path activeMqSpring() {
        return target("it/fixtures/activemq-spring");
    }

    /// Spring's libraries for Redis, and ShedLock; built for long tests only.
    public static Path redisFrameworks() {
        return target("it/fixtures/redis-frameworks");
    }

    /// The source directory. The test installs the dependencies.
    public static Path bullMq() {
        return Path.of(System.getProperty("mainstay.root", ".."), "it/fixtures/bullmq");
    }

    public static Path openIdProvider() {
        return Path.of(System.getProperty("mainstay.root", ".."), "it/fixtures/oidc-provider");
    }

    /// An application on Spring's broker relay; built for long tests only.
    public static Path springStomp() {
        return target("it/fixtures/spring-stomp");
    }

    /// The source directory. The test installs the dependencies.
    public static Path stompJs() {
        return Path.of(System.getProperty("mainstay.root", ".."), "it/fixtures/stompjs");
    }

    static Path eurekaPeer() {
        return target("it/fixtures/eureka-peer");
    }

    /// The source directory. The test installs the dependencies.
    static Path jsClient() {
        return Path.of(System.getProperty("mainstay.root", ".."), "it/fixtures/js-client");
    }

    /// The source directory. The test installs the dependencies.
    public static Path jsAmqpClient() {
        return Path.of(System.getProperty("mainstay.root", ".."), "it/fixtures/js-amqp-client");
    }

    private static Path target(String module) {
        return Path.of(System.getProperty("mainstay.root", ".."), module, "target");
    }
}
