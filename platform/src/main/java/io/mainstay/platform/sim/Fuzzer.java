package io.mainstay.platform.sim;

import com.sun.management.ThreadMXBean;

import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Feeds a parser with seeded mutations of valid inputs. For each input the parser must return, or
/// throw one of its documented exceptions, within a cap on allocated heap and on CPU time. A
/// failure shows the input.
///
/// `--long` runs ten times as many inputs and `--soak` a hundred. The property `mainstay.fuzz-seed`
/// selects other ones.
public final class Fuzzer {

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int FACTOR = TestScale.of(1, 10, 100);

    /// Thread CPU time, so a busy machine does not count against it.
    private static final Duration MAX_CPU = Duration.ofSeconds(2);

    /// A parser that has used this much on one input is not waited for.
    private static final Duration ENDLESS_CPU = Duration.ofSeconds(30);

    private static final long BYTES_PER_INPUT_BYTE = 1_024;
    private static final int MAX_SHOWN_BYTES = 2_048;

    private final List<byte[]> samples;
    private List<Class<?>> rejections = List.of();
    private long baseBytes = 1 << 20;
    private volatile Attempt current = new Attempt(new byte[0], 0);

    /// The code under test.
    public interface Parser {
        void parse(byte[] input) throws Exception;
    }

    private record Attempt(byte[] input, long startCpuNanos) {}

    private Fuzzer(List<byte[]> samples) {
        this.samples = samples;
    }

    /// @param samples inputs that the parser accepts
    public static Fuzzer of(byte[]... samples) {
        return new Fuzzer(List.of(samples));
    }

    public static Fuzzer ofText(String... samples) {
        return new Fuzzer(
                Arrays.stream(samples).map(text -> text.getBytes(StandardCharsets.UTF_8)).toList());
    }

    /// Names the exceptions with which the parser rejects input.
    public Fuzzer rejectingWith(Class<?>... types) {
        rejections = List.of(types);
        return this;
    }

    /// Sets the heap that the parser may allocate for any input, 1 MiB by default. It may allocate
    /// another 1 KiB for each byte of the input.
    public Fuzzer allocating(long bytes) {
        baseBytes = bytes;
        return this;
    }

    /// Runs the parser on another thread, so that an endless loop fails the test.
    ///
    /// @throws AssertionError if the parser fails on an input
    public void run(int inputs, Parser parser) throws InterruptedException {
        FutureTask<Void> task = new FutureTask<>(() -> parseAll(inputs * FACTOR, parser), null);
        Thread thread = Thread.ofPlatform().name("fuzzer").daemon().start(task);
        while (true) {
            try {
                task.get(1, TimeUnit.SECONDS);
                return;
            } catch (ExecutionException e) {
                throw e.getCause() instanceof AssertionError failure
                        ? failure
                        : new AssertionError(e);
            } catch (TimeoutException running) {
                long cpuNanos = THREADS.getThreadCpuTime(thread.threadId());
                Attempt attempt = current;
                if (cpuNanos - attempt.startCpuNanos() > ENDLESS_CPU.toNanos()) {
                    AssertionError failure =
                            new AssertionError(
                                    "The parser does not return" + show(attempt.input()));
                    failure.setStackTrace(thread.getStackTrace());
                    throw failure;
                }
            }
        }
    }

    private void parseAll(int inputs, Parser parser) {
        for (byte[] sample : samples) {
            measure(parser, sample, List.of());
        }
        InputMutator mutator = new InputMutator(samples, Long.getLong("mainstay.fuzz-seed", 1));
        for (int i = 0; i < inputs; i++) {
            byte[] input = mutator.next();
            // The first run of a code path also pays for loading its classes.
            if (!measure(parser, input, rejections).isEmpty()) {
                String excess = measure(parser, input, rejections);
                if (!excess.isEmpty()) {
                    throw new AssertionError(excess + show(input));
                }
            }
        }
    }

    /// Returns the cap that the parser exceeded, or an empty string.
    private String measure(Parser parser, byte[] input, List<Class<?>> allowed) {
        byte[] copy = input.clone();
        long startBytes = THREADS.getCurrentThreadAllocatedBytes();
        long startNanos = THREADS.getCurrentThreadCpuTime();
        current = new Attempt(input, startNanos);
        try {
            parser.parse(copy);
        } catch (Throwable thrown) {
            if (allowed.stream().noneMatch(type -> type.isInstance(thrown))) {
                throw new AssertionError("The parser threw " + thrown + show(input), thrown);
            }
        }
        long nanos = THREADS.getCurrentThreadCpuTime() - startNanos;
        long bytes = THREADS.getCurrentThreadAllocatedBytes() - startBytes;
        long maxBytes = baseBytes + BYTES_PER_INPUT_BYTE * input.length;
        if (bytes > maxBytes) {
            return "The parser allocated %d bytes (allowed: %d)".formatted(bytes, maxBytes);
        }
        return nanos > MAX_CPU.toNanos()
                ? "The parser used %s of CPU (allowed: %s)"
                        .formatted(Duration.ofNanos(nanos), MAX_CPU)
                : "";
    }

    private static String show(byte[] input) {
        return "; input of %d bytes: %s"
                .formatted(
                        input.length,
                        HexFormat.of()
                                .formatHex(input, 0, Math.min(input.length, MAX_SHOWN_BYTES)));
    }
}
