package io.mainstay.it.system.load;

import io.mainstay.it.cluster.CheckedLoad;
import io.mainstay.it.cluster.KafkaWorkload;
import io.mainstay.it.cluster.RedisWorkload;
import io.mainstay.it.cluster.SagaWorkload;
import io.mainstay.it.cluster.SeataWorkload;
import io.mainstay.it.rocketmq.RocketMqClientVersion;
import io.mainstay.it.rocketmq.stock.FaultLoad;
import io.mainstay.testkit.NodeProcess;

import java.time.Duration;

/// All loads of the system test, each with the interval between the operations of one client.
public enum LoadCatalog {
    EUREKA(500, RegistryLoads::eureka),
    EUREKA_INSTANCES(1_000, RegistrationLoad::new),
    STREAMING(500, RegistryLoads::streaming),
    NACOS_NAMING(500, RegistryLoads::nacos),
    NACOS_CONFIG(500, DocumentLoads::nacos),
    SPRING_CONFIG(500, DocumentLoads::springConfig),
    APOLLO(500, DocumentLoads::apollo),
    CONSUL_KEYS(500, ConsulLoads::keys),
    CONSUL_SERVICES(500, ConsulLoads::services),
    CONSUL_LOCK(1_000, ConsulLockLoad::new),
    GATEWAY(500, GatewayRouteLoad::create),
    FAN_OUT(1_000, FanOutLoad::new),
    AMQP_RECOVERY(400, RecoveringAmqpLoad::new),
    JMS_TRANSACTIONS(800, JmsTransactionLoad::new),
    JMS_SCHEDULED(400, ScheduledMessageLoad::new),
    KAFKA(700, context -> new KafkaWorkload(context.nodes(), context.nodes().size())),
    ROCKETMQ_4(1_000, context -> remoting(context, RocketMqClientVersion.V4)),
    ROCKETMQ_5(1_000, context -> remoting(context, RocketMqClientVersion.V5)),
    ROCKETMQ_GRPC(700, RocketMqGrpcLoad::new),
    ZOOKEEPER_REGISTER(400, ZnodeRegisterLoad::new),
    ZOOKEEPER_MULTI(500, ZnodeMultiLoad::new),
    ETCD(800, EtcdLoad::new),
    REDIS(400, context -> new RedisWorkload(context.nodes(), 2)),
    REDIS_JOBS(500, RedisJobLoad::new),
    DTM(1_000, context -> new SagaWorkload(context.nodes())),
    SEATA(1_000, context -> new SeataWorkload(context.directory(), context.nodes()));

    private interface LoadFactory {
        CheckedLoad create(LoadContext context) throws Exception;
    }

    private final Duration interval;
    private final LoadFactory factory;

    LoadCatalog(int intervalMs, LoadFactory factory) {
        this.interval = Duration.ofMillis(intervalMs);
        this.factory = factory;
    }

    public Duration interval() {
        return interval;
    }

    public CheckedLoad create(LoadContext context) throws Exception {
        return factory.create(context);
    }

    private static CheckedLoad remoting(LoadContext context, RocketMqClientVersion version)
            throws ReflectiveOperationException {
        return (CheckedLoad)
                version.create(
                        FaultLoad.class,
                        context.addresses(";", NodeProcess::rocketMqAddress),
                        "faults-" + version);
    }
}
