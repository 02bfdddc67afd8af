package io.mainstay.head.rocketmq.remoting;

import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.rocketmq.broker.BrokerSession;
import io.mainstay.rocketmq.broker.ConsumerOffset;
import io.mainstay.rocketmq.broker.QueueConsumer;
import io.mainstay.topics.api.TopicView;

import java.util.concurrent.CompletableFuture;

/// An authenticated request.
///
/// @param session the broker, as the sender may use it
///
/// @param responded completes once the response is written or dropped
public record RemotingCall(
        RemotingCommand request,
        BrokerSession session,
        RemotingConnection connection,
        CompletableFuture<?> responded) {
    /// Authorizes the sender in a consumer group. The results for one connection and group complete in call order, so that a commit is not overtaken by an older one, or by an unlock. Event loop.
    public CompletableFuture<QueueConsumer> consumer(String group) {
        return connection.inOrder(group, session.consumer(connection.client(), group, false));
    }

    /// Like [#consumer], for a pull or a commit in the request's queue.
    public CompletableFuture<ConsumerOffset> offset(
            String group, CompletableFuture<TopicView> topic) {
        int queue = request.integer("queueId");
        return connection.inOrder(
                group,
                session.consumer(connection.client(), group, false)
                        .thenCompose(
                                consumer ->
                                        topic.thenCompose(
                                                found ->
                                                        consumer.offset(found, queue)
                                                                .checkStart())));
    }

    /// Like [#consumer], for a request that only reads the group's members or offsets.
    public CompletableFuture<QueueConsumer> query(String group) {
        return connection.inOrder(group, session.consumer(connection.client(), group, true));
    }
}
