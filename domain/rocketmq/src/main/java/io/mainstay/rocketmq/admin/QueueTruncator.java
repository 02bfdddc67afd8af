package io.mainstay.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.TopicNamespaces;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Deletes the oldest messages of a queue through its leader, from any node. Thread-safe.
public final class QueueTruncator {

    /// @param partition its [id][TopicView#partitionId]
    @Encoded
    record Truncation(String namespace, long partition, long before) {}

    static final RpcMethod<Truncation, Boolean> TRUNCATE =
            new RpcMethod<>(
                    RpcMethod.Numbers.ROCKETMQ_TRUNCATE,
                    10_000,
                    FieldCodec.of(Truncation.class),
                    FieldCodec.FLAG);

    private final PeerRpc rpc;
    private final TopicNamespaces namespaces;

    QueueTruncator(PeerRpc rpc, TopicNamespaces namespaces) {
        this.rpc = rpc;
        this.namespaces = namespaces;
        rpc.serve(TRUNCATE, (_, request, done) -> truncateAsLeader(request, done));
    }

    private void truncateAsLeader(Truncation request, Consumer<Boolean> done) {
        TopicStore store = namespaces.in(request.namespace).store();
        TopicView topic = store.topics().topicOf(request.partition);
        if (topic == null) {
            done.accept(false);
        } else {
            store.truncate(
                    topic,
                    TopicView.indexOf(request.partition),
                    request.before,
                    outcome ->
                            done.accept(outcome instanceof Result.Applied(AppendedBatch.Stored _)));
        }
    }

    /// Blocks until the messages before an offset are deleted.
    void truncate(TopicView topic, int queue, long before) {
        TopicStore store = namespaces.in(topic.namespace()).store();
        TopicStore.Leadership leader = store.leadership(topic, queue);
        Truncation request = new Truncation(topic.namespace(), topic.partitionId(queue), before);
        CompletableFuture<Boolean> deleted = new CompletableFuture<>();
        if (leader == null || leader.node() == store.nodeId()) {
            truncateAsLeader(request, deleted::complete);
        } else {
            rpc.call(
                    leader.node(),
                    TRUNCATE,
                    request,
                    response -> deleted.complete(response.orElse(false)));
        }
        if (!await(deleted)) {
            throw new BrokerException(
                    BrokerException.Reason.UNKNOWN,
                    "The leader did not confirm the deletion of the messages before offset "
                            + before);
        }
    }
}
