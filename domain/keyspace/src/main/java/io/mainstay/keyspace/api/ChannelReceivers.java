package io.mainstay.keyspace.api;

import io.mainstay.common.codec.Encoded;

/// The number of receivers of a channel on the node that submitted a script. It is logged with the
/// script, so that `PUBLISH` returns the same number on every replica.
@Encoded
public record ChannelReceivers(byte[] channel, boolean isSharded, int count) {}
