package io.mainstay.server.modules;

import io.mainstay.access.service.AccessDomain;
import io.mainstay.configuration.service.ConfigurationDomain;
import io.mainstay.coordination.service.CoordinationDomain;
import io.mainstay.gateway.service.GatewayDomain;
import io.mainstay.head.amqp.AmqpHeadFactory;
import io.mainstay.head.amqp10.Amqp10Connection;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.config.apollo.ApolloHeadFactory;
import io.mainstay.head.config.spring.SpringConfigHeadFactory;
import io.mainstay.head.consul.ConsulHeadFactory;
import io.mainstay.head.dns.DnsHeadFactory;
import io.mainstay.head.dtm.DtmGrpcHeadFactory;
import io.mainstay.head.dtm.DtmHeadFactory;
import io.mainstay.head.etcd.EtcdHeadFactory;
import io.mainstay.head.eureka.EurekaHeadFactory;
import io.mainstay.head.gateway.GatewayHeadFactory;
import io.mainstay.head.grpc.GrpcHeadFactory;
import io.mainstay.head.http.HttpHeadFactory;
import io.mainstay.head.kafka.KafkaHeadFactory;
import io.mainstay.head.mqtt.MqttHeadFactory;
import io.mainstay.head.nacos.NacosHeadFactory;
import io.mainstay.head.openwire.OpenWireHeadFactory;
import io.mainstay.head.rabbitmq.RabbitHeadFactory;
import io.mainstay.head.rabbitmq.RabbitMetricsHeadFactory;
import io.mainstay.head.redis.RedisHeadFactory;
import io.mainstay.head.rocketmq.RocketMqHeadFactory;
import io.mainstay.head.rocketmq.grpc.RocketMqGrpcHeadFactory;
import io.mainstay.head.seata.SeataHeadFactory;
import io.mainstay.head.stomp.StompHeadFactory;
import io.mainstay.head.zookeeper.ZooKeeperHeadFactory;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.table.TablesDomain;
import io.mainstay.keyspace.service.KeyspaceDomain;
import io.mainstay.kv.service.KvDomain;
import io.mainstay.messaging.service.MessagingDomain;
import io.mainstay.messaging.service.MqttDomain;
import io.mainstay.registry.service.RegistryDomain;
import io.mainstay.rocketmq.service.RocketMqDomain;
import io.mainstay.topics.service.TopicsDomain;
import io.mainstay.transactions.service.TransactionDomain;

import java.util.ArrayList;
import java.util.List;

/// The domains (feature modules) and heads (protocol listeners) that make up a server. A new domain
/// or head needs one line here and in no other file of the server.
///
/// @param domains in start order: a domain may use the API of those before it
/// @param heads in start and display order
public record ServerModules(List<DomainFactory> domains, List<HeadFactory> heads) {

    /// The standard modules.
    public static final ServerModules MAINSTAY =
            new ServerModules(
                    List.of(
                            TablesDomain::new,
                            AccessDomain.factory(),
                            RegistryDomain.factory(),
                            MessagingDomain.factory(),
                            MqttDomain.factory(),
                            TopicsDomain.factory(TopicNamespaceLimits::new),
                            RocketMqDomain.factory(),
                            CoordinationDomain.factory(),
                            ConfigurationDomain.factory(),
                            KvDomain.factory(),
                            KeyspaceDomain.factory(),
                            GatewayDomain.factory(),
                            TransactionDomain.factory()),
                    List.of(
                            new HttpHeadFactory(),
                            new EurekaHeadFactory(),
                            new GrpcHeadFactory(),
                            new SpringConfigHeadFactory(),
                            new ApolloHeadFactory(),
                            new ConsulHeadFactory(),
                            new DnsHeadFactory(),
                            new AmqpHeadFactory(Amqp10Connection::new),
                            new OpenWireHeadFactory(),
                            new StompHeadFactory(),
                            new MqttHeadFactory(),
                            new GatewayHeadFactory(),
                            new RabbitHeadFactory(),
                            new RabbitMetricsHeadFactory(),
                            new KafkaHeadFactory(),
                            new RocketMqHeadFactory(),
                            new RocketMqGrpcHeadFactory(),
                            new ZooKeeperHeadFactory(),
                            new EtcdHeadFactory(),
                            new RedisHeadFactory(),
                            new DtmHeadFactory(),
                            new DtmGrpcHeadFactory(),
                            new SeataHeadFactory(),
                            new NacosHeadFactory()));

    public ServerModules {
        domains = List.copyOf(domains);
        heads = List.copyOf(heads);
    }

    /// Returns these modules plus one more head.
    public ServerModules with(HeadFactory head) {
        List<HeadFactory> more = new ArrayList<>(heads);
        more.add(head);
        return new ServerModules(domains, more);
    }

    /// Returns these modules plus one more domain.
    public ServerModules with(DomainFactory domain) {
        List<DomainFactory> more = new ArrayList<>(domains);
        more.add(domain);
        return new ServerModules(more, heads);
    }
}
