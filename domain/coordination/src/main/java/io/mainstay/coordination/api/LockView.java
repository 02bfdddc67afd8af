package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A lock at one moment. There is one as long as somebody holds it or waits for it.
///
/// @param totalPermits permits that it has
/// @param held by whom, in the order in which they came to it
/// @param waiting in the order in which they will
/// @param lastChangeToken token of its last change
public record LockView(
        String name, int totalPermits, List<Holder> held, List<Holder> waiting, long lastChangeToken) {

    /// One who has permits or wants them.
    ///
    /// @param token grows with each time that the lock is given to somebody; 0 for who waits. Whoever guards something by the lock refuses all who come with a token
    ///     below one that it has seen
    public record Holder(long session, String holder, int permits, long token, String data) {}

    /// `null`: it has none.
    public @Nullable Holder findHolder(long session, String holder) {
        for (Holder candidate : held) {
            if (candidate.session() == session && candidate.holder().equals(holder)) {
                return candidate;
            }
        }
        return null;
    }
}
