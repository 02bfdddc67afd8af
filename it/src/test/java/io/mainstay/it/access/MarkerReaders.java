package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.PASSWORD;
import static io.mainstay.it.rocketmq.RemotingWireClient.queueFields;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Credentials;
import io.mainstay.client.DocumentName;
import io.mainstay.client.DocumentWatcher;
import io.mainstay.it.nacos.NacosWireClient;
import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.it.rocketmq.RemotingWireClient;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.RawMqttClient;

import jakarta.jms.JMSContext;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.zookeeper.ZooKeeper;

import java.io.DataInputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The ways to read what [MarkerPlanter] has stored, on the listeners that have no class of their own.
final class MarkerReaders {

    /// Returns everything that the node has sent. A denial may be an exception.
    interface Read {
        String as(String user) throws Exception;
    }

    /// @param listener the id of a port
    record Reader(String listener, String request, Read read) {}

    private final SecuredNode node;
    private final List<Reader> all = new ArrayList<>();

    MarkerReaders(SecuredNode node) {
        this.node = node;
        get("eureka", "/eureka/apps", "/ns/default/eureka/apps");
        get("spring-config", "/marked/dev/marked", "/ns/default/marked/dev/marked");
        get(
                "apollo",
                "/configs/marked/default/application",
                "/ns/default/configs/marked/default/application");
        for (String namespace : List.of("", "ns=default")) {
            for (String path :
                    List.of(
                            "kv/?recurse&",
                            "health/service/marked?",
                            "health/checks/marked?",
                            "health/state/any?",
                            "health/node/external?",
                            "agent/health/service/name/marked?",
                            "catalog/service/marked?",
                            "agent/services?",
                            "agent/checks?")) {
                get("consul", "/v1/" + path + namespace);
            }
        }
        get(
                "rabbitmq",
                "/api/overview",
                "/api/definitions",
                "/api/queues",
                "/api/users",
                "/api/connections");
        get("rabbitmq-metrics", "/metrics", "/metrics/per-object");
        post("etcd", "/v3/kv/range", "{'key':'bWFya2Vk'}");
        addQueue("private", "marked");
        all.add(new Reader("kafka", "all topics", this::consume));
        for (String topic : MarkerPlanter.TOPICS) {

            for (String listener : List.of("rocketmq", "rocketmq-broker")) {
                all.add(
                        new Reader(
                                listener,
                                topic,
                                user -> pull(listener, user, topic.replace('.', '%'))));
            }
            all.add(
                    new Reader(
                            "rocketmq-grpc",
                            topic,
                            user ->
                                    new RocketMqGrpcProbes(node)
                                            .receive(user, topic.replace('.', '%'))));
            all.add(new Reader("amqp", "stream " + topic, user -> readStream(user, topic)));
            addQueue("/", topic);
        }
        all.add(new Reader("mqtt", "retained", this::readRetained));
        for (String path : List.of("/marked", "/guarded")) {
            all.add(new Reader("zookeeper", path, user -> readZnode(user, path)));
        }
        all.add(new Reader("redis", "marked", this::readRedis));
        for (String request :
                List.of(
                        "cs/configs?dataId=application.properties&group=marked",
                        "cs/configs?dataId=&group=&search=blur&pageNo=1&pageSize=9",
                        "ns/instance/list?serviceName=marked")) {
            all.add(
                    new Reader(
                            "nacos",
                            request,
                            user ->
                                    node.http(user, "nacos", "GET", "/nacos/v1/" + request, "")
                                            .body()));
        }
        all.add(new Reader("nacos-grpc", "document", this::queryDocument));
        all.add(new Reader("grpc", "document", this::watchDocument));
        all.add(new Reader("redis-sentinel", "marked", this::readSentinel));
        for (String zone : List.of("", ".default.ns")) {
            all.add(
                    new Reader(
                            "dns",
                            "named" + zone,
                            _ -> resolve("named.service" + zone + ".consul")));
        }
        for (String path : List.of("/published", "/broken", "/unknown")) {
            get("gateway", path);
        }
        for (String query : List.of("", "?namespace=default")) {
            all.add(new Reader("gateway", "script" + query, user -> runScript(user, query)));
        }
    }

    List<Reader> all() {
        return all;
    }

    private void get(String listener, String... paths) {
        for (String path : paths) {
            all.add(
                    new Reader(
                            listener,
                            path,
                            user -> node.http(user, listener, "GET", path, "").body()));
        }
    }

    private void post(String listener, String path, String json) {
        all.add(
                new Reader(
                        listener,
                        path,
                        user -> node.http(user, listener, "POST", path, json).body()));
    }

    private void addQueue(String vhost, String queue) {
        post(
                "rabbitmq",
                "/api/queues/%s/%s/get".formatted(vhost.replace("/", "%2F"), queue),
                "{'count':1,'ackmode':'ack_requeue_true','encoding':'auto'}");
        all.add(new Reader("amqp", "get " + queue, user -> fetch(user, vhost, queue)));
        all.add(new Reader("stomp", queue, user -> subscribe(user, vhost, queue)));
        if (!vhost.equals("/")) {
            all.add(
                    new Reader(
                            "amqp", "1.0 " + queue, user -> receiveOverAmqp10(user, vhost, queue)));
            all.add(new Reader("openwire", queue, user -> receiveOverOpenWire(user, vhost, queue)));
        }
    }

    private String consume(String user) {
        StringBuilder values = new StringBuilder();
        try (KafkaConsumer<String, String> consumer =
                node.consumer(user, "allow.auto.create.topics", "false")) {
            for (String topic : MarkerPlanter.TOPICS) {
                List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
                try {
                    if (!consumer.partitionsFor(topic, DEADLINE).isEmpty()
                            && !consumer.endOffsets(partition, DEADLINE).containsValue(0L)) {
                        consumer.assign(partition);
                        consumer.poll(DEADLINE).forEach(record -> values.append(record.value()));
                    }
                } catch (TopicAuthorizationException denied) {
                    values.append(denied);
                }
                consumer.assign(List.of());
            }
        }
        return values.toString();
    }

    private String pull(String listener, String user, String topic) throws Exception {
        try (RemotingWireClient client =
                new RemotingWireClient("127.0.0.1:" + node.port(listener))
                        .signedWith(RemotingProbes.createKey(node, user), PASSWORD)) {
            byte[] body = client.call(11, queueFields("of-" + user, topic)).getBody();
            return body == null ? "" : new String(body, ISO_8859_1);
        }
    }

    private String fetch(String user, String vhost, String queue) throws Exception {
        try (Connection connection = node.amqp(user, vhost)) {
            GetResponse message = connection.createChannel().basicGet(queue, false);
            return message == null ? "" : new String(message.getBody(), ISO_8859_1);
        }
    }

    private String readStream(String user, String stream) throws Exception {
        try (Connection connection = node.amqp(user, "/")) {
            Channel channel = connection.createChannel();
            channel.basicQos(1);
            CompletableFuture<String> first = new CompletableFuture<>();
            channel.basicConsume(
                    stream,
                    false,
                    Map.of("x-stream-offset", "first"),
                    (_, delivery) -> first.complete(new String(delivery.getBody(), ISO_8859_1)),
                    _ -> first.complete(""));
            return first.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private String subscribe(String user, String vhost, String queue) throws Exception {
        try (Socket socket = new Socket("127.0.0.1", node.port("stomp"))) {
            socket.setSoTimeout((int) DEADLINE.toMillis());
            Scanner frames = new Scanner(socket.getInputStream(), ISO_8859_1).useDelimiter("\0");
            socket.getOutputStream()
                    .write(
                            "CONNECT\naccept-version:1.2\nhost:%s\nlogin:%s\npasscode:%s\n\n\0"
                                    .formatted(vhost, user, PASSWORD)
                                    .getBytes(ISO_8859_1));
            if (!frames.next().startsWith("CONNECTED")) {
                return "";
            }
            String offset = vhost.equals("/") ? "x-stream-offset:first\n" : "";
            socket.getOutputStream()
                    .write(
                            "SUBSCRIBE\nid:1\ndestination:/amq/queue/%s\nack:client\nprefetch-count:1\n%s\n\0"
                                    .formatted(queue, offset)
                                    .getBytes(ISO_8859_1));
            return frames.next();
        }
    }

    private String receiveOverAmqp10(String user, String vhost, String queue) throws Exception {
        String url = "amqp://127.0.0.1:%d?amqp.vhost=vhost:%s".formatted(node.port("amqp"), vhost);
        try (JMSContext context =
                new JmsConnectionFactory(user, PASSWORD, url)
                        .createContext(JMSContext.CLIENT_ACKNOWLEDGE)) {
            return new String(
                    context.createConsumer(context.createQueue(queue))
                            .receiveBody(byte[].class, DEADLINE.toMillis()),
                    ISO_8859_1);
        }
    }

    private String receiveOverOpenWire(String user, String vhost, String queue) throws Exception {
        var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port("openwire"));
        try (var connection = factory.createConnection(vhost + ":" + user, PASSWORD)) {
            connection.start();
            Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
            return new String(
                    session.createConsumer(session.createQueue(queue))
                            .receive(DEADLINE.toMillis())
                            .getBody(byte[].class),
                    ISO_8859_1);
        }
    }

    private String readRetained(String user) throws Exception {
        try (var client = new RawMqttClient(node.port("mqtt"), 5)) {
            if (!client.user("private:" + user, PASSWORD)
                    .connect("", true)
                    .text()
                    .equals("CONNACK 0000")) {
                return "";
            }
            return client.subscribe("#", 0) + client.read().text();
        }
    }

    private String readZnode(String user, String path) throws Exception {
        try (ZooKeeper client = node.zooKeeper(user)) {
            return new String(client.getData(path, false, null), ISO_8859_1);
        }
    }

    private String readRedis(String user) throws Exception {
        try (RawRedisSocket client = node.redis(user)) {
            return client.call(
                    "GET marked",
                    "SLOWLOG GET",
                    "CLIENT LIST",
                    "INFO",
                    "EVAL 'return redis.call(ARGV[1], KEYS[1])' 1 marked get");
        }
    }

    private String watchDocument(String user) throws Exception {
        ClientOptions options =
                ClientOptions.builder()
                        .addresses("127.0.0.1:" + node.port("grpc"))
                        .namespace("default")
                        .credentials(Credentials.basic(user, PASSWORD))
                        .build();
        try (DocumentWatcher watcher = DocumentWatcher.connect(options, Map.of(), () -> {})) {
            return watcher.read(
                            List.of(new DocumentName("marked", "application.properties")), DEADLINE)
                    .get()
                    .toString();
        }
    }

    private String queryDocument(String user) throws Exception {
        try (var client = new NacosWireClient(node.nacosAddress(), node.nacosToken(user)).setUp()) {
            return client.call(
                            "ConfigQueryRequest",
                            "{'dataId':'application.properties','group':'marked'}")
                    .toString();
        }
    }

    private String readSentinel(String user) throws Exception {
        try (RawRedisSocket client = new RawRedisSocket(node.port("redis-sentinel"))) {
            return client.call("AUTH " + user + " '" + PASSWORD + "'", "GET marked", "SLOWLOG GET");
        }
    }

    /// Sends a query for all types of records.
    private String resolve(String name) throws Exception {
        ByteBuffer query = ByteBuffer.allocate(name.length() + 20);
        query.putShort((short) (query.capacity() - 2))
                .putInt(0)
                .putShort((short) 1)
                .put(new byte[6]);
        for (String label : name.split("\\.", -1)) {
            query.put((byte) label.length()).put(label.getBytes(ISO_8859_1));
        }
        query.put((byte) 0).putShort((short) 255).putShort((short) 1);
        try (Socket socket = new Socket("127.0.0.1", node.port("dns"))) {
            socket.setSoTimeout((int) DEADLINE.toMillis());
            socket.getOutputStream().write(query.array());
            DataInputStream response = new DataInputStream(socket.getInputStream());
            return new String(response.readNBytes(response.readUnsignedShort()), ISO_8859_1);
        }
    }

    /// Publishes a Redis key through a route of the user's own.
    private String runScript(String user, String query) throws Exception {
        String path = "/script-of-" + user + query.length();
        String route = "/api/v1/gateway/routes" + path + query;
        String json =
                "{'uri':'no://op','predicates':['Path=%s'],'filters':[{'name':'RequestScript','args':{'source':'respond(200, redis.call([[GET]], [[marked]]) or [[none]])'}}]}";
        if (node.http(user, "http", "PUT", route, json.formatted(path)).status() >= 300) {
            return "";
        }
        Conditions.await(
                "the route",
                DEADLINE,
                () -> node.http(user, "gateway", "GET", path, "").status() == 200);
        return node.http(user, "gateway", "GET", path, "").body();
    }
}
