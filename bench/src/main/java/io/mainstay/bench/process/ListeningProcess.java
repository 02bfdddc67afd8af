package io.mainstay.bench.process;

/// The process of a server that listens on loopback.
public interface ListeningProcess extends AutoCloseable {

    /// Returns the port of the protocol under test.
    int port();

    Process process();

    /// Closes the server without waiting for an orderly shutdown.
    default void kill() {
        process().descendants().forEach(ProcessHandle::destroyForcibly);
        process().destroyForcibly();
        close();
    }

    @Override
    void close();
}
