package io.mainstay.kernel.group.segment;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// Decides whether a replica sends corrupt payloads to a replica that catches up. Thread-safe.
///
/// It waits for an operator: a replica that is down may have them intact, and a completed move
/// would delete that replica.
public final class TransferDamage {
    /// An error is reported for this long after the last request that met it.
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Blocked(String error, long atNanos) {}

    private volatile boolean isAccepted;
    private volatile @Nullable Blocked blocked;

    /// Lets corrupt payloads be sent, marked as such, until the node restarts.
    public void accept() {
        isAccepted = true;
        blocked = null;
    }

    public boolean isAccepted() {
        return isAccepted;
    }

    public void onBlocked(IOException cause, long nowNanos) {
        blocked = new Blocked(String.valueOf(cause.getMessage()), nowNanos);
    }

    /// Returns the read error that blocks a transfer, or null.
    public @Nullable String error(long nowNanos) {
        Blocked last = blocked;
        return last != null && nowNanos - last.atNanos < REPORT_NANOS ? last.error : null;
    }
}
