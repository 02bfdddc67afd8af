package io.mainstay.topics.api;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Kind;

/// The reasons for rejecting a [TopicChange].
public enum TopicError implements Result.Reason {
    EXISTS(Kind.CONFLICT),
    NOT_FOUND(Kind.NOT_FOUND),
    BAD_NAME(Kind.INVALID),
    BAD_PARTITIONS(Kind.INVALID),
    BAD_SETTING(Kind.INVALID),
    BAD_REPLICATION_FACTOR(Kind.INVALID),
    BAD_ASSIGNMENT(Kind.INVALID),
    UNAVAILABLE(Kind.UNAVAILABLE),
    /// The namespace has reached its quota of topics or partitions.
    QUOTA_EXCEEDED(Kind.CONFLICT);

    private final Kind kind;

    TopicError(Kind kind) {
        this.kind = kind;
    }

    /// Narrows the reason of a rejected change. Every other reason is one of the raft group.
    public static TopicError of(Result.Reason reason) {
        return reason instanceof TopicError error ? error : UNAVAILABLE;
    }

    @Override
    public Kind kind() {
        return kind;
    }

    @Override
    public String code() {
        return name();
    }
}
