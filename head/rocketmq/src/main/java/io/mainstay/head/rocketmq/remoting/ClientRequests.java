package io.mainstay.head.rocketmq.remoting;

import io.mainstay.head.rocketmq.wire.MessageCodec;
import io.mainstay.head.rocketmq.wire.RemotingCodec;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.ClientChannel;
import io.mainstay.rocketmq.api.StoredMessage;
import io.netty.channel.Channel;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Sends the broker's requests to the client of one connection. Thread-safe.
final class ClientRequests implements ClientChannel {
    private static final int CHECK_TRANSACTION_STATE = 39;
    private static final int NOTIFY_CONSUMER_IDS_CHANGED = 40;
    private static final long TIMEOUT_SECONDS = 10;
    private static final int MAX_UNREAD_BYTES = 8 << 20;

    private final RemotingConnection connection;
    private final Channel channel;
    private final AtomicInteger nextOpaque = new AtomicInteger();
    private final Map<Integer, CompletableFuture<byte[]>> pending = new ConcurrentHashMap<>();
    private final boolean isVip;

    ClientRequests(RemotingConnection connection, Channel channel, boolean isVip) {
        this.connection = connection;
        this.channel = channel;
        this.isVip = isVip;
    }

    @Override
    public boolean isVip() {
        return isVip;
    }

    @Override
    public boolean checkTransaction(StoredMessage half) {
        String uniqueKey = half.message().uniqueKey();
        Map<String, String> fields =
                Map.of(
                        "topic",
                        half.topic(),
                        "tranStateTableOffset",
                        "0",
                        "commitLogOffset",
                        Long.toString(half.id()),
                        "msgId",
                        uniqueKey,
                        "transactionId",
                        uniqueKey,
                        "offsetMsgId",
                        MessageCodec.offsetId(connection.storeHost(), half.id()));
        return send(
                RemotingCommand.of(
                                CHECK_TRANSACTION_STATE,
                                fields,
                                MessageCodec.encode(List.of(half), connection.storeHost()))
                        .asOneWay());
    }

    @Override
    public void onMembersChanged(String group) {
        send(
                RemotingCommand.of(NOTIFY_CONSUMER_IDS_CHANGED, Map.of("consumerGroup", group))
                        .asOneWay());
    }

    @Override
    public CompletableFuture<byte[]> request(byte[] frame) {
        int opaque = nextOpaque.incrementAndGet();
        RemotingCommand request = RemotingCodec.decode(frame).withOpaque(opaque);
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        pending.put(opaque, response);
        Future<?> timeout =
                channel.eventLoop()
                        .schedule(() -> onNoResponse(response), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (!send(request)) {
            response.completeExceptionally(
                    BrokerException.unavailable("The client is not reading its connection"));
        } else if (request.isOneWay()) {
            response.complete(RemotingCodec.encode(RemotingCommand.success()));
        }
        return response.whenComplete(
                (_, _) -> {
                    pending.remove(opaque);
                    timeout.cancel(false);
                });
    }

    private boolean send(RemotingCommand request) {
        if (!channel.isActive() || channel.bytesBeforeWritable() > MAX_UNREAD_BYTES) {
            return false;
        }
        channel.writeAndFlush(RemotingCodec.encode(request, channel.alloc()::ioBuffer));
        return true;
    }

    void onResponse(RemotingCommand response) {
        if (pending.get(response.opaque()) instanceof CompletableFuture<byte[]> waiting) {
            waiting.complete(RemotingCodec.encode(response));
        }
    }

    void onClosed() {
        pending.values().forEach(ClientRequests::onNoResponse);
    }

    private static void onNoResponse(CompletableFuture<byte[]> response) {
        response.completeExceptionally(
                new BrokerException(BrokerException.Reason.UNKNOWN, "The client did not respond"));
    }
}
