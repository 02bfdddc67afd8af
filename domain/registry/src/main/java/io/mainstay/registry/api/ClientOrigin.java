package io.mainstay.registry.api;

import org.jspecify.annotations.Nullable;

/// The source of a registration or heartbeat.
///
/// @param address IP address of the connection; empty if unknown, or if the sender forwards on
///     behalf of other clients
/// @param holder the holder of the lease from then on
public record ClientOrigin(String address, LeaseHolder holder) {

    public static final ClientOrigin UNKNOWN = new ClientOrigin("");

    /// Creates the origin of an instance that sends its own heartbeats, without a session.
    public ClientOrigin(String address) {
        this(address, LeaseHolder.NONE);
    }

    /// Returns this origin with a session as the holder.
    public ClientOrigin withHolder(LeaseHolder session) {
        return new ClientOrigin(address, session);
    }

    /// Returns this origin as received by `node`.
    public ClientOrigin withNode(int node) {
        return holder.node() == node
                ? this
                : new ClientOrigin(address, new LeaseHolder(node, holder.session()));
    }

    /// Returns whether this equals `other` as received by `node`.
    public boolean matches(ClientOrigin other, int node) {
        return holder.node() == node
                && holder.session().equals(other.holder.session())
                && address.equals(other.address);
    }

    /// Creates the origin of a heartbeat that another node forwarded. A loopback address would
    /// refer to the wrong machine here, so it is replaced by the node's name. That name is not an
    /// address, so it is never probed.
    public static ClientOrigin relayed(String address, LeaseHolder holder) {
        boolean isLocal =
                address.startsWith("127.")
                        || address.equals("0:0:0:0:0:0:0:1")
                        || address.equals("::1");
        return new ClientOrigin(isLocal ? "node " + holder.node() : address, holder);
    }

    /// Reverses [#relayed]: converts this node's name back to the loopback address.
    ///
    /// @param self this node
    public static String unrelay(String address, LeaseHolder self) {
        return address.equals("node " + self.node()) ? LOOPBACK : address;
    }

    private static final String LOOPBACK = "127.0.0.1";

    /// Creates the origin of a connection. A client that connects from the node's own address is on
    /// the same machine, and is treated as loopback.
    ///
    /// @param remote IP address of the client; `null` if unknown
    /// @param local the node's IP address on that connection; `null` if unknown
    public static ClientOrigin of(@Nullable String remote, @Nullable String local) {
        if (remote == null) {
            return UNKNOWN;
        }
        boolean isSameMachine = remote.equals(local) && !remote.startsWith("127.");
        return new ClientOrigin(isSameMachine ? LOOPBACK : remote);
    }
}
