package io.mainstay.keyspace.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.NamespaceDescription;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// A description of a namespace that another node can receive.
///
/// @param subscribers by the number of their kind; empty unless they were requested
@Encoded
record CopiedDescription(
        String keyspaceEvents,
        List<EvictionPolicy> policies,
        Map<Integer, Map<String, Integer>> subscribers)
        implements NamespaceDescription {
    static final FieldCodec<CopiedDescription> CODEC = FieldCodec.of(CopiedDescription.class);

    static Reply encode(NamespaceDescription source, boolean withSubscribers) {
        Map<Integer, Map<String, Integer>> subscribers = new TreeMap<>();
        if (withSubscribers) {
            for (SubscriptionKind kind : SubscriptionKind.values()) {
                subscribers.put(kind.number(), source.subscriberCounts(kind));
            }
        }
        ByteBuffer bytes =
                CODEC.encode(
                        new CopiedDescription(
                                source.keyspaceEvents(),
                                IntStream.range(0, RedisCommands.DATABASES)
                                        .mapToObj(source::evictionPolicy)
                                        .toList(),
                                subscribers));
        return Reply.bulk(Arrays.copyOf(bytes.array(), bytes.limit()));
    }

    static CopiedDescription decode(Reply reply) {
        return CODEC.decode(ByteBuffer.wrap(((Reply.Bulk) reply).bytes()));
    }

    @Override
    public EvictionPolicy evictionPolicy(int database) {
        return policies.get(database);
    }

    @Override
    public Map<String, Integer> subscriberCounts(SubscriptionKind kind) {
        return subscribers.getOrDefault(kind.number(), Map.of());
    }
}
