package io.mainstay.topics.share;

import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.ShareGroupDelivery.AckBatch;
import io.mainstay.topics.api.ShareGroupDelivery.AckType;
import io.mainstay.topics.api.ShareGroupDelivery.AcquiredRange;
import io.mainstay.topics.api.ShareProgress;
import io.mainstay.topics.api.ShareProgress.DeliveryState;
import io.mainstay.topics.api.ShareProgress.Range;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Tracks which member of a share group has acquired which records of one partition.
///
/// ```
///          start                              next
/// settled │ available, acquired or settled │ never delivered
/// ```
/// A record that will not be delivered again is settled. If the group has a dead letter topic, a
/// rejected or exhausted record is first *dead*, and is settled once it is written there.
///
/// Times are monotonic, in milliseconds. Not thread-safe.
public final class SharePartitionState {

    /// The maximum number of records between `start` and `next`; Kafka's default.
    private static final int MAX_IN_FLIGHT = 2_000;

    private final int epoch;
    private final TreeMap<Long, InFlightRecord> inFlight = new TreeMap<>();
    private long start;
    private long next;
    private int lockMs;
    private int deliveryLimit;
    private boolean hasDeadLetterTopic;

    private final class InFlightRecord {
        private int deliveryCount;
        private DeliveryState state = DeliveryState.AVAILABLE;
        private @Nullable String member;
        private long lockExpiryMs;

        boolean isAvailable() {
            return state == DeliveryState.AVAILABLE && member == null;
        }

        boolean isDead() {
            return state == DeliveryState.REJECTED || state == DeliveryState.EXHAUSTED;
        }

        void release() {
            member = null;
            if (deliveryCount >= deliveryLimit) {
                archive(DeliveryState.EXHAUSTED);
            }
        }

        void archive(DeliveryState cause) {
            member = null;
            state = hasDeadLetterTopic ? cause : DeliveryState.SETTLED;
        }
    }

    /// @param progress must have a known start offset
    public SharePartitionState(ShareProgress progress) {
        configure(
                Integer.parseInt(GroupSetting.SHARE_LOCK_MS.defaultValue()),
                Integer.parseInt(GroupSetting.SHARE_DELIVERY_LIMIT.defaultValue()),
                false);
        this.epoch = progress.epoch();
        this.start = progress.start();
        this.next = start;
        for (Range range : progress.ranges()) {
            for (long offset = range.first(); offset <= range.last(); offset++) {
                InFlightRecord inFlightRecord = new InFlightRecord();
                inFlightRecord.deliveryCount = range.deliveryCount();
                inFlightRecord.state = range.state();
                inFlight.put(offset, inFlightRecord);
            }
            next = Math.max(next, range.last() + 1);
        }
    }

    /// Sets the limits for records that are acquired or released from now on.
    ///
    /// @param lockDurationMs how long a member holds an acquired record
    /// @param max the maximum number of deliveries per record
    /// @param dead whether the group has a dead letter topic
    public SharePartitionState configure(int lockDurationMs, int max, boolean dead) {
        lockMs = lockDurationMs;
        deliveryLimit = max;
        hasDeadLetterTopic = dead;
        return this;
    }

    /// Returns the offset to read from; -1 if too many records are in flight.
    ///
    /// @param logStartOffset the partition's oldest offset; the state of older records is dropped
    public long nextFetchOffset(long logStartOffset) {
        if (logStartOffset > start) {
            inFlight.headMap(logStartOffset).clear();
            start = logStartOffset;
            next = Math.max(next, logStartOffset);
            advanceStart();
        }
        for (Map.Entry<Long, InFlightRecord> inFlightRecord : inFlight.entrySet()) {
            if (inFlightRecord.getValue().isAvailable()) {
                return inFlightRecord.getKey();
            }
        }
        return inFlight.size() < MAX_IN_FLIGHT ? next : -1;
    }

    /// Acquires for a member the available records from `from` (inclusive) to `to` (exclusive).
    ///
    /// @param aborted the ranges in between that must not be delivered, in offset order
    public List<AcquiredRange> acquire(
            String member, long from, long to, List<AbortedRange> aborted, int max, long nowMs) {
        List<AcquiredRange> acquired = new ArrayList<>();
        int left = max;
        int at = 0;
        for (long offset = Math.max(from, start); offset < to && left > 0; offset++) {
            while (at < aborted.size() && aborted.get(at).last() < offset) {
                at++;
            }
            boolean isVisible = at == aborted.size() || offset < aborted.get(at).first();
            if (!isVisible && inFlight.isEmpty() && offset == next) {
                next = offset + 1;
                start = next;
                continue;
            }
            InFlightRecord inFlightRecord = inFlight.get(offset);
            if (inFlightRecord == null) {
                if (offset < next) {
                    continue;
                }
                if (inFlight.size() >= MAX_IN_FLIGHT) {
                    break;
                }
                inFlightRecord = new InFlightRecord();
                inFlight.put(offset, inFlightRecord);
                next = offset + 1;
            }
            if (!isVisible && inFlightRecord.isAvailable()) {
                inFlightRecord.state = DeliveryState.SETTLED;
            } else if (inFlightRecord.isAvailable()) {
                inFlightRecord.member = member;
                inFlightRecord.lockExpiryMs = nowMs + lockMs;
                inFlightRecord.deliveryCount++;
                left--;
                addToRanges(acquired, offset, inFlightRecord.deliveryCount);
            }
        }
        advanceStart();
        return acquired;
    }

    private static void addToRanges(List<AcquiredRange> acquired, long offset, int deliveryCount) {
        AcquiredRange last = acquired.isEmpty() ? null : acquired.getLast();
        if (last != null && last.last() == offset - 1 && last.deliveryCount() == deliveryCount) {
            acquired.set(
                    acquired.size() - 1, new AcquiredRange(last.first(), offset, deliveryCount));
        } else {
            acquired.add(new AcquiredRange(offset, offset, deliveryCount));
        }
    }

    /// @return false if the member does not hold all of the records; nothing changes then
    public boolean acknowledge(String member, List<AckBatch> acks, long nowMs) {
        for (AckBatch range : acks) {
            long count = range.last() - range.first() + 1;
            int typeCount = range.types().size();
            if (count < 1 || count > MAX_IN_FLIGHT || (typeCount != 1 && typeCount != count)) {
                return false;
            }
            for (long offset = range.first(); offset <= range.last(); offset++) {
                InFlightRecord inFlightRecord = inFlight.get(offset);
                if (offset >= start
                        && (inFlightRecord == null || !member.equals(inFlightRecord.member))) {
                    return false;
                }
            }
        }
        for (AckBatch range : acks) {
            for (long offset = range.first(); offset <= range.last(); offset++) {
                InFlightRecord inFlightRecord = inFlight.get(offset);
                int at = range.types().size() == 1 ? 0 : (int) (offset - range.first());
                if (inFlightRecord != null) {
                    acknowledge(inFlightRecord, range.types().get(at), nowMs);
                }
            }
        }
        advanceStart();
        return true;
    }

    private void acknowledge(InFlightRecord inFlightRecord, AckType type, long nowMs) {
        switch (type) {
            case GAP, ACCEPT -> {
                inFlightRecord.state = DeliveryState.SETTLED;
                inFlightRecord.member = null;
            }
            case REJECT -> inFlightRecord.archive(DeliveryState.REJECTED);
            case RELEASE -> inFlightRecord.release();
            case RENEW -> inFlightRecord.lockExpiryMs = nowMs + lockMs;
        }
    }

    private void advanceStart() {
        while (!inFlight.isEmpty()
                && inFlight.firstEntry().getValue().state == DeliveryState.SETTLED) {
            start = inFlight.pollFirstEntry().getKey() + 1;
        }
    }

    /// @return whether the member held any records
    public boolean release(String member) {
        return releaseIf(inFlightRecord -> member.equals(inFlightRecord.member));
    }

    /// Releases the records whose acquisition lock has expired.
    ///
    /// @return whether there were any
    public boolean expire(long nowMs) {
        return releaseIf(
                inFlightRecord ->
                        inFlightRecord.member != null && inFlightRecord.lockExpiryMs - nowMs <= 0);
    }

    private boolean releaseIf(java.util.function.Predicate<InFlightRecord> filter) {
        boolean any = false;
        for (InFlightRecord inFlightRecord : inFlight.values()) {
            if (filter.test(inFlightRecord)) {
                inFlightRecord.release();
                any = true;
            }
        }
        advanceStart();
        return any;
    }

    /// Returns the records that are waiting to be dead-lettered, oldest first.
    public List<DeadRecord> deadRecords(int max) {
        List<DeadRecord> dead = new ArrayList<>();
        for (Map.Entry<Long, InFlightRecord> entry : inFlight.entrySet()) {
            InFlightRecord inFlightRecord = entry.getValue();
            if (dead.size() == max) {
                break;
            }
            if (inFlightRecord.isDead()) {
                dead.add(
                        new DeadRecord(
                                entry.getKey(),
                                inFlightRecord.deliveryCount,
                                inFlightRecord.state == DeliveryState.REJECTED));
            }
        }
        return dead;
    }

    /// Settles records that were written to the dead letter topic.
    public void onDeadLettered(List<DeadRecord> dead) {
        for (DeadRecord each : dead) {
            InFlightRecord inFlightRecord = inFlight.get(each.offset());
            if (inFlightRecord != null && inFlightRecord.isDead()) {
                inFlightRecord.state = DeliveryState.SETTLED;
            }
        }
        advanceStart();
    }

    /// Returns the state to replicate. Acquired records appear in it as available.
    public ShareProgress progress() {
        List<Range> ranges = new ArrayList<>();
        inFlight.forEach(
                (offset, inFlightRecord) -> {
                    Range last = ranges.isEmpty() ? null : ranges.getLast();
                    if (last != null
                            && last.last() == offset - 1
                            && last.state() == inFlightRecord.state
                            && last.deliveryCount() == inFlightRecord.deliveryCount) {
                        ranges.set(
                                ranges.size() - 1,
                                new Range(
                                        last.first(),
                                        offset,
                                        inFlightRecord.state,
                                        inFlightRecord.deliveryCount));
                    } else {
                        ranges.add(
                                new Range(
                                        offset,
                                        offset,
                                        inFlightRecord.state,
                                        inFlightRecord.deliveryCount));
                    }
                });
        return new ShareProgress(epoch, start, ranges);
    }
}
