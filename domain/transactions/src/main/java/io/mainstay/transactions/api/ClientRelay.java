package io.mainstay.transactions.api;

import io.mainstay.common.codec.Encoded;

import java.util.List;
import java.util.function.Consumer;

/// Reaches applications that receive their branch calls over their own connection to some node, as
/// Seata's do. Thread-safe and non-blocking; callbacks run on any thread.
public interface ClientRelay {
    /// A database or an action that connections have registered.
    @Encoded
    record Resource(String namespace, String name) {}

    /// A connection of an application.
    ///
    /// @param address `host:port` of the application's end
    @Encoded
    record Client(String application, String address) {}

    /// A connection to another node.
    record RemoteClient(int node, Client client) {}

    /// An encoded branch call.
    ///
    /// @param key identifies the branch and the operation
    /// @param attempt starts at 1
    @SuppressWarnings("ArrayRecordComponent")
    record Request(Resource resource, String key, int attempt, long timeoutMs, byte[] body) {}

    /// @param status the protocol's status of the branch; 0 if there was no usable response
    /// @param problem the error message; empty if there is none
    @Encoded
    record Response(int status, String problem) {}

    /// The connections of one node.
    interface Connections {
        List<Client> find(Resource resource);

        void send(Client client, Request request, Consumer<Response> done);
    }

    /// Lets other nodes use this node's connections.
    void serve(Connections connections);

    /// Finds a resource's connections on the other nodes that respond.
    void find(Resource resource, Consumer<List<RemoteClient>> done);

    void send(RemoteClient client, Request request, Consumer<Response> done);
}
