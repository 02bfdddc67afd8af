package io.mainstay.topics.api;

/// The terms on which a batch is [held][HeldRecords]. It is due at the later of the two times.
///
/// @param half whether it waits for a commit. It is then due for its first check, not for release
/// @param notBeforeMs Unix time
/// @param delayMs counted from the time at which the batch is stored
/// @param token a later decision must present the same one; see [#tokenOf]
/// @param fingerprint of half messages with the same one, a partition appends only one; 0 for none
public record Hold(boolean half, long notBeforeMs, long delayMs, long token, long fingerprint) {
    /// In a decision, matches every token. For operators.
    public static final long ANY_TOKEN = 0;

    /// The latest due time, in the year 10889. Later times are capped.
    public static final long MAX_DUE_MS = (1L << 48) - 1;

    public Hold(boolean half, long notBeforeMs, long delayMs, long token) {
        this(half, notBeforeMs, delayMs, token, 0);
    }

    public static Hold until(long timeMs, long token) {
        return new Hold(false, timeMs, 0, token);
    }

    public static Hold delay(long delayMs, long token) {
        return new Hold(false, 0, delayMs, token);
    }

    public static Hold halfMessage(long firstCheckDelayMs, long token, long fingerprint) {
        return new Hold(true, 0, firstCheckDelayMs, token, fingerprint);
    }

    /// Derives a token from the client's own id of a message (FNV-1a). It stops a decision with a
    /// wrong id, such as one from before a restore. It is no secret, and never [#ANY_TOKEN].
    public static long tokenOf(String clientMessageId) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < clientMessageId.length(); i++) {
            hash = (hash ^ clientMessageId.charAt(i)) * 0x100000001b3L;
        }
        return hash == ANY_TOKEN ? 1 : hash;
    }

    /// Also counts the delay from a wall-clock time, because a raft group's clock may be catching up.
    /// Checks use only the raft group's clock.
    public Hold startingAt(long wallMs) {
        return half || delayMs <= 0 ? this : new Hold(false, dueMs(wallMs), delayMs, token);
    }

    /// Returns the due time of a batch that is stored at `nowMs`, which is never in the past.
    public long dueMs(long nowMs) {
        long delayed = nowMs + Math.clamp(delayMs, 0, MAX_DUE_MS);
        return Math.min(Math.max(notBeforeMs, delayed), MAX_DUE_MS);
    }
}
