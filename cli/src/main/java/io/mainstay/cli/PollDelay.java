package io.mainstay.cli;

/// Sleeps between two polls of a node.
public final class PollDelay {

    private PollDelay() {}

    public static void sleep(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException(ExitCode.INTERRUPTED, "interrupted", e);
        }
    }
}
