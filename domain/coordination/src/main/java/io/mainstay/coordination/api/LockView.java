package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// An immutable view of a lock. A lock exists as long as it has a holder or a waiter.
///
/// @param totalPermits the lock's capacity
/// @param held the holders, in the order in which they acquired the lock
/// @param waiting the waiters, in queue order
/// @param lastChangeToken the token of the lock's last change
public record LockView(
        String name,
        int totalPermits,
        List<Holder> held,
        List<Holder> waiting,
        long lastChangeToken) {

    /// A client that holds permits or waits for them.
    ///
    /// @param token the fencing token, which increases with each grant; 0 for a waiter. A resource
    ///     that the lock guards must reject a token lower than one it has already seen
    public record Holder(long session, String holder, int permits, long token, String data) {}

    /// Returns the matching holder, or `null` if it holds no permits.
    public @Nullable Holder findHolder(long session, String holder) {
        for (Holder candidate : held) {
            if (candidate.session() == session && candidate.holder().equals(holder)) {
                return candidate;
            }
        }
        return null;
    }
}
