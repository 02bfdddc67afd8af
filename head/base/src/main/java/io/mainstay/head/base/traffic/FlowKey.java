package io.mainstay.head.base.traffic;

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
}
