package io.mainstay.head.rocketmq.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.access.api.Action;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.rocketmq.admin.BrokerAdmin;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.broker.BrokerSettings;
import io.mainstay.rocketmq.broker.MessageRates;

import java.util.List;
import java.util.Map;

/// Describes the cluster as a single broker, so that `mqadmin` sends each change once.
final class ClusterAdminHandlers {

    private ClusterAdminHandlers() {}

    static RemotingCommand clusterInfo(AdminCall call) {
        Map<String, Object> broker =
                Map.of(
                        "cluster",
                        RocketMqNames.CLUSTER,
                        "brokerName",
                        RocketMqNames.BROKER,
                        "brokerAddrs",
                        Map.of("0", call.primary()));
        return AdminBodies.response(
                Map.of(
                        "brokerAddrTable",
                        Map.of(RocketMqNames.BROKER, broker),
                        "clusterAddrTable",
                        Map.of(RocketMqNames.CLUSTER, List.of(RocketMqNames.BROKER))));
    }

    static RemotingCommand config(AdminCall call) {
        BrokerSettings settings = call.admin().broker().settings();
        return RemotingCommand.success(
                """
        brokerClusterName=%s
        brokerName=%s
        autoCreateTopicEnable=%s
        enablePropertyFilter=true
        traceTopicEnable=true
        maxMessageSize=%d
        transactionTimeOut=%d
        transactionCheckInterval=%d
        transactionCheckMax=%d
        """
                        .formatted(
                                RocketMqNames.CLUSTER,
                                RocketMqNames.BROKER,
                                settings.createsTopics(),
                                Message.MAX_BODY_BYTES,
                                settings.firstCheckMs(),
                                settings.checkIntervalMs(),
                                settings.maxChecks())
                        .getBytes(UTF_8));
    }

    /// `mqadmin` prints a missing number as 0, so those that are not measured are `NaN`.
    static RemotingCommand runtimeInfo(AdminCall call) {
        MessageRates rates = call.admin().broker().rates();
        String namespace = call.user().namespace().name();
        return AdminBodies.response(
                Map.of(
                        "table",
                        Map.of(
                                "brokerActive",
                                "true",
                                "brokerVersion",
                                String.valueOf(RemotingCommand.VERSION),
                                "brokerVersionDesc",
                                "V5_3_3",
                                "putTps",
                                formatRates(BrokerAdmin.await(rates.sent(namespace))),
                                "getTransferredTps",
                                formatRates(BrokerAdmin.await(rates.delivered(namespace, "", ""))),
                                "commitLogDiskRatio",
                                "NaN")));
    }

    /// RocketMQ has the averages of three periods here.
    private static String formatRates(double rate) {
        return rate + " " + rate + " " + rate;
    }

    /// This setting keeps a topic's queues in its route while a broker is down, as every route here does.
    static RemotingCommand changeOrderConfig(AdminCall call) {
        if (!call.request().text("namespace").equals("ORDER_TOPIC_CONFIG")) {
            throw BrokerException.invalid("The name server's key-value store is not supported");
        }
        call.user().permissions().checkRole(Action.WRITE);
        return RemotingCommand.success();
    }
}
