package io.mainstay.topics.command;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.ShareProgress;

/// Changes a share group's progress in a partition.
///
/// @param leaderEpoch the term of the proposing leader; a term below the stored one is rejected
/// @param progress ignored for [Kind#DELETE]
@Encoded
@Since(ShareCommand.LEVEL)
public record ShareCommand(
        Kind kind, ShareGroupPartition key, int leaderEpoch, ShareProgress progress) {

    /// The format level that introduced this command.
    public static final int LEVEL = FormatLevel.CLUSTERS;

    public static final FieldCodec<ShareCommand> CODEC = FieldCodec.of(ShareCommand.class);

    public enum Kind implements NumberedEnum {
        /// Sets the group's start offset in the partition, or resets it if the epoch is new.
        INITIALIZE(0),
        /// Stores the members' progress, provided that the epoch is unchanged.
        UPDATE(1),
        DELETE(2);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }
}
