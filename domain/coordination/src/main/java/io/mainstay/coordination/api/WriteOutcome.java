package io.mainstay.coordination.api;

import java.util.List;

/// What became of a client's changes.
///
/// @param zxid the last change that this node shows: a client that is told it finds nothing older afterwards
/// @param results one for each change
public record WriteOutcome(long zxid, List<ZnodeChangeResult> results) {

    public static WriteOutcome failed(long zxid, CoordinationError error) {
        return new WriteOutcome(zxid, List.of(new ZnodeChangeResult.Failed(error)));
    }
}
