package io.mainstay.bench.stream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;

/// Reads many connections with one selector. One thread calls [#poll]; any thread may add
/// connections.
public final class ConnectionPoller implements AutoCloseable {

    private static final int READ_BYTES = 64 << 10;

    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BYTES);

    public ConnectionPoller() throws IOException {}

    public <L extends CountingConnection> L add(L connection) throws IOException {
        connection.channel().register(selector, SelectionKey.OP_READ, connection);
        selector.wakeup();
        return connection;
    }

    /// Waits up to `maxMs` (at least 1) and reads the available data. Returns the number of
    /// connections that were ready.
    public int poll(long maxMs) throws IOException {
        return selector.select(this::receive, maxMs);
    }

    private void receive(SelectionKey key) {
        CountingConnection connection = (CountingConnection) key.attachment();
        try {
            connection.receive(buffer);
        } catch (IOException e) {
            connection.markClosedByServer();
            key.cancel();
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
    }
}
