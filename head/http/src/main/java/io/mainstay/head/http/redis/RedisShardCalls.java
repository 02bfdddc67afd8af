package io.mainstay.head.http.redis;

import io.mainstay.access.api.Authorizer;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.Range;
import io.mainstay.keyspace.api.NamespaceLayout;

/// Shows and changes the shards of a namespace.
final class RedisShardCalls {
    private static final int BODY_BYTES = 1 << 10;

    private RedisShardCalls() {}

    static void show(KeyspaceAdminCall call) {
        NamespaceLayout layout = call.keyspace().layout(call.namespace());
        call.request()
                .respond(
                        200,
                        new RedisShardsJson(
                                layout.wantedShards(),
                                layout.isSettled(),
                                layout.problem().isEmpty() ? null : layout.problem(),
                                layout.shards().stream().map(RedisShardCalls::toJson).toList()));
    }

    private static RedisShardJson toJson(NamespaceLayout.Shard shard) {
        return new RedisShardJson(
                shard.name(),
                shard.slots().toString(),
                shard.slots().size(),
                shard.leader() < 0 ? null : shard.leader(),
                shard.nodes());
    }

    private record ShardsBody(@Range(min = 1, max = NamespaceLayout.MAX_SHARDS) int count) {}

    static void setCount(KeyspaceAdminCall call) {
        AdminRequest request = call.request();
        if (!Authorizer.isClusterOperator(request.principal())) {
            request.denyByAcl("split a namespace, which adds raft groups to the cluster");
            return;
        }
        request.readBody(
                BODY_BYTES,
                ShardsBody.class,
                body ->
                        call.respondAfter(
                                "change to " + body.count() + " Redis shards",
                                call.keyspace().setShards(call.namespace(), body.count())));
    }
}
