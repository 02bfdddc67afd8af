package io.mainstay.messaging.queue.state;

import io.mainstay.common.NumberedEnum;

/// What became of a publish command.
public enum PublishReply implements NumberedEnum {
    /// In all its queues that exist.
    STORED(0),
    /// At least one queue was full and refused it; the others have it.
    REJECTED(1),
    /// Parts of a transaction are missing: nothing of it has happened, and nothing will.
    INCOMPLETE(2),
    /// Something that its sender sent earlier has not happened: nothing of this has either, and nothing will.
    MISSING(3);

    private final int number;

    PublishReply(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }
}
