package io.mainstay.messaging.queue.command;

import io.mainstay.common.codec.Encoded;

/// Identifies one commit of a transaction that spans raft groups.
///
/// A part of an XA branch has the branch's digest and a random number instead.
///
/// @param process a random id of the coordinator's process
/// @param number grows with each commit of that process
@Encoded
public record CommitId(long process, long number) {}
