package io.mainstay.head.http.coordination;

/// The session of a ZooKeeper client or lock holder.
///
/// @param connections number of connections since the session began
/// @param client the client's address; empty if it is not connected to this node
record ClientSessionJson(String id, int timeoutMs, int connections, String client) {}
