package io.mainstay.registry.consul;

import io.mainstay.common.codec.Encoded;
import io.mainstay.registry.api.InstanceKey;

import java.util.List;

/// Restarts the TTLs of checks at the leader of their service.
///
/// @param isAlive whether their time in the critical state restarts too
@Encoded
public record CheckRenewal(InstanceKey key, List<String> checks, boolean isAlive) {
    /// @param isContended whether the leader has proposed an expiry or a removal that the caller may not have seen
    @Encoded
    public record Response(boolean isLeader, boolean isContended) {}
}
