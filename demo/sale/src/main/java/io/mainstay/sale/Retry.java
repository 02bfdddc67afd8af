package io.mainstay.sale;

/// Repeats an idempotent call while the node restarts.
final class Retry {

    private static final long PAUSE_MS = 100;
    private static final int ATTEMPTS = 20;

    interface Attempt {
        boolean succeeds() throws InterruptedException;
    }

    private Retry() {}

    /// @return whether an attempt succeeded
    static boolean untilTrue(Attempt attempt) throws InterruptedException {
        for (int i = 0; i < ATTEMPTS; i++) {
            if (attempt.succeeds()) {
                return true;
            }
            Thread.sleep(PAUSE_MS);
        }
        return false;
    }
}
