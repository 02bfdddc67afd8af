package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.PASSWORD;
import static io.mainstay.it.access.SecuredNode.ROOT;
import static io.mainstay.it.rocketmq.RemotingWireClient.idOf;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.it.rocketmq.RemotingWireClient;
import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.RawMqttClient;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

import java.net.URLEncoder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Stores every [Marker]. Whatever has a name is called `marked`, unless there are several.
///
/// @param service the address of a server that responds with an error and [Marker#BRANCH_RESPONSE], and not at all below `/broken`
record MarkerPlanter(SecuredNode node, String service) {

    /// Each also has a stream of its name in the virtual host `/`.
    static final List<String> TOPICS =
            List.of("marked", "guarded", "revoked", ".DLQ.marked", ".RETRY.marked", "share-dead");

    /// The only one in `dns.namespaces`.
    static final String DNS_NAMESPACE = "published";

    void plantAll() throws Exception {
        plantKeys();
        plantRegistry();
        plantMessages();
        plantRecords();
        plantTransactions();
        plantCompensationAndWorkflow();
        plantRoutes();
        put("/users/marked", "{'role':'CLIENT','password':'%s'}".formatted(Marker.PASSWORD));
        put("/access-keys/marked", "{'user':'marked','secret':'%s'}".formatted(Marker.PASSWORD));
    }

    private void put(String path, String json) throws Exception {
        node.asRoot("http", "PUT", "/api/v1" + path, json);
    }

    private static byte[] bytes(Marker marker) {
        return marker.toString().getBytes(UTF_8);
    }

    private void plantKeys() throws Exception {
        put(
                "/documents/marked/application.properties",
                "{'content':'a=%s'}".formatted(Marker.DOCUMENT));
        put("/coordination/caches/marked/marked", "{'value':'%s'}".formatted(Marker.CACHE_ENTRY));
        node.asRoot(
                "etcd",
                "POST",
                "/v3/kv/put",
                "{'key':'bWFya2Vk','value':'%s'}".formatted(Marker.ETCD_VALUE.base64()));
        node.asRoot("consul", "PUT", "/v1/kv/marked", Marker.CONSUL_VALUE.toString());
        try (RawRedisSocket redis = node.redis(ROOT)) {
            redis.call(
                    "CONFIG SET slowlog-log-slower-than 0",
                    "SET marked " + Marker.REDIS_VALUE,
                    "CONFIG SET slowlog-log-slower-than -1");
        }
        try (ZooKeeper client = node.zooKeeper(ROOT)) {
            client.create(
                    "/marked",
                    bytes(Marker.ZNODE),
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT);
            client.create(
                    "/guarded",
                    bytes(Marker.ZNODE_WITH_ACL),
                    ZooDefs.Ids.CREATOR_ALL_ACL,
                    CreateMode.PERSISTENT);
        }
    }

    private void plantRegistry() throws Exception {
        node.asRoot(
                "consul",
                "PUT",
                "/v1/agent/service/register",
                "{'Name':'marked','ID':'marked','Address':'127.0.0.1','Port':1,'Meta':{'a':'%s'},'Check':{'HTTP':'http://%s/health?token=%s','Interval':'1s','Status':'passing','Header':{'Authorization':['%s']}}}"
                        .formatted(
                                Marker.INSTANCE,
                                service,
                                Marker.CHECK_TARGET,
                                Marker.CHECK_HEADER));
        Conditions.await(
                "the output of the check",
                DEADLINE,
                () ->
                        Marker.in(node.asRoot("consul", "GET", "/v1/agent/checks", ""))
                                .contains(Marker.CHECK_TARGET));
        node.asRoot(
                "consul",
                "PUT",
                "/v1/catalog/register",
                "{'Node':'external','Address':'127.0.0.2','Check':{'Name':'external','Output':'HTTP GET #: 200 OK','Definition':{'HTTP':'#','Header':{'A':['$']},'Body':'$'}}}"
                        .replace("#", url(Marker.CATALOG_CHECK))
                        .replace("$", Marker.CATALOG_CHECK.toString()));
        put("/namespaces/" + DNS_NAMESPACE, "{}");
        // Without a check, an address is only data.
        String named = "{'Name':'named','Address':'%s.test','Port':1}";
        String register = "/v1/agent/service/register";
        node.asRoot("consul", "PUT", register, named.formatted(Marker.INSTANCE));
        node.asRoot(
                "consul",
                "PUT",
                register + "?ns=" + DNS_NAMESPACE,
                named.formatted(Marker.PUBLISHED));
    }

    private void plantMessages() throws Exception {
        node.asRoot("rabbitmq", "PUT", "/api/vhosts/private", "");
        try (Connection connection = node.amqp(ROOT, "private")) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("marked", true, false, false, Map.of("x-queue-type", "classic"));
            channel.basicPublish("", "marked", null, bytes(Marker.MESSAGE));
            channel.basicPublish(
                    "",
                    "marked",
                    new AMQP.BasicProperties.Builder()
                            .messageId("half")
                            .headers(Map.of("x-hold", "checks"))
                            .build(),
                    bytes(Marker.HALF_MESSAGE));
            channel.waitForConfirmsOrDie(DEADLINE.toMillis());
        }
        try (var client = new RawMqttClient(node.port("mqtt"), 5)) {
            client.user("private:" + ROOT, PASSWORD).connect("", true);
            client.publish("marked", Marker.RETAINED_MESSAGE.toString(), 1, true);
        }
    }

    /// Makes the copies and the streams first, so that only the later ACLs protect them.
    private void plantRecords() throws Exception {
        try (Admin admin = node.kafkaAdmin(ROOT);
                KafkaProducer<String, String> producer = node.producer(ROOT);
                RemotingWireClient rocketMq = RemotingProbes.connect(node, ROOT)) {
            admin.createTopics(
                            Stream.of("marked", "guarded", "revoked")
                                    .map(name -> new NewTopic(name, 1, (short) 1))
                                    .toList())
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("marked", Marker.RECORD.toString())).get();
            producer.send(
                            new ProducerRecord<>(
                                    "revoked", Marker.RECORD_WITH_REVOKED_ACL.toString()))
                    .get();
            long id =
                    idOf(
                            rocketMq.send(
                                    "guarded", "KEYS:marked", Marker.RECORD_WITH_ACL.toString()));
            for (int delayLevel : List.of(-1, 1, 18)) {
                assertThat(
                                rocketMq.call(
                                                36,
                                                "group=marked&maxReconsumeTimes=9&offset=%d&delayLevel=%d"
                                                        .formatted(id, delayLevel))
                                        .getCode())
                        .isZero();
            }
            rejectInShareGroup(admin);
            for (String topic : TOPICS) {
                Conditions.await(
                        "a record in " + topic,
                        DEADLINE,
                        () ->
                                !Marker.in(
                                                node.http(
                                                                ROOT,
                                                                "http",
                                                                "GET",
                                                                "/api/v1/messaging/topics/"
                                                                        + topic
                                                                        + "/partitions/0/records",
                                                                "")
                                                        .body())
                                        .isEmpty());
                node.asRoot(
                        "rabbitmq",
                        "PUT",
                        "/api/queues/%2F/" + topic,
                        "{'durable':true,'arguments':{'x-queue-type':'stream','x-topic':'%s'}}"
                                .formatted(topic));
            }
            AclBinding revoked = AccessProbes.allowRead("service", ResourceType.TOPIC, "revoked");
            admin.createAcls(
                            List.of(
                                    revoked,
                                    AccessProbes.allowRead(
                                            "billing", ResourceType.TOPIC, "guarded")))
                    .all()
                    .get();
            admin.deleteAcls(List.of(revoked.toFilter())).all().get();
        }
    }

    private void rejectInShareGroup(Admin admin) throws Exception {
        Collection<AlterConfigOp> settings =
                Map.of(
                                "share.auto.offset.reset",
                                "earliest",
                                "errors.deadletterqueue.topic.name",
                                "share-dead",
                                "errors.deadletterqueue.copy.record.enable",
                                "true")
                        .entrySet()
                        .stream()
                        .map(
                                each ->
                                        new AlterConfigOp(
                                                new ConfigEntry(each.getKey(), each.getValue()),
                                                AlterConfigOp.OpType.SET))
                        .toList();
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, "share"), settings))
                .all()
                .get();
        try (var consumer =
                new KafkaShareConsumer<>(
                        node.kafkaSettings(
                                ROOT,
                                "group.id",
                                "share",
                                "share.acknowledgement.mode",
                                "explicit"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.subscribe(List.of("guarded"));
            consumer.acknowledge(consumer.poll(DEADLINE).iterator().next(), AcknowledgeType.REJECT);
            consumer.commitSync(DEADLINE);
        }
    }

    /// Has the marker as its password, in its path and in its query.
    private String url(Marker marker) {
        return "http://user:%s@%s/%s?token=%s".formatted(marker, service, marker, marker);
    }

    private void plantTransactions() throws Exception {
        String job =
                "'target':'%s','payload':'%s'"
                        .formatted(url(Marker.JOB_TARGET), Marker.JOB_PAYLOAD);
        Conditions.await(
                "a job that is due soon",
                DEADLINE,
                () ->
                        node.http(
                                                ROOT,
                                                "http",
                                                "PUT",
                                                "/api/v1/jobs/marked",
                                                "{'schedule':'%s',%s}"
                                                        .formatted(
                                                                Instant.now()
                                                                        .plusSeconds(2)
                                                                        .truncatedTo(
                                                                                ChronoUnit.SECONDS),
                                                                job))
                                        .status()
                                == 200);
        Conditions.await(
                "its run",
                DEADLINE,
                () -> node.api(ROOT, "GET /transactions", "", 200).contains("job-marked-"));
        node.asRoot(
                "dtm",
                "GET",
                "/api/dtmsvr/subscribe?topic=marked&url="
                        + URLEncoder.encode(url(Marker.SUBSCRIBER), UTF_8),
                "");
        String target = url(Marker.BRANCH_TARGET);
        node.asRoot(
                "dtm",
                "POST",
                "/api/dtmsvr/submit",
                "{'gid':'marked','trans_type':'saga','steps':[{'action':'%s','compensate':'%s'}],'payloads':['%s'],'branch_headers':{'Authorization':'%s'},'custom_data':'{\\'a\\':\\'%s\\'}'}"
                        .formatted(
                                target,
                                target,
                                Marker.BRANCH_PAYLOAD,
                                Marker.BRANCH_HEADER,
                                Marker.CUSTOM_DATA));
        Conditions.await(
                "a failed call",
                DEADLINE,
                () ->
                        Marker.in(node.api(ROOT, "GET /transactions/marked", "", 200))
                                .contains(Marker.BRANCH_RESPONSE));
    }

    private void plantCompensationAndWorkflow() throws Exception {
        String dtm = "/api/dtmsvr/";
        node.asRoot("dtm", "POST", dtm + "prepare", "{'gid':'compensated','trans_type':'tcc'}");
        node.asRoot(
                "dtm",
                "POST",
                dtm + "registerBranch",
                "{'gid':'compensated','trans_type':'tcc','branch_id':'01','confirm':'http://%s/a','cancel':'http://%s/mainstay/compensations/refund?token=%s','data':'{}'}"
                        .formatted(service, service, Marker.COMPENSATION_TOKEN));
        node.asRoot(
                "dtm",
                "POST",
                dtm + "abort",
                "{'gid':'compensated','trans_type':'tcc','rollback_reason':'%s: declined'}"
                        .formatted(Marker.ROLLBACK_REASON));
        node.asRoot(
                "dtm",
                "POST",
                dtm + "prepareWorkflow",
                "{'gid':'workflow','trans_type':'workflow','query_prepared':'http://%s/resume','custom_data':'{\\'name\\':\\'a\\'}'}"
                        .formatted(service));
        node.asRoot(
                "dtm",
                "POST",
                dtm + "registerBranch",
                "{'gid':'workflow','trans_type':'workflow','branch_id':'01','op':'action','status':'succeed','data':'%s'}"
                        .formatted(Marker.WORKFLOW_STEP));
        try (SeataWireClient seata = new SeataWireClient(node.port("seata"))) {
            assertThat(seata.registerTm("marked", node.newToken(ROOT))).isTrue();
            seata.addBranch(
                    seata.begin(), SeataWireClient.TCC, "marked", Marker.SEATA_BRANCH.toString());
        }
    }

    /// The first route only nearly matches a request, so that an explanation shows both.
    private void plantRoutes() throws Exception {
        put(
                "/gateway/routes/near",
                "{'uri':'no://op','predicates':['Path=/marked/**','Header=X-Key,$','Cookie=key,$','Query=key,$'],'filters':['Respond=200,$','RedirectTo=302,http://#/$']}"
                        .replace("$", Marker.ROUTE_PREDICATE.toString())
                        .replace("#", service));
        String filters =
                "'RewritePath=/marked/(?<rest>.*),/v1?key=$',{'name':'CircuitBreaker','args':{'name':'marked','fallbackUri':'forward:/published?token=$'}},'AddRequestHeader=X-A,$','AddRequestHeadersIfNotPresent=X-B:$','AddRequestParameter=a,$','AddResponseHeader=X-C,$','SetResponseHeader=X-D,$','RewriteRequestBody=a,$','SetRequestBodyField=a,$','Mirror=http://#/?key=$','SetRequestUri=http://#/$?key=$'"
                        .replace("$", Marker.ROUTE_FILTER.toString())
                        .replace("#", service);
        put(
                "/gateway/routes/published",
                "{'uri':'no://op','predicates':['Path=/published'],'filters':['Respond=200,%s']}"
                        .formatted(Marker.PUBLISHED));
        put(
                "/gateway/routes/broken",
                "{'uri':'http://%s','predicates':['Path=/broken'],'filters':['SetRequestUri=http://%s/broken/$?key=$','AddRequestHeader=X-A,$']}"
                        .formatted(service, service)
                        .replace("$", Marker.ROUTE_FILTER.toString()));
        put(
                "/gateway/routes/marked",
                "{'uri':'%s','predicates':['Path=/marked/**'],'filters':[%s],'metadata':{'api-key':'%s'}}"
                        .formatted(
                                "http://%s/%s".formatted(service, Marker.ROUTE_URI),
                                filters,
                                Marker.ROUTE_METADATA));
    }
}
