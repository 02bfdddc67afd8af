package io.mainstay.topics.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.ShareProgress;
import io.mainstay.topics.api.ShareProgress.DeliveryState;
import io.mainstay.topics.api.ShareProgress.Range;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Changes a share group's progress in a partition. Encoded as kind, group, partition and term,
/// then the progress: epoch, start offset, and for each range its first and last offset, state and
/// delivery count.
///
/// @param leaderEpoch the term of the proposing leader; a term below the stored one is rejected
/// @param progress ignored for [Kind#DELETE]
public record ShareCommand(
        Kind kind, ShareGroupPartition key, int leaderEpoch, ShareProgress progress) {

    /// The format level that introduced this command.
    public static final int LEVEL = FormatLevel.CLUSTERS;

    private static final int FIELDS = 4;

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

    public ByteBuffer encode() {
        FieldWriter out = new FieldWriter(128);
        out.number(kind.number());
        write(key, leaderEpoch, progress, out);
        return out.finish();
    }

    /// Also used for snapshots.
    public static void write(
            ShareGroupPartition key, int leaderEpoch, ShareProgress progress, FieldWriter out) {
        out.text(key.group()).number(key.partition()).number(leaderEpoch);
        writeProgress(out, progress);
    }

    public static void writeProgress(FieldWriter out, ShareProgress progress) {
        out.number(progress.epoch()).number(progress.start()).number(progress.ranges().size());
        for (Range range : progress.ranges()) {
            out.number(range.first()).number(range.last());
            out.number(range.state().number()).number(range.deliveryCount());
        }
    }

    public static ShareCommand decode(int version, ByteBuffer bytes) {
        FormatLevel.requireSupported(version);
        FieldReader in = new FieldReader(bytes);
        return read(NumberedEnum.of(Kind.class, in.number()), in);
    }

    /// Reads the fields after the kind. Also used for snapshots.
    public static ShareCommand read(Kind kind, FieldReader in) {
        ShareGroupPartition key = new ShareGroupPartition(in.text(), in.number());
        return new ShareCommand(kind, key, (int) in.number(), readProgress(in));
    }

    public static ShareProgress readProgress(FieldReader in) {
        int epoch = (int) in.number();
        long start = in.number();
        List<Range> ranges = new ArrayList<>();
        for (int left = in.count(FIELDS); left > 0; left--) {
            ranges.add(
                    new Range(
                            in.number(),
                            in.number(),
                            NumberedEnum.of(DeliveryState.class, in.number()),
                            (int) in.number()));
        }
        return new ShareProgress(epoch, start, List.copyOf(ranges));
    }
}
