package io.mainstay.head.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.head.rocketmq.wire.RemotingJson;
import io.mainstay.rocketmq.admin.MetadataEditor;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;

import tools.jackson.databind.JsonNode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Creates, deletes and describes topics.
final class TopicAdminHandlers {

    private TopicAdminHandlers() {}

    static RemotingCommand put(AdminCall call) {
        RemotingCommand request = call.request();
        Map<String, String> attributes = new TreeMap<>();
        for (String attribute : request.text("attributes", "").split(",", -1)) {
            String[] pair = attribute.split("=", 2);
            if (!attribute.isEmpty()) {
                attributes.put(pair[0], pair.length == 2 ? pair[1] : "");
            }
        }
        MetadataEditor.TopicConfig config =
                MetadataCodec.checkTopic(
                        request.integer("readQueueNums"),
                        request.integer("writeQueueNums"),
                        request.integer("perm"),
                        request.integer("topicSysFlag", 0),
                        Boolean.parseBoolean(request.text("order", "false")),
                        attributes);
        new MetadataEditor(call.admin()).putTopic(request.text("topic"), config);
        return RemotingCommand.success();
    }

    static RemotingCommand putAll(AdminCall call) {
        for (JsonNode topic : RemotingJson.parse(call.request().body()).path("topicConfigList")) {
            new MetadataEditor(call.admin())
                    .putTopic(
                            RemotingJson.text(topic, "topicName", ""),
                            MetadataCodec.parseTopic(topic));
        }
        return RemotingCommand.success();
    }

    static RemotingCommand delete(AdminCall call) {
        new MetadataEditor(call.admin()).deleteTopic(call.request().text("topic"));
        return RemotingCommand.success();
    }

    /// Follows [#delete], which has removed the route. A topic that a producer has recreated since must stay.
    static RemotingCommand deleteRoute(AdminCall call) {
        call.user().permissions().checkTopic(KafkaAcl.DELETE, call.request().text("topic"));
        return RemotingCommand.success();
    }

    static RemotingCommand names(AdminCall call) {
        boolean isOurs =
                call.request().text("cluster", RocketMqNames.CLUSTER).equals(RocketMqNames.CLUSTER);
        return AdminBodies.response(
                Map.of("topicList", isOurs ? call.admin().topics().keySet() : List.of()));
    }

    static RemotingCommand systemNames(AdminCall call) {
        return AdminBodies.response(Map.of("topicList", List.of(RocketMqNames.TRACE_TOPIC)));
    }

    static RemotingCommand config(AdminCall call) {
        return AdminBodies.response(configOf(call.topic(KafkaAcl.DESCRIBE)));
    }

    static RemotingCommand allConfigs(AdminCall call) {
        Map<String, Object> table = new TreeMap<>();
        call.admin().topics().forEach((name, topic) -> table.put(name, configOf(topic)));
        return AdminBodies.response(Map.of("topicConfigTable", table));
    }

    private static Map<String, Object> configOf(TopicView topic) {
        Map<String, Object> config =
                new TreeMap<>(
                        MetadataCodec.topic(
                                RocketMqNames.clientTopic(topic.name()),
                                topic.partitions(),
                                MetadataCodec.READ | MetadataCodec.WRITE));
        config.put(
                "attributes",
                Map.of(
                        MetadataCodec.MESSAGE_TYPE,
                        topic.setting(TopicSetting.ROCKETMQ_MESSAGE_TYPE)));
        config.put("order", Boolean.parseBoolean(topic.setting(TopicSetting.ROCKETMQ_ORDER)));
        return config;
    }

    static RemotingCommand offsets(AdminCall call) {
        TopicView topic = call.topic(KafkaAcl.DESCRIBE);
        Map<Map<String, Object>, Object> table = new LinkedHashMap<>();
        for (int queue = 0; queue < topic.partitions(); queue++) {
            PartitionOffsets range = await(call.user().range(topic, queue));
            table.put(
                    AdminBodies.queue(call.request().text("topic"), queue),
                    Map.of(
                            "minOffset",
                            range.start(),
                            "maxOffset",
                            range.stableEnd(),
                            "lastUpdateTimestamp",
                            call.admin().storedMs(topic, queue, range.stableEnd() - 1)));
        }
        return RemotingCommand.success(AdminBodies.offsetTable(table, Map.of()));
    }

    /// Responds with -1 for an empty queue.
    static RemotingCommand earliestStoreTime(AdminCall call) {
        TopicView topic = call.topic(KafkaAcl.DESCRIBE);
        int queue = call.request().integer("queueId");
        long storedMs =
                call.admin().storedMs(topic, queue, await(call.user().range(topic, queue)).start());
        return RemotingCommand.success(
                Map.of("timestamp", Long.toString(storedMs == 0 ? -1 : storedMs)));
    }
}
