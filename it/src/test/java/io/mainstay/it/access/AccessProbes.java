package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.mainstay.client.ClientOptions;
import io.mainstay.client.Credentials;
import io.mainstay.client.DocumentName;
import io.mainstay.client.DocumentWatcher;
import io.mainstay.client.RefusedException;
import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.registry.v1.Cancel;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.ListServices;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/// The rows of the authorization matrix: one real request each. To add a row, add a line to
/// [#all].
final class AccessProbes {

    /// Sends a request as a user. A denial is an exception that [#isDenial] knows.
    interface Request {
        void send(String user) throws Exception;
    }

    record Probe(String listener, String action, Request request) {

        /// Fails if the request is neither successful nor denied.
        boolean isAllowed(String user) {
            try {
                request.send(user);
                return true;
            } catch (Exception e) {
                for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                    if (isDenial(cause)) {
                        return false;
                    }
                }
                throw new AssertionError("%s, %s, as %s".formatted(listener, action, user), e);
            }
        }
    }

    /// A denial that the client does not report as an exception.
    static final class DeniedException extends Exception {
        private static final long serialVersionUID = 1;
    }

    private static boolean isDenial(Throwable failure) {
        return switch (failure) {
            case DeniedException _,
                    RefusedException _,
                    AuthorizationException _,
                    SaslAuthenticationException _,
                    KeeperException.NoAuthException _ ->
                    true;
            case StatusRuntimeException grpc ->
                    grpc.getStatus().getCode() == Status.Code.PERMISSION_DENIED;
            case ShutdownSignalException amqp ->
                    switch (amqp.getReason()) {
                        case AMQP.Channel.Close close ->
                                close.getReplyCode() == AMQP.ACCESS_REFUSED;
                        case AMQP.Connection.Close close ->
                                close.getReplyCode() == AMQP.NOT_ALLOWED;
                        case null, default -> false;
                    };
            default -> false;
        };
    }

    private static final TopicPartition OPEN = new TopicPartition("open", 0);
    private static final TopicPartition GUARDED = new TopicPartition("guarded", 0);
    private static final String INSTANCE =
            "{'instance':{'instanceId':'one','app':'SHOP','hostName':'localhost','ipAddr':'127.0.0.1','status':'UP','dataCenterInfo':{'name':'MyOwn'}}}";

    private static final MethodDescriptor<ClientFrame, ServerFrame> CONNECT =
            MethodDescriptor.newBuilder(
                            ProtoUtils.marshaller(ClientFrame.getDefaultInstance()),
                            ProtoUtils.marshaller(ServerFrame.getDefaultInstance()))
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName("mainstay.registry.v1.Registry/Connect")
                    .build();

    private final SecuredNode node;

    /// Creates the data that the requests use.
    AccessProbes(SecuredNode node) throws Exception {
        this.node = node;
        node.asRoot("http", "PUT", "/api/v1/namespaces/team-a", "{}");
        node.asRoot("rabbitmq", "PUT", "/api/vhosts/other", "");
        node.asRoot(
                "http",
                "PUT",
                "/api/v1/documents/shop/application.properties",
                "{'content':'a=1'}");
        node.asRoot("http", "PUT", "/api/v1/messaging/queues/held", "");
        node.asRoot("http", "PUT", "/api/v1/messaging/queues/held?vhost=other", "");
        try (Admin admin = node.kafkaAdmin(ROOT);
                KafkaProducer<String, String> producer = node.producer(ROOT)) {
            for (String topic : List.of(OPEN.topic(), GUARDED.topic())) {
                admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
                producer.send(new ProducerRecord<>(topic, "first")).get();
            }
            admin.createAcls(List.of(allowRead("someone", ResourceType.TOPIC, GUARDED.topic())))
                    .all()
                    .get();
        }
        node.asRoot(
                "rabbitmq",
                "PUT",
                "/api/queues/%2F/open",
                "{'durable':true,'arguments':{'x-queue-type':'stream','x-topic':'open'}}");
        try (ZooKeeper client = node.zooKeeper(ROOT)) {
            client.create("/open", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create(
                    "/guarded", new byte[0], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        }
    }

    static AclBinding allowRead(String user, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry(
                        "User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    List<Probe> all() {
        return Stream.of(
                        basic(),
                        new Amqp10Probes(node).all(),
                        new OpenWireProbes(node).all(),
                        new MqttProbes(node).all(),
                        new RemotingProbes(node).all(),
                        new RocketMqGrpcProbes(node).all(),
                        new NacosProbes(node).all(),
                        new RedisProbes(node).all())
                .flatMap(List::stream)
                .toList();
    }

    private List<Probe> basic() {
        ClientFrame list =
                ClientFrame.newBuilder()
                        .setListServices(ListServices.newBuilder().setRequestId(1))
                        .build();
        ClientFrame cancel =
                ClientFrame.newBuilder()
                        .setCancel(
                                Cancel.newBuilder()
                                        .setRequestId(1)
                                        .setService("shop")
                                        .setInstanceId("none"))
                        .build();
        return List.of(
                admin("read the overview", "GET", "/overview", ""),
                admin("list users", "GET", "/users", ""),
                admin("list services in `default`", "GET", "/registry/services", ""),
                admin(
                        "list services in `team-a`",
                        "GET",
                        "/registry/services?namespace=team-a",
                        ""),
                admin("list queues", "GET", "/messaging/queues", ""),
                admin(
                        "read messages, with permissions",
                        "GET",
                        "/messaging/queues/held/messages",
                        ""),
                admin(
                        "read messages, without permissions",
                        "GET",
                        "/messaging/queues/held/messages?vhost=other",
                        ""),
                admin("list topics", "GET", "/messaging/topics", ""),
                admin("create or change a topic", "PUT", "/messaging/topics/managed", "{}"),
                admin("read records", "GET", "/messaging/topics/open/partitions/0/records", ""),
                admin("search the records of a topic", "POST", "/messaging/topics/open/scan", "{}"),
                admin(
                        "produce records",
                        "POST",
                        "/messaging/topics/open/records",
                        "{'records':[{'payload':'x'}]}"),
                admin("list Kafka ACLs", "GET", "/messaging/acls", ""),
                admin("change a client quota", "PUT", "/messaging/quotas", "{'client':'none'}"),
                admin("read a znode", "GET", "/coordination/znodes?path=/open", ""),
                admin(
                        "read a znode whose ACL names others",
                        "GET",
                        "/coordination/znodes?path=/guarded",
                        ""),
                admin("change a znode", "PUT", "/coordination/znodes?path=/open", "{'text':'x'}"),
                admin(
                        "use a lock or counter",
                        "POST",
                        "/coordination/counters/visits",
                        "{'add':1}"),
                admin("use a cache", "PUT", "/coordination/caches/prices/tea", "{'value':'3'}"),
                admin(
                        "use a cache in `team-a`",
                        "PUT",
                        "/coordination/caches/prices/tea?namespace=team-a",
                        "{'value':'3'}"),
                admin("list the keys of a cache", "GET", "/coordination/caches/prices", ""),
                admin("list the connections of all protocols", "GET", "/traffic/connections", ""),
                admin("read the service map", "GET", "/traffic/map", ""),
                admin("list Redis keys", "GET", "/redis/databases/0/keys", ""),
                admin("import Redis keys", "POST", "/redis/databases/0/import", "{'commands':[]}"),
                admin(
                        "edit a Redis key",
                        "POST",
                        "/redis/databases/0/key?name=edited",
                        "{'operation':'create','type':'string','value':'v','ttlMs':1}"),
                admin(
                        "run a Redis command that reads",
                        "POST",
                        "/redis/databases/0/command",
                        "{'arguments':['GET','edited']}"),
                admin(
                        "run a Redis command that writes",
                        "POST",
                        "/redis/databases/0/command",
                        "{'arguments':['DEL','edited']}"),
                admin(
                        "set an eviction policy",
                        "PUT",
                        "/redis/databases/0",
                        "{'eviction':'noeviction'}"),
                admin(
                        "set the memory limit of Redis",
                        "PUT",
                        "/redis/memory?namespace=team-a",
                        "{'maxBytes':0}"),
                admin(
                        "split a namespace's Redis keys",
                        "PUT",
                        "/redis/shards?namespace=team-a",
                        "{'count':1}"),
                admin("list transactions", "GET", "/transactions", ""),
                admin(
                        "change a job",
                        "PUT",
                        "/jobs/yearly",
                        "{'schedule':'0 0 1 1 *','target':'queue:///held'}"),
                admin(
                        "route to a service in `default`",
                        "PUT",
                        "/gateway/routes/shop",
                        "{'uri':'lb://shop'}"),
                admin(
                        "route to a service in `team-a`",
                        "PUT",
                        "/gateway/routes/own",
                        "{'uri':'lb://shop','metadata':{'namespace':'team-a'}}"),
                new Probe(
                        "Eureka",
                        "discover in `default`",
                        http("eureka", "GET", "/eureka/apps", "")),
                new Probe(
                        "Eureka",
                        "register in `default`",
                        http("eureka", "POST", "/eureka/apps/SHOP", INSTANCE)),
                new Probe(
                        "Eureka",
                        "discover in `team-a`",
                        http("eureka", "GET", "/ns/team-a/eureka/apps", "")),
                new Probe(
                        "Eureka",
                        "register in `team-a`",
                        http("eureka", "POST", "/ns/team-a/eureka/apps/SHOP", INSTANCE)),
                new Probe("gRPC", "discover in `default`", registry("default", list)),
                new Probe("gRPC", "change instances in `default`", registry("default", cancel)),
                new Probe("gRPC", "discover in `team-a`", registry("team-a", list)),
                new Probe("gRPC", "change instances in `team-a`", registry("team-a", cancel)),
                new Probe("AMQP", "use a vhost with permissions", declareQueue("/")),
                new Probe("AMQP", "use a vhost without permissions", declareQueue("other")),
                new Probe("AMQP", "read a topic as a stream, with permissions", this::readStream),
                new Probe(
                        "RabbitMQ management", "list queues", management("GET", "/api/queues", "")),
                new Probe(
                        "RabbitMQ management",
                        "set a policy, with permissions",
                        management(
                                "PUT",
                                "/api/policies/%2F/ttl",
                                "{'pattern':'^none$','definition':{'message-ttl':1000}}")),
                new Probe("RabbitMQ management", "list users", management("GET", "/api/users", "")),
                new Probe(
                        "RabbitMQ metrics",
                        "scrape",
                        http("rabbitmq-metrics", "GET", "/metrics", "")),
                new Probe("Kafka", "consume", user -> consume(user, OPEN)),
                new Probe(
                        "Kafka",
                        "consume a topic whose ACLs name others",
                        user -> consume(user, GUARDED)),
                new Probe("Kafka", "produce", this::produce),
                new Probe(
                        "Kafka",
                        "create a topic by requesting its metadata",
                        this::createByMetadata),
                new Probe(
                        "Kafka",
                        "set a group's offsets without joining it",
                        kafka(
                                admin ->
                                        admin.alterConsumerGroupOffsets(
                                                        "others",
                                                        Map.of(OPEN, new OffsetAndMetadata(1)))
                                                .all())),
                new Probe(
                        "Kafka",
                        "elect leaders",
                        kafka(
                                admin ->
                                        admin.electLeaders(ElectionType.PREFERRED, Set.of(OPEN))
                                                .partitions())),
                new Probe(
                        "Kafka",
                        "list ACLs",
                        kafka(admin -> admin.describeAcls(AclBindingFilter.ANY).values())),
                new Probe(
                        "ZooKeeper",
                        "read a znode",
                        zooKeeper(client -> client.getData("/open", false, null))),
                new Probe(
                        "ZooKeeper",
                        "read a znode whose ACL names others",
                        zooKeeper(client -> client.getData("/guarded", false, null))),
                new Probe(
                        "ZooKeeper",
                        "change a znode",
                        zooKeeper(client -> client.setData("/open", new byte[1], -1))),
                new Probe(
                        "etcd",
                        "read a key",
                        http("etcd", "POST", "/v3/kv/range", "{'key':'YQ=='}")),
                new Probe(
                        "etcd",
                        "watch a key",
                        http(
                                "etcd",
                                "POST",
                                "/v3/watch",
                                "{'create_request':{'key':'YQ=='}}{'cancel_request':{}}")),
                new Probe(
                        "etcd",
                        "write a key",
                        http("etcd", "POST", "/v3/kv/put", "{'key':'YQ=='}")),
                new Probe(
                        "etcd",
                        "delete a key in a transaction",
                        http(
                                "etcd",
                                "POST",
                                "/v3/kv/txn",
                                "{'success':[{'request_delete_range':{'key':'YQ=='}}]}")),
                new Probe("etcd", "grant a lease", http("etcd", "POST", "/v3/lease/grant", "{}")),
                new Probe(
                        "etcd",
                        "renew a lease",
                        http("etcd", "POST", "/v3/lease/keepalive", "{'ID':1}")),
                new Probe(
                        "etcd",
                        "release a lock",
                        http("etcd", "POST", "/v3/lock/unlock", "{'key':'YQ=='}")),
                new Probe(
                        "Spring Cloud Config",
                        "read documents in `default`",
                        http("spring-config", "GET", "/ns/default/shop/dev", "")),
                new Probe(
                        "Apollo",
                        "read a document in `default`",
                        http("apollo", "GET", "/ns/default/configs/shop/default/application", "")),
                new Probe(
                        "Consul",
                        "discover in `default`",
                        http("consul", "GET", "/v1/health/service/a?ns=default", "")),
                new Probe(
                        "Consul",
                        "register in `default`",
                        http(
                                "consul",
                                "PUT",
                                "/v1/agent/service/register?ns=default",
                                "{'Name':'consul-probe'}")),
                new Probe(
                        "Consul",
                        "deregister a node in `default`",
                        http(
                                "consul",
                                "PUT",
                                "/v1/catalog/deregister?ns=default",
                                "{'Node':'none'}")),
                new Probe(
                        "Consul",
                        "read keys in `default`",
                        http("consul", "GET", "/v1/kv/?ns=default&keys", "")),
                new Probe(
                        "Consul",
                        "write a key in `default`",
                        http("consul", "PUT", "/v1/kv/probe?ns=default", "")),
                new Probe(
                        "Consul",
                        "run a transaction in `default`",
                        http("consul", "PUT", "/v1/txn?ns=default", "[]")),
                new Probe(
                        "Consul",
                        "create a session in `default`",
                        http("consul", "PUT", "/v1/session/create?ns=default", "")),
                new Probe("Document watch", "read a document in `default`", this::watchDocument),
                new Probe("dtm", "list transactions", http("dtm", "GET", "/api/dtmsvr/all", "")),
                new Probe(
                        "dtm", "begin a transaction", http("dtm", "GET", "/api/dtmsvr/newGid", "")),
                new Probe(
                        "dtm",
                        "retry stalled transactions",
                        http("dtm", "GET", "/api/dtmsvr/resetCronTime", "")),
                new Probe("dtm over gRPC", "begin a transaction", this::newGid),
                new Probe("Seata", "begin a transaction", this::beginSeata));
    }

    private void watchDocument(String user) throws Exception {
        ClientOptions options =
                ClientOptions.builder()
                        .addresses("127.0.0.1:" + node.port("grpc"))
                        .namespace("default")
                        .credentials(Credentials.basic(user, SecuredNode.PASSWORD))
                        .build();
        try (DocumentWatcher watcher = DocumentWatcher.connect(options, Map.of(), () -> {})) {
            assertThat(
                            watcher.read(
                                            List.of(
                                                    new DocumentName(
                                                            "shop", "application.properties")),
                                            SecuredNode.DEADLINE)
                                    .get())
                    .containsValue("a=1");
        }
    }

    private Probe admin(String action, String method, String path, String json) {
        return new Probe("Admin API", action, http("http", method, "/api/v1" + path, json));
    }

    private Request http(String listener, String method, String path, String json) {
        return http(403, listener, method, path, json);
    }

    private Request management(String method, String path, String json) {
        return http(401, "rabbitmq", method, path, json);
    }

    private Request http(
            int deniedStatus, String listener, String method, String path, String json) {
        return user -> {
            TestHttp.Response response = node.http(user, listener, method, path, json);
            if (response.status() == deniedStatus) {
                throw new DeniedException();
            }
            assertThat(response.status()).as(path + ": " + response.body()).isBetween(200, 204);
        };
    }

    interface Use<T> {
        void accept(T client) throws Exception;
    }

    private Request registry(String namespace, ClientFrame request) {
        return user -> node.grpc("grpc", user, channel -> exchange(channel, namespace, request));
    }

    static void exchange(io.grpc.Channel channel, String namespace, ClientFrame request)
            throws Exception {
        CompletableFuture<ServerFrame> welcome = new CompletableFuture<>();
        CompletableFuture<ServerFrame> response = new CompletableFuture<>();
        StreamObserver<ClientFrame> stream =
                ClientCalls.asyncBidiStreamingCall(
                        channel.newCall(CONNECT, CallOptions.DEFAULT),
                        new StreamObserver<ServerFrame>() {
                            @Override
                            public void onNext(ServerFrame frame) {
                                if (frame.hasWelcome()) {
                                    welcome.complete(frame);
                                } else if (frame.hasResult() || frame.hasServices()) {
                                    response.complete(frame);
                                }
                            }

                            @Override
                            public void onError(Throwable failure) {
                                welcome.completeExceptionally(failure);
                                response.completeExceptionally(failure);
                            }

                            @Override
                            public void onCompleted() {
                                onError(new IllegalStateException("The node ended the stream"));
                            }
                        });
        stream.onNext(
                ClientFrame.newBuilder()
                        .setHello(Hello.newBuilder().setClientId("probe").setNamespace(namespace))
                        .build());
        welcome.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
        stream.onNext(request);
        response.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
    }

    private void newGid(String user) throws Exception {
        var empty = Empty.getDefaultInstance();
        var method =
                MethodDescriptor.newBuilder(
                                ProtoUtils.marshaller(empty), ProtoUtils.marshaller(empty))
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName("dtmgimp.Dtm/NewGid")
                        .build();
        node.grpc(
                "dtm-grpc",
                user,
                channel ->
                        ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, empty));
    }

    private Request declareQueue(String vhost) {
        return user -> {
            try (Connection connection = node.amqp(user, vhost)) {
                connection.createChannel().queueDeclare("work", true, false, false, null);
            }
        };
    }

    private void readStream(String user) throws Exception {
        try (Connection connection = node.amqp(user, "/")) {
            Channel channel = connection.createChannel();
            channel.basicQos(1);
            CompletableFuture<Object> delivered = new CompletableFuture<>();
            channel.basicConsume(
                    OPEN.topic(),
                    false,
                    Map.of("x-stream-offset", "first"),
                    (_, delivery) -> delivered.complete(delivery),
                    _ -> {});
            delivered.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private Request kafka(Function<Admin, KafkaFuture<?>> call) {
        return user -> {
            try (Admin admin = node.kafkaAdmin(user)) {
                call.apply(admin).get();
            }
        };
    }

    private void consume(String user, TopicPartition partition) {
        try (KafkaConsumer<String, String> consumer = node.consumer(user)) {
            consumer.assign(List.of(partition));
            assertThat(consumer.poll(DEADLINE)).isNotEmpty();
        }
    }

    private void produce(String user) throws Exception {
        try (KafkaProducer<String, String> producer = node.producer(user)) {
            producer.send(new ProducerRecord<>(OPEN.topic(), user)).get();
        }
    }

    private void createByMetadata(String user) throws DeniedException {
        try (KafkaConsumer<String, String> consumer = node.consumer(user)) {
            if (consumer.partitionsFor("of-" + user, DEADLINE).isEmpty()) {
                throw new DeniedException();
            }
        }
    }

    private Request zooKeeper(Use<ZooKeeper> use) {
        return user -> {
            try (ZooKeeper client = node.zooKeeper(user)) {
                use.accept(client);
            }
        };
    }

    private void beginSeata(String user) throws Exception {
        try (SeataWireClient client = new SeataWireClient(node.port("seata"))) {
            if (!client.registerTm(user, node.newToken(user))) {
                throw new DeniedException();
            }
            assertThat(client.begin()).isNotEmpty();
        }
    }
}
