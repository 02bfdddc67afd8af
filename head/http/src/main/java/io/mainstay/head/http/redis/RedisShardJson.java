package io.mainstay.head.http.redis;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A raft group with some hash slots of a namespace.
record RedisShardJson(
        String group,
        String slots,
        int slotCount,
        @Nullable Integer leader,
        List<Integer> voters) {}
