package io.mainstay.coordination.api;

/// The replicated state of a session. Only the leader knows the time of its last heartbeat.
///
/// @param timeoutMs the session expires after this long without a heartbeat
/// @param generation the number of connections that have owned the session
/// @param namespace the only namespace in which the session can write and hold locks
public record SessionView(long id, int timeoutMs, int generation, String namespace) {}
