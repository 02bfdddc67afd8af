package io.mainstay.head.rocketmq.client;

import io.mainstay.head.rocketmq.remoting.RemotingCall;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.head.rocketmq.wire.RemotingJson;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import tools.jackson.databind.JsonNode;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Locks and unlocks queues for orderly consumers.
final class QueueLockHandler {
    private record QueueName(String topic, String broker, int queue) {}

    private record LockRequest(String group, String clientId, Map<Long, QueueName> queues) {}

    private QueueLockHandler() {}

    /// Leaves out the queues that this node does not know, which the client then does not get.
    private static LockRequest parse(RemotingCall call) {
        JsonNode body = RemotingJson.parse(call.request().body());
        TopicsView topics = call.session().namespace().store().topics();
        Map<Long, QueueName> queues = new LinkedHashMap<>();
        for (JsonNode queue : body.path("mqSet")) {
            QueueName name =
                    new QueueName(
                            RemotingJson.text(queue, "topic", ""),
                            RemotingJson.text(queue, "brokerName", ""),
                            queue.path("queueId").asInt(-1));
            call.session().permissions().checkTopic(KafkaAcl.READ, name.topic);
            if (topics.topic(RocketMqNames.storedTopic(name.topic)) instanceof TopicView topic
                    && topic.hasPartition(name.queue)) {
                queues.put(topic.partitionId(name.queue), name);
            }
        }
        String clientId = RemotingJson.text(body, "clientId", "");
        GroupMember.checkClientId(clientId);
        return new LockRequest(RemotingJson.text(body, "consumerGroup", ""), clientId, queues);
    }

    static CompletableFuture<RemotingCommand> lock(RemotingCall call) {
        LockRequest request = parse(call);
        ConsumerState.of(call, request.group).isOrderly = true;
        return call.consumer(request.group)
                .thenCompose(consumer -> consumer.lock(request.clientId, request.queues.keySet()))
                .thenApply(
                        locked -> {
                            Map<Long, QueueName> granted = new LinkedHashMap<>(request.queues);
                            granted.keySet().retainAll(locked);
                            return RemotingCommand.success(toJson(granted.values()));
                        });
    }

    private static byte[] toJson(Collection<QueueName> queues) {
        return RemotingJson.object(
                out -> {
                    out.writeArrayPropertyStart("lockOKMQSet");
                    for (QueueName name : queues) {
                        out.writeStartObject().writeStringProperty("brokerName", name.broker);
                        out.writeNumberProperty("queueId", name.queue);
                        out.writeStringProperty("topic", name.topic).writeEndObject();
                    }
                    out.writeEndArray();
                });
    }

    static CompletableFuture<RemotingCommand> unlock(RemotingCall call) {
        LockRequest request = parse(call);
        return call.consumer(request.group)
                .thenCompose(consumer -> consumer.unlock(request.clientId, request.queues.keySet()))
                .thenApply(_ -> RemotingCommand.success());
    }
}
