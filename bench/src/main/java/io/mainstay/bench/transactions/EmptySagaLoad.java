package io.mainstay.bench.transactions;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Submits sagas through dtm's HTTP API and waits for their results. Their branches call a no-op
/// server in this process, one after another.
final class EmptySagaLoad implements AutoCloseable {

    private static final String SUCCESS = "{\"dtm_result\":\"SUCCESS\"}";
    private static final int BACKLOG = 1_024;

    private final int port;
    private final ServerSocket branchServer =
            new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final LongAdder branchCalls = new LongAdder();
    private final AtomicLong gids = new AtomicLong(System.currentTimeMillis() << 20);

    /// @param port the loopback port of the node's dtm API
    EmptySagaLoad(int port) throws IOException {
        this.port = port;
        threads.execute(this::acceptLoop);
    }

    private void acceptLoop() {
        try {
            while (true) {
                Socket caller = branchServer.accept();
                threads.execute(() -> serveBranchCalls(caller));
            }
        } catch (IOException closed) {
            // The load has finished.
        }
    }

    private void serveBranchCalls(Socket caller) {
        try (MinimalHttpConnection connection = new MinimalHttpConnection(caller)) {
            while (!connection.receive().startLine().isEmpty()) {
                branchCalls.increment();
                connection.send("HTTP/1.1 200 OK", SUCCESS);
            }
        } catch (IOException e) {
            // The node retries the call. If it does not, the branch count shows that.
        }
    }

    /// @throws ExecutionException if a saga does not succeed
    TransactionLoadResult run(int branches, int clients, int seconds)
            throws InterruptedException, ExecutionException {
        String url = "\"http://127.0.0.1:%d/branch\"".formatted(branchServer.getLocalPort());
        String step = "{\"action\":%s,\"compensate\":%s}".formatted(url, url);
        String bodySuffix =
                "\",\"trans_type\":\"saga\",\"wait_result\":true,\"steps\":[%s],\"payloads\":[%s]}"
                        .formatted(
                                String.join(",", Collections.nCopies(branches, step)),
                                String.join(",", Collections.nCopies(branches, "\"{}\"")));
        long before = branchCalls.sum();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Callable<List<Long>> client = () -> submit(bodySuffix, end);
        List<Long> micros = new ArrayList<>();
        for (Future<List<Long>> future : threads.invokeAll(Collections.nCopies(clients, client))) {
            micros.addAll(future.get());
        }
        Collections.sort(micros);
        int count = micros.size();
        return new TransactionLoadResult(
                count,
                0,
                micros.get(count / 2),
                micros.get(count * 99 / 100),
                branchCalls.sum() - before);
    }

    private List<Long> submit(String bodySuffix, long end) throws IOException {
        List<Long> micros = new ArrayList<>();
        try (MinimalHttpConnection connection =
                new MinimalHttpConnection(new Socket(InetAddress.getLoopbackAddress(), port))) {
            for (long startNanos = System.nanoTime();
                    startNanos < end;
                    startNanos = System.nanoTime()) {
                connection.send(
                        "POST /api/dtmsvr/submit HTTP/1.1\r\nHost: 127.0.0.1:" + port,
                        "{\"gid\":\"" + gids.incrementAndGet() + bodySuffix);
                MinimalHttpConnection.Message response = connection.receive();
                if (!response.body().contains("SUCCESS")) {
                    throw new IOException("Saga did not succeed: " + response);
                }
                micros.add((System.nanoTime() - startNanos) / 1_000);
            }
        }
        return micros;
    }

    @Override
    public void close() throws IOException {
        branchServer.close();
        threads.shutdownNow();
    }
}
