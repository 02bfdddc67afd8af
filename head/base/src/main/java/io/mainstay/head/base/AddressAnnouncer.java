package io.mainstay.head.base;

/// Keeps an address of this node registered where clients discover it: in the service registry or
/// as an ephemeral znode. The head (protocol module) of a discovery protocol provides the
/// implementation, so that other heads need not depend on its domain.
public interface AddressAnnouncer extends AutoCloseable {

    /// Creates or renews the entry. Call about once a second, from one thread. Never blocks.
    void tick();

    /// Removes the entry. If that is lost, the entry expires.
    @Override
    void close();

    static AddressAnnouncer of(Runnable tick, Runnable close) {
        return new AddressAnnouncer() {
            @Override
            public void tick() {
                tick.run();
            }

            @Override
            public void close() {
                close.run();
            }
        };
    }

    /// Announces an instance to Nacos clients.
    interface InNacos {
        /// @param service `GROUP@@name`
        AddressAnnouncer instance(
                String namespace, String service, String cluster, String host, int port);
    }

    /// Announces an instance of a service in the default namespace.
    interface InRegistry {
        AddressAnnouncer instance(String service, String host, int port);
    }

    /// Announces an ephemeral znode in the default tree, and creates its parents.
    interface InZnodeTree {
        AddressAnnouncer znode(String path);
    }
}
