package io.mainstay.kernel.group.engine;

/// The raft engine's timeouts in milliseconds.
///
/// @param fetchMs a follower starts an election after this long without a response from its leader.
///     A leader steps down after 1.5 times this long without fetches from a majority
/// @param electionMs a candidate retries after one to two times this long
/// @param requestMs a request fails after this long without a response
/// @param fetchMaxWaitMs how long the leader holds a fetch when there is no new data; well below
///     `fetchMs`
public record EngineTimeouts(int fetchMs, int electionMs, int requestMs, int fetchMaxWaitMs) {

    static final EngineTimeouts DEFAULT = new EngineTimeouts(1000, 500, 1000, 300);
}
