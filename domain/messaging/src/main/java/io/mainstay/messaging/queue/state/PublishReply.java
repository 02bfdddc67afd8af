package io.mainstay.messaging.queue.state;

import io.mainstay.common.NumberedEnum;

/// The result of a publish command.
public enum PublishReply implements NumberedEnum {
    /// All target queues that exist have the message.
    STORED(0),
    /// At least one queue was full and rejected the message. The others have it.
    REJECTED(1),
    /// Parts of the transaction are missing. None of it was applied, or will be.
    INCOMPLETE(2),
    /// An earlier entry of the same sender was not applied. None of this entry was applied either,
    /// or will be.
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
