package io.mainstay.demo;

import java.io.PrintStream;
import java.util.function.Supplier;

/// Prints progress: a bar and the elapsed time at each step. During a long step it shows activity:
/// a seconds counter on a terminal, otherwise an occasional line.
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
        this.activityThread =
                Thread.ofPlatform().daemon().name("progress").start(this::printActivityLoop);
    }

    /// Starts the next step.
    public synchronized void step(String text) {
        int filled = WIDTH * step / steps;
        step++;
        status = () -> "";
        printLine(
                "[%s%s] %5.1f s  %s"
                        .formatted(
                                "#".repeat(filled), ".".repeat(WIDTH - filled), seconds(), text));
    }

    /// Prints an observation below the current step.
    public synchronized void note(String text) {
        printLine(INDENT + text);
    }

    /// Sets the status text of the activity line until the next step starts.
    public synchronized void setStatusSupplier(Supplier<String> supplier) {
        status = supplier;
    }

    /// Formats a fraction as a bar and a percentage.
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
                        printLine(
                                "%s%s ... still running, %.0f s"
                                        .formatted(INDENT, status.get(), seconds()));
                    }
                }
            }
        } catch (InterruptedException e) {
            // The printer was closed.
            return;
        }
    }

    /// Stops the activity output.
    @Override
    public synchronized void close() {
        activityThread.interrupt();
        if (terminal) {
            out.print(CLEAR_LINE);
            out.flush();
        }
    }
}
