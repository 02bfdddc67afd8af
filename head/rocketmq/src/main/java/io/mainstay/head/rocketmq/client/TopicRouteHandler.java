package io.mainstay.head.rocketmq.client;

import io.mainstay.head.rocketmq.remoting.RemotingCall;
import io.mainstay.head.rocketmq.remoting.RemotingRoutes;
import io.mainstay.head.rocketmq.remoting.RouteTable;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.head.rocketmq.wire.RemotingJson;
import io.mainstay.head.rocketmq.wire.ResponseCode;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.broker.BrokerSession;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/// Answers the name server's request for the brokers and queues of a topic.
record TopicRouteHandler(RouteTable routeTable, boolean createsTopics)
        implements RemotingRoutes.Handler {
    /// Producers use the route of this topic to send to one that does not exist yet.
    private static final String DEFAULT_TOPIC = "TBW102";

    /// The names that have a route without a topic.
    private static final Set<String> SYSTEM_TOPICS =
            Set.of(
                    RocketMqNames.CLUSTER,
                    RocketMqNames.BROKER,
                    RocketMqNames.CLUSTER + "_REPLY_TOPIC",
                    RocketMqNames.TRACE_TOPIC);

    private static final int WRITE = 2;
    private static final int READ_WRITE = 6;

    @Override
    public CompletableFuture<RemotingCommand> handle(RemotingCall call) {
        String name = call.request().text("topic");
        if (!name.equals(DEFAULT_TOPIC) && !SYSTEM_TOPICS.contains(name)) {
            call.session().permissions().checkTopic(KafkaAcl.DESCRIBE, name);
        }
        TopicStore store = call.session().namespace().store();
        return store.awaitCurrentTopics()
                .thenApplyAsync(
                        isCurrent -> {
                            if (!isCurrent) {
                                // Clients try their next name server only after a disconnect.
                                call.connection().channel().close();
                                throw BrokerException.unavailable(
                                        "This node cannot reach a majority of the cluster");
                            }
                            if (name.equals(DEFAULT_TOPIC) && createsTopics) {
                                // Producers derive the new topic's write queues from the read
                                // queues.
                                return route(
                                        call,
                                        BrokerSession.MAX_DEFAULT_QUEUES,
                                        BrokerSession.MAX_DEFAULT_QUEUES);
                            }
                            if (store.topics().topic(RocketMqNames.storedTopic(name))
                                    instanceof TopicView topic) {
                                return route(call, topic.partitions(), 0);
                            }
                            return SYSTEM_TOPICS.contains(name)
                                    ? route(call, 1, 0)
                                    : RemotingCommand.error(
                                            ResponseCode.TOPIC_NOT_EXIST,
                                            "No topic route info in name server for the topic: "
                                                    + name);
                        },
                        call.connection().loop());
    }

    private RemotingCommand route(RemotingCall call, int queues, int aliasReadQueues) {
        SortedMap<String, String> brokers = routeTable.brokers(call.connection());
        return RemotingCommand.success(
                RemotingJson.object(
                        out -> {
                            out.writeArrayPropertyStart("brokerDatas");
                            brokers.forEach(
                                    (name, address) -> {
                                        out.writeStartObject()
                                                .writeObjectPropertyStart("brokerAddrs")
                                                .writeStringProperty("0", address)
                                                .writeEndObject();
                                        out.writeStringProperty("brokerName", name)
                                                .writeStringProperty(
                                                        "cluster", RocketMqNames.CLUSTER)
                                                .writeEndObject();
                                    });
                            out.writeEndArray()
                                    .writeObjectPropertyStart("filterServerTable")
                                    .writeEndObject();
                            out.writeArrayPropertyStart("queueDatas");
                            for (String name : brokers.keySet()) {
                                boolean isAlias = !name.equals(RocketMqNames.BROKER);
                                out.writeStartObject().writeStringProperty("brokerName", name);
                                out.writeNumberProperty("perm", isAlias ? WRITE : READ_WRITE);
                                out.writeNumberProperty(
                                        "readQueueNums", isAlias ? aliasReadQueues : queues);
                                out.writeNumberProperty("topicSysFlag", 0);
                                out.writeNumberProperty("writeQueueNums", queues).writeEndObject();
                            }
                            out.writeEndArray();
                        }));
    }
}
