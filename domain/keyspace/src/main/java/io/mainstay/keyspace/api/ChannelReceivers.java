package io.mainstay.keyspace.api;

/// The number of receivers of a channel on the node that submitted a script. It is logged with the
/// script, so that `PUBLISH` returns the same number on every replica.
public record ChannelReceivers(byte[] channel, boolean isSharded, int count) {}
