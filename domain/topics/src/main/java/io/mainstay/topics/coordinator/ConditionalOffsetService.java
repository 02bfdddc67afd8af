package io.mainstay.topics.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.topics.api.CommittedOffset;
import io.mainstay.topics.api.ConditionalOffsets;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.internals.BufferSupplier;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The [ConditionalOffsets] of one namespace, at the caller's node and at the coordinator's.
record ConditionalOffsetService(GroupOffsetService groups, OffsetRequestHandler offsets)
        implements ConditionalOffsets {
    private static final long TIMEOUT_MS = 4_000;
    private static final SwapResult CONFLICT = new SwapResult(false, "");

    @Encoded
    record Fetch(String namespace, String group, List<Long> partitions) {}

    @Encoded
    record Fetched(long partition, CommittedOffset committed) {}

    @Encoded
    record Swap(
            String namespace,
            String group,
            long partition,
            CommittedOffset expected,
            CommittedOffset next) {}

    /// @param error empty unless the commit was rejected
    @Encoded
    record SwapResult(boolean isSet, String error) {}

    static final RpcMethod<Fetch, List<Fetched>> FETCH =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_FETCH_COMMITTED,
                    TIMEOUT_MS,
                    FieldCodec.of(Fetch.class),
                    FieldCodec.of(Fetched.class).list());

    static final RpcMethod<Swap, SwapResult> SWAP =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_SWAP_OFFSET,
                    TIMEOUT_MS,
                    FieldCodec.of(Swap.class),
                    FieldCodec.of(SwapResult.class));

    static void serve(LeaderCalls leaders, Function<String, ConditionalOffsetService> byNamespace) {
        leaders.serve(
                FETCH,
                (led, fetch, done) ->
                        GroupOffsetService.respond(
                                led.id(),
                                byNamespace
                                        .apply(fetch.namespace)
                                        .stored(fetch.group, fetch.partitions, false),
                                done));
        leaders.serve(
                SWAP,
                (led, swap, done) ->
                        GroupOffsetService.respond(
                                led.id(), byNamespace.apply(swap.namespace).onSwap(swap), done));
    }

    @Override
    public CompletableFuture<Map<Long, CommittedOffset>> fetch(
            String group, List<Long> partitions) {
        return groups.call(group, FETCH, new Fetch(offsets.namespace(), group, partitions))
                .thenApply(
                        all ->
                                all.stream()
                                        .collect(
                                                Collectors.toMap(
                                                        Fetched::partition, Fetched::committed)));
    }

    @Override
    public CompletableFuture<Boolean> compareAndSet(
            String group, long partition, CommittedOffset expected, CommittedOffset next) {
        return groups.call(
                        group,
                        SWAP,
                        new Swap(offsets.namespace(), group, partition, expected, next))
                .thenCompose(
                        result ->
                                result.error.isEmpty()
                                        ? completedFuture(result.isSet)
                                        : CompletableFuture.failedFuture(
                                                new IOException(result.error)));
    }

    private CompletableFuture<List<Fetched>> stored(
            String group, List<Long> partitions, boolean isStable) {
        return groups.read(group, partitions, isStable)
                .thenApply(
                        stored -> {
                            List<Fetched> all = new ArrayList<>();
                            stored.forEach(
                                    (partition, found) ->
                                            all.add(
                                                    new Fetched(
                                                            partition,
                                                            new CommittedOffset(
                                                                    found.offset(),
                                                                    found.metadata()))));
                            return all;
                        });
    }

    /// The stable read includes the writes that were enqueued before the watch began.
    private CompletableFuture<SwapResult> onSwap(Swap swap) {
        Object token = offsets.writes().watch(swap.group, swap.partition);
        return stored(swap.group, List.of(swap.partition), true)
                .thenCompose(
                        found ->
                                found.contains(new Fetched(swap.partition, swap.expected))
                                        ? commit(swap, token)
                                        : completedFuture(CONFLICT))
                .whenComplete(
                        (_, _) -> offsets.writes().unwatch(swap.group, swap.partition, token));
    }

    private CompletableFuture<SwapResult> commit(Swap swap, Object token) {
        TopicView topic = offsets.topics().get().topicOf(swap.partition);
        if (topic == null) {
            return completedFuture(CONFLICT);
        }
        var entry =
                new OffsetCommitRequestTopic()
                        .setName(topic.name())
                        .setTopicId(TopicImage.idOf(topic));
        entry.partitions()
                .add(
                        new OffsetCommitRequestPartition()
                                .setPartitionIndex(TopicView.indexOf(swap.partition))
                                .setCommittedOffset(swap.next.offset())
                                .setCommittedMetadata(swap.next.metadata()));
        var request =
                new OffsetCommitRequestData().setGroupId(swap.group).setTopics(List.of(entry));
        var context = LocalConsumerGroupAdmin.internalContext(ApiKeys.OFFSET_COMMIT);
        var response =
                offsets.writes()
                        .writeIfUndisturbed(
                                swap.group,
                                swap.partition,
                                token,
                                () ->
                                        offsets.service()
                                                .commitOffsets(
                                                        context,
                                                        request,
                                                        BufferSupplier.NO_CACHING));
        return response.isEmpty()
                ? completedFuture(CONFLICT)
                : response.get()
                        .thenApply(done -> GroupOffsetService.errorOf(swap.group, done))
                        .thenApply(error -> new SwapResult(error.isEmpty(), error));
    }
}
