package io.mainstay.head.seata;

import io.mainstay.transactions.api.ClientRelay;

import java.util.function.Consumer;

/// A connection of an application that commits and rolls back branches, on this node or another.
/// Thread-safe.
interface ResourceManager {
    String application();

    /// Returns `host:port` of the application's end of the connection.
    String address();

    void sendBranchRequest(ClientRelay.Request request, Consumer<SeataBranchResponse> done);
}
