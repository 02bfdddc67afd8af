package io.mainstay.topics.coordinator;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.Tag;

/// The result of deleting a consumer group, as it is sent to other nodes.
@Encoded
sealed interface GroupDeletionReply {
    @Tag(0)
    record Deleted() implements GroupDeletionReply {}

    @Tag(1)
    record NotFound() implements GroupDeletionReply {}

    @Tag(2)
    record HasMembers(String message) implements GroupDeletionReply {}

    @Tag(3)
    record Unknown(String message) implements GroupDeletionReply {}

    static GroupDeletionReply of(Result<Result.Empty> result) {
        if (result.isApplied()) {
            return new Deleted();
        }
        if (result.isRejectedAs(Result.Kind.NOT_FOUND)) {
            return new NotFound();
        }
        return result.isRejectedAs(Result.Kind.CONFLICT)
                ? new HasMembers(result.message())
                : new Unknown(result.message());
    }

    default Result<Result.Empty> toResult(String group) {
        return switch (this) {
            case Deleted _ -> Result.DONE;
            case NotFound _ -> LocalConsumerGroupAdmin.notFound(group);
            case HasMembers(String message) -> new Result.Rejected<>(Result.Kind.CONFLICT, message);
            case Unknown(String message) -> new Result.Unknown<>(message);
        };
    }
}
