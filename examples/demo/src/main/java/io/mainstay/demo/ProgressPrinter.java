package io.mainstay.demo;

import java.io.PrintStream;
import java.util.function.Supplier;

/// Says what is being done: a bar and the time since the start with each step, and a sign of life while a
/// step takes long: on a terminal the seconds in the last line, elsewhere a line now and then.
public final class ProgressPrinter implements AutoCloseable {
    private static final int WIDTH = 20;
    private static final String INDENT = " ".repeat(WIDTH + 13);
    private static final String CLEAR_LINE = "\r\033[K";
    private static final long TICK_MS = 1_000;
    private static final double QUIET_SECONDS = 15;

    private final PrintStream out;
    private final int steps;
    private final long startNanos = System.nanoTime();
    private final Thread activityThread;
    private final boolean terminal = System.console() != null && System.console().isTerminal();
    private int step;
    private double lastPrintedSeconds;
    private Supplier<String> status = () -> "";

    public ProgressPrinter(PrintStream out, int steps) {
        this.out = out;
        this.steps = steps;
        this.activityThread = Thread.ofPlatform().daemon().name("progress").start(this::printActivityLoop);
    }

    /// The next step begins.
    public synchronized void step(String text) {
        int filled = WIDTH * step / steps;
        step++;
        status = () -> "";
        printLine(
                "[%s%s] %5.1f s  %s"
                        .formatted("#".repeat(filled), ".".repeat(WIDTH - filled), seconds(), text));
    }

    /// Something was seen.
    public synchronized void note(String text) {
        printLine(INDENT + text);
    }

    /// Signs of life tell how far the step is, until the next one begins.
    public synchronized void setStatusSupplier(Supplier<String> supplier) {
        status = supplier;
    }

    /// How far something is, as a bar and a share.
    public static String progressBar(long done, long total) {
        int filled = (int) (total == 0 ? WIDTH : WIDTH * done / total);
        return "[%s%s] %3d %%"
                .formatted(
                        "#".repeat(filled),
                        ".".repeat(WIDTH - filled),
                        total == 0 ? 100 : 100 * done / total);
    }

    double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private void printLine(String line) {
        out.println(terminal ? CLEAR_LINE + line : line);
        out.flush();
        lastPrintedSeconds = seconds();
    }

    private void printActivityLoop() {
        try {
            while (true) {
                Thread.sleep(TICK_MS);
                synchronized (this) {
                    if (terminal) {
                        out.printf(
                                "%s%s%s ... %.0f s",
                                CLEAR_LINE, INDENT, status.get(), seconds() - lastPrintedSeconds);
                        out.flush();
                    } else if (seconds() - lastPrintedSeconds > QUIET_SECONDS) {
                        printLine("%s%s ... still running, %.0f s".formatted(INDENT, status.get(), seconds()));
                    }
                }
            }
        } catch (InterruptedException e) {
            // Closed: nothing more is going on.
            return;
        }
    }

    /// Ends the signs of life.
    @Override
    public synchronized void close() {
        activityThread.interrupt();
        if (terminal) {
            out.print(CLEAR_LINE);
            out.flush();
        }
    }
}
