package io.mainstay.head.base.status;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// A raft group, as reported by all its replicas.
public record ClusterGroupJson(
        String name,
        int leader,
        List<Integer> voters,
        long endOffset,
        Map<Integer, Long> behind,
        List<Integer> inSync,
        boolean underReplicated,
        @Nullable Integer factor,
        @Nullable Long bytes,
        @Nullable Long writeBytesPerSecond) {}
