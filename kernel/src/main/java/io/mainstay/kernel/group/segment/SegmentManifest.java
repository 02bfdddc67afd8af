package io.mainstay.kernel.group.segment;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The sealed segments of one replica. Immutable.
///
/// ```
/// "MSM1" (4) | sealedEnd (8) | segments | CRC32C (4)
/// segment: number (8) | storage class (8) | start (8) | end (8) | count (4) | bytes (4)
/// ```
/// Big-endian. The file holds this twice, because no segment can be used without it.
/// If any segment is linked, the magic is "MSM2", and each segment ends with its journal segment (8).
public final class SegmentManifest {
    static final SegmentManifest EMPTY = new SegmentManifest(0, List.of());

    private static final int MAGIC = 0x4d534d31;
    private static final int MAGIC_WITH_LINKS = 0x4d534d32;
    private static final int FIXED_BYTES = 16;
    private static final int SEGMENT_BYTES = 40;

    private final long sealedEnd;
    private final List<SealedSegment> segments;
    private final long bytes;
    private final long copiedBytes;

    /// The highest end among the segments up to each index, which bounds a search.
    private final long[] maxEnds;

    public SegmentManifest(long sealedEnd, List<SealedSegment> unsorted) {
        this.sealedEnd = sealedEnd;
        this.segments =
                unsorted.stream().sorted(Comparator.comparingLong(SealedSegment::start)).toList();
        this.bytes = segments.stream().mapToLong(SealedSegment::bytes).sum();
        this.copiedBytes =
                segments.stream()
                        .filter(each -> !each.isLinked())
                        .mapToLong(SealedSegment::bytes)
                        .sum();
        this.maxEnds = new long[segments.size()];
        long maxEnd = 0;
        for (int i = 0; i < maxEnds.length; i++) {
            maxEnd = Math.max(maxEnd, segments.get(i).end());
            maxEnds[i] = maxEnd;
        }
    }

    /// Every live payload that starts below this address is in a segment.
    public long sealedEnd() {
        return sealedEnd;
    }

    /// Returns the segments by start address. Their ranges may overlap.
    public List<SealedSegment> segments() {
        return segments;
    }

    public long bytes() {
        return bytes;
    }

    /// Returns the size of the segments that are not linked.
    public long copiedBytes() {
        return copiedBytes;
    }

    /// Returns the segments whose range includes the address.
    public List<SealedSegment> covering(long address) {
        int low = 0;
        int high = segments.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (segments.get(middle).start() <= address) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        List<SealedSegment> found = new ArrayList<>(2);
        for (int i = low - 1; i >= 0 && maxEnds[i] > address; i--) {
            if (segments.get(i).end() > address) {
                found.add(segments.get(i));
            }
        }
        return found;
    }

    public boolean contains(SealedSegment segment) {
        return covering(segment.start()).contains(segment);
    }

    public ByteBuffer encode() {
        boolean hasLinks = segments.stream().anyMatch(SealedSegment::isLinked);
        int segmentBytes = SEGMENT_BYTES + (hasLinks ? Long.BYTES : 0);
        ByteBuffer out = ByteBuffer.allocate(2 * (FIXED_BYTES + segments.size() * segmentBytes));
        out.putInt(hasLinks ? MAGIC_WITH_LINKS : MAGIC).putLong(sealedEnd);
        for (SealedSegment each : segments) {
            out.putLong(each.number()).putLong(each.storageClass());
            out.putLong(each.start()).putLong(each.end());
            out.putInt(each.count()).putInt(Math.toIntExact(each.bytes()));
            if (hasLinks) {
                out.putLong(each.journalSegment());
            }
        }
        out.putInt(SegmentIndex.checksum(out.slice(0, out.position())));
        return out.put(out.slice(0, out.position())).flip();
    }

    /// Returns null if both halves of the file are corrupt.
    public static @Nullable SegmentManifest decode(ByteBuffer file) {
        int half = file.remaining() / 2;
        SegmentManifest first = decodeHalf(file.slice(file.position(), half));
        return first != null ? first : decodeHalf(file.slice(file.position() + half, half));
    }

    private static @Nullable SegmentManifest decodeHalf(ByteBuffer in) {
        int checksumAt = in.limit() - Integer.BYTES;
        int magic = in.limit() < FIXED_BYTES ? 0 : in.getInt();
        if ((magic != MAGIC && magic != MAGIC_WITH_LINKS)
                || in.getInt(checksumAt) != SegmentIndex.checksum(in.slice(0, checksumAt))) {
            return null;
        }
        long sealedEnd = in.getLong();
        List<SealedSegment> segments = new ArrayList<>();
        while (in.position() < checksumAt) {
            segments.add(
                    new SealedSegment(
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            in.getInt(),
                            in.getInt(),
                            magic == MAGIC_WITH_LINKS ? in.getLong() : SealedSegment.COPIED));
        }
        return new SegmentManifest(sealedEnd, segments);
    }
}
