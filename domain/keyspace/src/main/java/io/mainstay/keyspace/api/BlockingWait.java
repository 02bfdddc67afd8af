package io.mainstay.keyspace.api;

import java.util.List;

/// The condition that a blocking command waits for. The command has returned its timeout reply.
///
/// @param keys in the selected database
/// @param type the type that one of the keys must have: `list`, `zset` or `stream`
/// @param timeoutMs 0 for no timeout
/// @param retry the command to run when a key is ready, with XREAD's `$` resolved; may block again
/// @param group the consumer group of XREADGROUP; empty for other commands
public record BlockingWait(
        List<Bytes> keys, String type, long timeoutMs, byte[][] retry, byte[] group) {}
