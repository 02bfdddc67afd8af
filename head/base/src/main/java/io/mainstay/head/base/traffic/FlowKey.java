package io.mainstay.head.base.traffic;

import org.jspecify.annotations.Nullable;

/// Identifies a flow: the traffic between one client and one resource, over any number of connections.
///
/// @param scope the resource's namespace or [virtual host][FlowKind#isInVhost]
/// @param source the client's name
/// @param host the client's IP address; empty if only its name is known
/// @param target the resource's name
public record FlowKey(
        FlowKind kind, String scope, String source, String user, String host, String target) {

    public FlowKey {
        source = ClientIdentity.truncate(source);
        target = ClientIdentity.truncate(target);
    }

    public boolean isTargetTruncated() {
        return target.endsWith(ClientIdentity.ELLIPSIS);
    }

    /// Written out, like [#hashCode], because a fan-out looks up a key for each queue, and the
    /// generated methods are slow until C2 has compiled them.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FlowKey key
                && kind == key.kind
                && target.equals(key.target)
                && scope.equals(key.scope)
                && source.equals(key.source)
                && user.equals(key.user)
                && host.equals(key.host);
    }

    @Override
    public int hashCode() {
        int hash = 31 * kind.number() + scope.hashCode();
        hash = 31 * hash + source.hashCode();
        hash = 31 * hash + user.hashCode();
        hash = 31 * hash + host.hashCode();
        return 31 * hash + target.hashCode();
    }
}
