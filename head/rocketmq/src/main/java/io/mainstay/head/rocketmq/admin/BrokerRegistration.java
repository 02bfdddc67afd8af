package io.mainstay.head.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.rocketmq.remoting.RouteTable;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.broker.Broker;
import io.mainstay.rocketmq.broker.BrokerSession;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.namespace.TopicNamespace;

import java.util.Map;
import java.util.TreeMap;

/// The broker name and topics with which a node registers at RocketMQ's name servers.
///
/// @param topics the `TopicConfig` of each topic
record BrokerRegistration(String brokerName, Map<String, Object> topics) {

    /// Differs from the old cluster's name, so that `mqadmin -c` changes only the old brokers.
    private static final String CLUSTER = "Mainstay";

    private static final int REGISTER_BROKER = 103;

    record Source(TopicNamespace namespace, boolean acceptsSends, boolean createsTopics) {

        /// The reachable node with the lowest id has the readable queues. The others are write-only aliases,
        /// as in our own routes.
        BrokerRegistration current() {
            TopicStore store = namespace.store();
            // An isolated node would take itself for the lowest.
            if (!await(store.awaitCurrentTopics())) {
                throw BrokerException.unavailable(
                        "This node cannot reach a majority of the cluster");
            }
            boolean isLowest =
                    Broker.servingEndpoints(store, RouteTable.BROKER_PORT)
                            .headMap(store.nodeId())
                            .isEmpty();
            int permission =
                    (isLowest ? MetadataCodec.READ : 0) | (acceptsSends ? MetadataCodec.WRITE : 0);
            // These also keep the table from having a single topic, which name servers reject.
            Map<String, Integer> queues =
                    new TreeMap<>(
                            Map.of(
                                    RocketMqNames.TRACE_TOPIC,
                                    1,
                                    RocketMqNames.CLUSTER + "_REPLY_TOPIC",
                                    1));
            if (createsTopics && isLowest) {
                queues.put("TBW102", BrokerSession.MAX_DEFAULT_QUEUES);
            }
            namespace
                    .clientTopics()
                    .forEach(
                            topic ->
                                    queues.put(
                                            RocketMqNames.clientTopic(topic.name()),
                                            topic.partitions()));
            Map<String, Object> topics = new TreeMap<>();
            queues.forEach(
                    (name, count) ->
                            topics.put(name, MetadataCodec.topic(name, count, permission)));
            return new BrokerRegistration(
                    RocketMqNames.BROKER + (isLowest ? "" : "-via-" + store.nodeId()), topics);
        }
    }

    /// @param version the name server reads the topics only if this differs from the last one
    RemotingCommand toRequest(String address, long version) {
        Map<String, Object> wrapper =
                Map.of("topicConfigTable", topics, "dataVersion", Map.of("counter", version));
        return RemotingCommand.of(
                REGISTER_BROKER,
                Map.of(
                        "clusterName",
                        CLUSTER,
                        "brokerName",
                        brokerName,
                        "brokerId",
                        "0",
                        "brokerAddr",
                        address,
                        "haServerAddr",
                        address,
                        "heartbeatTimeoutMillis",
                        "30000"),
                AdminBodies.json(Map.of("topicConfigSerializeWrapper", wrapper)).getBytes(UTF_8));
    }
}
