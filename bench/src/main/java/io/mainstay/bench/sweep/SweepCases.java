package io.mainstay.bench.sweep;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;

/// The cases of one suite, connected to one server.
final class SweepCases implements AutoCloseable {

    /// A few requests that can be repeated without end.
    interface Operation {
        /// Returns the size of the result, which must be the same on every server.
        long run() throws Exception;
    }

    /// An [Operation] without a result.
    interface Action {
        void run() throws Exception;
    }

    final int port;
    final Map<String, Operation> byName = new LinkedHashMap<>();
    private final Deque<AutoCloseable> clients = new ArrayDeque<>();

    SweepCases(int port) {
        this.port = port;
    }

    void add(String name, Operation operation) {
        byName.put(name, operation);
    }

    void addAction(String name, Action action) {
        add(
                name,
                () -> {
                    action.run();
                    return 0;
                });
    }

    /// Closes the client with the cases.
    <T extends AutoCloseable> T own(T client) {
        clients.push(client);
        return client;
    }

    /// Returns bytes that do not compress.
    static byte[] payload(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
    }
}
