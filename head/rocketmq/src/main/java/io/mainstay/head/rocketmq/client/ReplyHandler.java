package io.mainstay.head.rocketmq.client;

import io.mainstay.head.rocketmq.remoting.RemotingCall;
import io.mainstay.head.rocketmq.remoting.RemotingRoutes;
import io.mainstay.head.rocketmq.wire.MessageCodec;
import io.mainstay.head.rocketmq.wire.RemotingCodec;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.head.rocketmq.wire.ResponseCode;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Passes a consumer's reply to the producer that waits for it. Replies are not stored.
record ReplyHandler(SendFields names, Clock clock) implements RemotingRoutes.Handler {
    static final String REPLY_TO = "REPLY_TO_CLIENT";

    private static final int PUSH_REPLY_TO_CLIENT = 326;

    /// Returns the producer group through which a requester is found.
    static String groupOf(String clientId) {
        return "reply:" + clientId;
    }

    @Override
    public CompletableFuture<RemotingCommand> handle(RemotingCall call) {
        RemotingCommand request = call.request();
        String properties = request.text(names.properties(), "");
        String requester = MessageCodec.decodeProperties(properties).get(REPLY_TO);
        if (requester == null) {
            throw BrokerException.invalidMessage("The reply lacks the property " + REPLY_TO);
        }
        Message.checkBodySize(request.body());
        InetSocketAddress storeHost = call.connection().storeHost();
        Map<String, String> fields = new HashMap<>();
        fields.put("producerGroup", request.text(names.group()));
        fields.put("topic", request.text(names.topic()));
        fields.put("defaultTopic", "TBW102");
        fields.put("defaultTopicQueueNums", "1");
        fields.put("queueId", "0");
        fields.put("sysFlag", request.text(names.systemFlags(), "0"));
        fields.put("bornTimestamp", request.text(names.bornMs(), "0"));
        fields.put("flag", request.text(names.flag(), "0"));
        fields.put("properties", "PUSH_REPLY_TIME\1" + clock.wallMs() + "\2" + properties);
        fields.put("bornHost", call.connection().address());
        fields.put(
                "storeHost", storeHost.getAddress().getHostAddress() + ":" + storeHost.getPort());
        fields.put("storeTimestamp", Long.toString(clock.wallMs()));
        byte[] push =
                RemotingCodec.encode(
                        RemotingCommand.of(PUSH_REPLY_TO_CLIENT, fields, request.body()));
        return call.session()
                .requestProducer(groupOf(requester), requester, push)
                .thenApply(
                        response ->
                                RemotingCodec.decode(response).code() == ResponseCode.SUCCESS
                                        ? RemotingCommand.success(
                                                Map.of(
                                                        "msgId",
                                                        "0",
                                                        "queueId",
                                                        "0",
                                                        "queueOffset",
                                                        "0"))
                                        : RemotingCommand.error(
                                                ResponseCode.SYSTEM_ERROR,
                                                "The requester rejected the reply"));
    }
}
