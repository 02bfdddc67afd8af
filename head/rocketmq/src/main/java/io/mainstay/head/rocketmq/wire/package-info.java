/// Encodes and decodes the remoting protocol: frames in [RemotingCodec], and messages in [MessageCodec].
///
/// A decoder rejects malformed input with a `BrokerException`.
@NullMarked
package io.mainstay.head.rocketmq.wire;

import org.jspecify.annotations.NullMarked;
