package io.mainstay.head.base.status;

import java.util.List;

/// A change of the nodes that host a data group.
///
/// @param bytes the size of one replica
/// @param percent an estimate of how much the slowest new replica has copied
public record GroupMoveJson(
        String group,
        List<Integer> from,
        List<Integer> to,
        String phase,
        long bytes,
        int percent) {}
