package io.mainstay.bench.everyday;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/// The connected stock clients of one protocol: one client for each server and operation.
interface Workload extends AutoCloseable {
    String HOST = "127.0.0.1";
    int CLIENTS = 3;
    int TIMEOUT_MS = 30_000;

    /// @param perSecond the rate of all clients together; a multiple of [#CLIENTS]
    record Operation(String name, int perSecond, Request request) {}

    /// Sends one request, waits for its response, and throws unless that is correct.
    interface Request {
        /// @param client from 0; each has one thread for this operation
        /// @param sequence counts the client's requests from 0
        void send(int client, int sequence) throws Exception;
    }

    List<Operation> operations();

    /// Checks, once the load has stopped, that the acknowledged writes have taken effect.
    void verify() throws Exception;

    @Override
    void close() throws IOException, InterruptedException;

    static void require(boolean condition, String failure) throws IOException {
        if (!condition) {
            throw new IOException(failure);
        }
    }

    static void await(Callable<Boolean> condition, String failure) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (!condition.call()) {
            require(System.nanoTime() < deadline, failure);
            Thread.sleep(50);
        }
    }
}
