package io.mainstay.log.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.log.api.ShareGroupPartition;
import io.mainstay.log.api.ShareProgress;
import io.mainstay.log.api.ShareProgress.DeliveryState;
import io.mainstay.log.api.ShareProgress.Range;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Changes how far a share group is with a partition. In bytes: kind, group, partition, term, then the progress: epoch, start, and of each range first and last offset, fate,
/// and deliveries.
///
/// @param leaderEpoch term of the leader that writes; a lower one than the last is refused
/// @param progress of a [Kind#DELETE] of no meaning
public record ShareCommand(Kind kind, ShareGroupPartition key, int leaderEpoch, ShareProgress progress) {

    /// Since which it is read.
    public static final int LEVEL = FormatLevel.CLUSTERS;

    private static final int FIELDS = 4;

    public enum Kind implements NumberedEnum {
        /// The group reads the partition from now on, or reads it elsewhere, if the epoch is new.
        INITIALIZE(0),
        /// What its members have done, if the epoch is still the same.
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

    /// Also for snapshots.
    public static void write(
            ShareGroupPartition key, int leaderEpoch, ShareProgress progress, FieldWriter out) {
        out.text(key.group()).number(key.partition()).number(leaderEpoch);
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

    /// Of a snapshot.
    public static ShareCommand read(Kind kind, FieldReader in) {
        ShareGroupPartition key = new ShareGroupPartition(in.text(), in.number());
        int leaderEpoch = (int) in.number();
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
        return new ShareCommand(
                kind, key, leaderEpoch, new ShareProgress(epoch, start, List.copyOf(ranges)));
    }
}
