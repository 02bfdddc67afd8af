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

/// Submits sagas by dtm's HTTP API and waits for their ends. Their branches call a server here, one after the other, which does nothing.
final class EmptySagas implements AutoCloseable {

    private static final String SUCCESS = "{\"dtm_result\":\"SUCCESS\"}";
    private static final int BACKLOG = 1_024;

    private final int port;
    private final ServerSocket branch =
            new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final LongAdder called = new LongAdder();
    private final AtomicLong gids = new AtomicLong(System.currentTimeMillis() << 20);

    /// @param port of the node's API, on loopback
    EmptySagas(int port) throws IOException {
        this.port = port;
        threads.execute(this::accept);
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = branch.accept();
                threads.execute(() -> answer(caller));
            }
        } catch (IOException closed) {
            // The load is over.
        }
    }

    private void answer(Socket caller) {
        try (HttpLine line = new HttpLine(caller)) {
            while (!line.receive().first().isEmpty()) {
                called.increment();
                line.send("HTTP/1.1 200 OK", SUCCESS);
            }
        } catch (IOException gone) {
            // The node calls again, and the count tells if it did not.
        }
    }

    /// @throws ExecutionException if a saga does not succeed
    Counted run(int branches, int clients, int seconds)
            throws InterruptedException, ExecutionException {
        String url = "\"http://127.0.0.1:%d/branch\"".formatted(branch.getLocalPort());
        String step = "{\"action\":%s,\"compensate\":%s}".formatted(url, url);
        String rest =
                "\",\"trans_type\":\"saga\",\"wait_result\":true,\"steps\":[%s],\"payloads\":[%s]}"
                        .formatted(
                                String.join(",", Collections.nCopies(branches, step)),
                                String.join(",", Collections.nCopies(branches, "\"{}\"")));
        long before = called.sum();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Callable<List<Long>> client = () -> submit(rest, end);
        List<Long> micros = new ArrayList<>();
        for (Future<List<Long>> one : threads.invokeAll(Collections.nCopies(clients, client))) {
            micros.addAll(one.get());
        }
        Collections.sort(micros);
        int count = micros.size();
        return new Counted(
                count,
                0,
                micros.get(count / 2),
                micros.get(count * 99 / 100),
                called.sum() - before);
    }

    private List<Long> submit(String rest, long end) throws IOException {
        List<Long> micros = new ArrayList<>();
        try (HttpLine line = new HttpLine(new Socket(InetAddress.getLoopbackAddress(), port))) {
            for (long began = System.nanoTime(); began < end; began = System.nanoTime()) {
                line.send(
                        "POST /api/dtmsvr/submit HTTP/1.1\r\nHost: 127.0.0.1:" + port,
                        "{\"gid\":\"" + gids.incrementAndGet() + rest);
                HttpLine.Message answer = line.receive();
                if (!answer.body().contains("SUCCESS")) {
                    throw new IOException("a saga was answered " + answer);
                }
                micros.add((System.nanoTime() - began) / 1_000);
            }
        }
        return micros;
    }

    @Override
    public void close() throws IOException {
        branch.close();
        threads.shutdownNow();
    }
}
