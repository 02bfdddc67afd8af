package io.mainstay.registry.api;

import org.jspecify.annotations.Nullable;

/// Where a registration or a beat came from.
///
/// @param address IP address of the connection, as text; empty: not known, or that of somebody who passes on what others say
/// @param holder who holds the lease from then on
public record ClientOrigin(String address, LeaseHolder holder) {

    public static final ClientOrigin UNKNOWN = new ClientOrigin("");

    /// Of an instance that beats by itself.
    public ClientOrigin(String address) {
        this(address, LeaseHolder.NONE);
    }

    /// The same, of a session.
    public ClientOrigin withHolder(LeaseHolder session) {
        return new ClientOrigin(address, session);
    }

    /// The same as heard by that node.
    public ClientOrigin withNode(int node) {
        return holder.node() == node
                ? this
                : new ClientOrigin(address, new LeaseHolder(node, holder.session()));
    }

    /// Whether this is `other` as heard by `node`.
    public boolean matches(ClientOrigin other, int node) {
        return holder.node() == node
                && holder.session().equals(other.holder.session())
                && address.equals(other.address);
    }

    /// The same on another node: an address of its own machine means another one here. It gets the node's name, which is no address, so nobody asks there.
    public static ClientOrigin relayed(String address, LeaseHolder holder) {
        boolean isLocal =
                address.startsWith("127.")
                        || address.equals("0:0:0:0:0:0:0:1")
                        || address.equals("::1");
        return new ClientOrigin(isLocal ? "node " + holder.node() : address, holder);
    }

    /// The reverse of [#relayed] on the node that is meant.
    ///
    /// @param self this node
    public static String unrelay(String address, LeaseHolder self) {
        return address.equals("node " + self.node()) ? LOOPBACK : address;
    }

    private static final String LOOPBACK = "127.0.0.1";

    /// Of a connection. Who reaches the node by an address of the node itself is on the same machine, as who comes over loopback.
    ///
    /// @param remote IP address of the client, `null` if it is not known
    /// @param local the node's IP address on that connection, `null` if it is not known
    public static ClientOrigin of(@Nullable String remote, @Nullable String local) {
        if (remote == null) {
            return UNKNOWN;
        }
        boolean isSameMachine = remote.equals(local) && !remote.startsWith("127.");
        return new ClientOrigin(isSameMachine ? LOOPBACK : remote);
    }
}
