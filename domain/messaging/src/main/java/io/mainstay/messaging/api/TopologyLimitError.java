package io.mainstay.messaging.api;

import io.mainstay.common.Result;

/// A limit at which the client's node rejects a [TopologyChange]. Never stored or sent to a peer.
///
/// AMQP 0-9-1 and the HTTP APIs report it as [MessagingError#PRECONDITION_FAILED], as RabbitMQ
/// does with its queue limits. The other protocols have a code for limits.
public enum TopologyLimitError implements Result.Reason {
    STORE_FULL;

    @Override
    public Result.Kind kind() {
        return MessagingError.PRECONDITION_FAILED.kind();
    }

    @Override
    public String code() {
        return MessagingError.PRECONDITION_FAILED.code();
    }
}
