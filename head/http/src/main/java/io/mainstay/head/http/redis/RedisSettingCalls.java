package io.mainstay.head.http.redis;

import io.mainstay.access.api.Authorizer;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.Range;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.KeyspaceStats;
import io.mainstay.keyspace.api.RedisCommands;

import java.util.Arrays;
import java.util.List;

/// Reports and changes the memory limit and the eviction policies.
final class RedisSettingCalls {

    private static final int BODY_BYTES = 1 << 10;

    private RedisSettingCalls() {}

    static void status(KeyspaceAdminCall call) {
        call.request()
                .whenDone(
                        call.keyspace().stats(),
                        stats -> call.request().respond(200, toJson(stats, call.namespace())));
    }

    private static RedisStatusJson toJson(KeyspaceStats stats, String namespace) {
        RedisDatabaseJson[] databases = new RedisDatabaseJson[RedisCommands.DATABASES];
        Arrays.setAll(
                databases,
                number ->
                        new RedisDatabaseJson(
                                number, 0, 0, 0, EvictionPolicy.NOEVICTION.externalName()));
        for (KeyspaceStats.DatabaseStats used : stats.databases()) {
            if (used.namespace().equals(namespace)) {
                databases[used.number()] =
                        new RedisDatabaseJson(
                                used.number(),
                                used.keys(),
                                used.expires(),
                                used.bytes(),
                                used.policy().externalName());
            }
        }
        return new RedisStatusJson(
                stats.usedBytes(), stats.maxBytes(), stats.isLimitAutomatic(), List.of(databases));
    }

    private record MemoryLimitBody(
            @Range(min = 0, max = Long.MAX_VALUE) @Default(number = -1) long maxBytes) {}

    static void setMemoryLimit(KeyspaceAdminCall call) {
        AdminRequest request = call.request();
        if (!Authorizer.isClusterOperator(request.principal())) {
            request.denyByAcl("change the memory limit of all namespaces");
            return;
        }
        request.readBody(
                BODY_BYTES,
                MemoryLimitBody.class,
                body -> {
                    long bytes = body.maxBytes();
                    if (bytes < 0) {
                        throw new BadRequestException(
                                "maxBytes",
                                "maxBytes is missing",
                                "a number of bytes, or 0 for automatic");
                    }
                    call.respondAfter(
                            "Redis memory limit of " + bytes + " bytes",
                            call.keyspace().setMemoryLimit(bytes));
                });
    }

    private record EvictionBody(String eviction) {}

    static void setEviction(KeyspaceAdminCall call) {
        call.request()
                .readBody(
                        BODY_BYTES,
                        EvictionBody.class,
                        body -> {
                            EvictionPolicy policy = parsePolicy(body.eviction());
                            call.respondAfter(
                                    "eviction policy %s of Redis database %d"
                                            .formatted(policy.externalName(), call.database()),
                                    call.keyspace()
                                            .setEvictionPolicy(
                                                    call.namespace(), call.database(), policy));
                        });
    }

    private static EvictionPolicy parsePolicy(String name) throws BadRequestException {
        EvictionPolicy policy = EvictionPolicy.ofExternalName(name);
        if (policy == null) {
            throw new BadRequestException(
                    "eviction",
                    "unsupported eviction policy '" + name + "'",
                    String.join(
                            ", ",
                            Arrays.stream(EvictionPolicy.values())
                                    .map(EvictionPolicy::externalName)
                                    .toList()));
        }
        return policy;
    }
}
