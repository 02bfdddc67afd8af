package io.mainstay.head.web;

/// Decides when to disconnect a client that has stopped reading a streamed response. Its stream
/// holds buffers, and data that may have been deleted since.
public final class StallPolicy {

    /// The time without progress that counts as one stall.
    public static final long STALL_MS = 10_000;

    private static final int MAX_STALLS = 6;

    private StallPolicy() {}

    /// @param stalls the number of stalls in a row
    /// @param othersWait whether other responses wait for the stream's memory or thread
    public static boolean mustDisconnect(int stalls, boolean othersWait) {
        return othersWait || stalls >= MAX_STALLS;
    }
}
