package io.mainstay.coordination.api;

import java.util.List;

/// The result of a client's atomic write.
///
/// @param zxid the last change visible on this node; a client that receives it never reads older
///     state afterwards
/// @param results one per change
public record WriteOutcome(long zxid, List<ZnodeChangeResult> results) {

    public static WriteOutcome failed(long zxid, CoordinationError error) {
        return new WriteOutcome(zxid, List.of(new ZnodeChangeResult.Failed(error)));
    }
}
