package io.mainstay.it.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;

import tools.jackson.databind.JsonNode;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Sends valid and invalid requests of each gRPC method to one server, and keeps the responses.
final class GrpcScript implements AutoCloseable {

    /// The script needs a topic with one queue for each of these message types, named after it.
    static final List<String> TOPICS = List.of("NORMAL", "FIFO", "DELAY", "TRANSACTION");

    static final String GROUP = "readers";

    private static final String IN_GROUP = "'group':{'name':'" + GROUP + "'}";
    private static final String ALL = "'filterExpression':{'type':'TAG','expression':'*'}";
    private static final String INVISIBLE = ",'invisibleDuration':'3600s'";
    private static final String BODY = "'body':'Ym9keQ=='";

    private final GrpcWireClient producer;
    private final GrpcWireClient consumer;
    private final GrpcWireClient pushConsumer;
    private final String endpoints;
    private final Map<String, JsonNode> queues = new HashMap<>();
    private final Map<String, JsonNode> responses = new LinkedHashMap<>();

    GrpcScript(String address) {
        producer = new GrpcWireClient(address, "producer");
        consumer = new GrpcWireClient(address, "consumer");
        pushConsumer = new GrpcWireClient(address, "push");
        endpoints =
                "'endpoints':{'scheme':'IPv4','addresses':[{'host':'127.0.0.1','port':%d}]}"
                        .formatted(URI.create("http://" + address).getPort());
    }

    /// Returns the responses by step. A step's name is the method and a description.
    Map<String, JsonNode> run() throws Exception {
        routes();
        settings();
        normalMessages();
        fifoMessages();
        delayedMessages();
        transactions();
        invalidReceives();
        invalidSends();
        otherMethods();
        return responses;
    }

    private void routes() throws Exception {
        for (String topic : TOPICS) {
            queues.put(
                    topic,
                    call(producer, "QueryRoute " + topic, topic(topic), endpoints)
                            .at("/messageQueues/0"));
        }
        call(producer, "QueryRoute missing topic", topic("missing"), endpoints);
        call(producer, "QueryRoute invalid topic", topic("a b"), endpoints);
        call(consumer, "QueryAssignment valid", topic("NORMAL"), IN_GROUP, endpoints);
        call(consumer, "QueryAssignment no group", topic("NORMAL"), endpoints);
    }

    private void settings() throws Exception {
        call(producer, "Heartbeat before settings", "'clientType':'PRODUCER'");
        call(
                producer,
                "Telemetry producer",
                "'settings':{'clientType':'PRODUCER','publishing':{'topics':[{'name':'NORMAL'}]}}");
        call(consumer, "Telemetry simple consumer", subscription("SIMPLE_CONSUMER", GROUP));
        call(pushConsumer, "Telemetry push consumer", subscription("PUSH_CONSUMER", "pushed"));
        call(producer, "Heartbeat producer", "'clientType':'PRODUCER'");
        call(consumer, "Heartbeat consumer", "'clientType':'SIMPLE_CONSUMER'", IN_GROUP);
    }

    private static String subscription(String type, String group) {
        return "'settings':{'clientType':'%s','requestTimeout':'3s','subscription':{'group':{'name':'%s'},'subscriptions':[{%s,'expression':{'type':'TAG','expression':'*'}}]}}"
                .formatted(type, group, topic("NORMAL"));
    }

    private void normalMessages() throws Exception {
        call(consumer, "ReceiveMessage empty queue", receiveFields("NORMAL", ALL + INVISIBLE));
        send("plain", "NORMAL", "", BODY);
        String delivery = receive("plain", "NORMAL", ALL);
        ack("valid", "NORMAL", delivery);
        ack("repeated", "NORMAL", delivery);
        ack("invalid handle", "NORMAL", "'messageId':'a','receiptHandle':'a'");

        send(
                "all fields",
                "NORMAL",
                ",'tag':'t','keys':['k1','k2'],'traceContext':'trace'",
                BODY + ",'userProperties':{'n':'7','订':'单'}");
        delivery = receive("all fields", "NORMAL", ALL);
        call(
                consumer,
                "ChangeInvisibleDuration valid",
                IN_GROUP,
                topic("NORMAL"),
                delivery,
                "'invisibleDuration':'1s'");
        delivery = receive("redelivered", "NORMAL", ALL);
        call(
                consumer,
                "ForwardMessageToDeadLetterQueue valid",
                IN_GROUP,
                topic("NORMAL"),
                delivery,
                "'deliveryAttempt':2,'maxDeliveryAttempts':2");
        call(
                consumer,
                "ChangeInvisibleDuration invalid handle",
                IN_GROUP,
                topic("NORMAL"),
                "'receiptHandle':'a'" + INVISIBLE);
    }

    private void fifoMessages() throws Exception {
        send("other tag", "FIFO", ",'messageGroup':'g','tag':'a'", BODY);
        send("FIFO", "FIFO", ",'messageGroup':'g','tag':'b'", BODY);
        ack("FIFO", "FIFO", receive("FIFO by tag", "FIFO", ALL.replace("*", "b || c")));
    }

    private void delayedMessages() throws Exception {
        send("delayed", "DELAY", dueIn(Duration.ofSeconds(10)), BODY);
        ack("delayed", "DELAY", receive("delayed", "DELAY", ALL));
        JsonNode sent = send("to recall", "DELAY", dueIn(Duration.ofHours(1)), BODY);
        call(
                producer,
                "RecallMessage valid",
                topic("DELAY"),
                "'recallHandle':" + sent.get("recallHandle"));
        call(producer, "RecallMessage invalid handle", topic("DELAY"), "'recallHandle':'a'");
    }

    private static String dueIn(Duration delay) {
        return ",'deliveryTimestamp':'" + Instant.now().plus(delay) + "'";
    }

    private void transactions() throws Exception {
        for (String resolution : List.of("ROLLBACK", "COMMIT")) {
            JsonNode sent = send("half to " + resolution, "TRANSACTION", "", BODY);
            call(
                    producer,
                    "EndTransaction " + resolution,
                    topic("TRANSACTION"),
                    "'messageId':" + sent.get("messageId"),
                    "'transactionId':" + sent.get("transactionId"),
                    "'resolution':'" + resolution + "'");
        }
        receive("committed", "TRANSACTION", ALL);
        call(producer, "EndTransaction no id", topic("TRANSACTION"), "'resolution':'COMMIT'");
    }

    private void invalidReceives() throws Exception {
        for (String duration : List.of("0.001s", "50000s")) {
            call(
                    consumer,
                    "ReceiveMessage invisible for " + duration,
                    receiveFields("NORMAL", ALL + ",'invisibleDuration':'" + duration + "'"));
        }
        call(
                consumer,
                "ReceiveMessage invalid SQL",
                receiveFields(
                        "NORMAL",
                        "'filterExpression':{'type':'SQL','expression':'a >'}" + INVISIBLE));
    }

    private void invalidSends() throws Exception {
        call(producer, "SendMessage no messages");
        send("no body", "NORMAL", "", "'body':''");
        send("large body", "NORMAL", "", "'body':'" + "AAAA".repeat(1_400_000) + "'");
        send("tag with a bar", "NORMAL", ",'tag':'a|b'", BODY);
        send("blank tag", "NORMAL", ",'tag':' '", BODY);
        send("blank key", "NORMAL", ",'keys':[' ']", BODY);
        send("system property", "NORMAL", "", BODY + ",'userProperties':{'TAGS':'a'}");
        send("control character", "NORMAL", "", BODY + ",'userProperties':{'a':'\\u0007'}");
        send(
                "large property",
                "NORMAL",
                "",
                BODY + ",'userProperties':{'a':'" + "x".repeat(17_000) + "'}");
        send("wrong type", "NORMAL", ",'messageGroup':'g'", BODY);
        send("long message group", "FIFO", ",'messageGroup':'" + "g".repeat(65) + "'", BODY);
        send("due in two days", "DELAY", dueIn(Duration.ofDays(2)), BODY);
    }

    private void otherMethods() throws Exception {
        for (String method : List.of("PullMessage", "UpdateOffset", "GetOffset", "QueryOffset")) {
            call(consumer, method + " unsupported");
        }
        call(consumer, "NotifyClientTermination consumer", IN_GROUP);
    }

    /// Returns the response's entry for the message.
    private JsonNode send(String step, String topic, String systemProperties, String fields)
            throws Exception {
        String message =
                "'messages':[{%s,'systemProperties':{'messageId':'ID%d','messageType':'%s','bodyEncoding':'IDENTITY','bornHost':'client','bornTimestamp':'2020-01-01T00:00:00Z'%s},%s}]"
                        .formatted(topic(topic), responses.size(), topic, systemProperties, fields);
        return call(producer, "SendMessage " + step, message).at("/entries/0");
    }

    /// Waits for one message, and returns the fields that identify its delivery.
    private String receive(String step, String topic, String filter) {
        String name = "ReceiveMessage " + step;
        Conditions.await(
                name,
                GrpcClients.DEADLINE,
                () ->
                        !call(consumer, name, receiveFields(topic, filter + INVISIBLE))
                                .at("/status/code")
                                .asString("")
                                .equals("MESSAGE_NOT_FOUND"));
        JsonNode properties = responses.get(name).at("/message/0/systemProperties");
        assertThat(properties.isObject()).as("%s: %s", name, responses.get(name)).isTrue();
        return "'messageId':%s,'receiptHandle':%s"
                .formatted(properties.get("messageId"), properties.get("receiptHandle"));
    }

    private String receiveFields(String topic, String fields) {
        return "%s,'messageQueue':%s,'batchSize':1,'longPollingTimeout':'5s',%s"
                .formatted(IN_GROUP, queues.get(topic), fields);
    }

    private void ack(String step, String topic, String delivery) throws Exception {
        call(
                consumer,
                "AckMessage " + step,
                IN_GROUP,
                topic(topic),
                "'entries':[{" + delivery + "}]");
    }

    private static String topic(String name) {
        return "'topic':{'name':'" + name + "'}";
    }

    private JsonNode call(GrpcWireClient client, String step, String... fields) throws Exception {
        JsonNode response =
                client.call(step.split(" ", 2)[0], "{" + String.join(",", fields) + "}");
        responses.put(step, response);
        return response;
    }

    @Override
    public void close() {
        producer.close();
        consumer.close();
        pushConsumer.close();
    }
}
