package io.mainstay.bench.coordination;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/// Clients that each ask so many things at one time, again and again for some seconds.
///
/// @param what `create`, `set` or `get`
/// @param window requests of one client under way
/// @param bytes of each znode's data
record Load(String what, int clients, int window, int seconds, int bytes) {

    static final int USUAL_BYTES = 100;

    private static final AtomicLong NAMES = new AtomicLong();
    private static final int MOST_TIMES = 4_000_000;

    Load(String what, int clients, int window, int seconds) {
        this(what, clients, window, seconds, USUAL_BYTES);
    }

    /// @param micros each request's time, in order
    record Result(long requests, double seconds, long[] micros) {

        long at(double share) {
            return micros.length == 0 ? 0 : micros[(int) (share * (micros.length - 1))];
        }
    }

    Result run(int port) throws Exception {
        String top = "/bench" + NAMES.incrementAndGet();
        try (Line first = new Line(port)) {
            first.create(top, new byte[0]);
            first.send();
            first.answer();
        }
        List<Callable<long[]>> all = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            String own = top + "/c" + i;
            all.add(() -> client(port, own));
        }
        long began = System.nanoTime();
        try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
            List<long[]> times = new ArrayList<>();
            for (Future<long[]> one : threads.invokeAll(all)) {
                times.add(one.get());
            }
            double took = (System.nanoTime() - began) / 1e9;
            long[] micros = times.stream().flatMapToLong(Arrays::stream).sorted().toArray();
            return new Result(micros.length, took, micros);
        }
    }

    private long[] client(int port, String own) throws IOException {
        byte[] data = new byte[bytes];
        long[] micros = new long[MOST_TIMES / clients];
        int count = 0;
        try (Line line = new Line(port)) {
            line.create(own, data);
            line.send();
            line.answer();
            long end = System.nanoTime() + seconds * 1_000_000_000L;
            for (long now = System.nanoTime(); now < end; now = System.nanoTime()) {
                for (int i = 0; i < window; i++) {
                    ask(line, own, data, count + i);
                }
                line.send();
                for (int i = 0; i < window; i++) {
                    line.answer();
                    micros[count++ % micros.length] = (System.nanoTime() - now) / 1_000;
                }
            }
        }
        return Arrays.copyOf(micros, Math.min(count, micros.length));
    }

    private void ask(Line line, String own, byte[] data, int number) throws IOException {
        switch (what) {
            case "create" -> line.create(own + "/" + number, data);
            case "set" -> line.set(own, data);
            default -> line.get(own);
        }
    }
}
