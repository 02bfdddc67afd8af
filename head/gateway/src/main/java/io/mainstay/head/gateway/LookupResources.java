package io.mainstay.head.gateway;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.head.base.jwt.JwksCache;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;

/// The node-wide resources of scripts and forward authentication.
///
/// @param keyspace `null` if this node has none
/// @param memory for the filters that wait
record LookupResources(
        @Nullable KeyspaceService keyspace,
        JwksCache jwks,
        ForwardAuthCache authCache,
        MemoryPool memory) {

    static LookupResources of(
            Platform platform, @Nullable KeyspaceService keyspace, JwksCache jwks) {
        return new LookupResources(
                keyspace,
                jwks,
                new ForwardAuthCache(
                        platform.clock(), platform.memory().pool(PoolKind.GATEWAY_AUTH_CACHE)),
                platform.memory().pool(PoolKind.GATEWAY_FILTERS));
    }
}
