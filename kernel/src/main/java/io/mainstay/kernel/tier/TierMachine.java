package io.mainstay.kernel.tier;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// The replicated catalog of a raft group's objects. A reply says whether the command took effect.
///
/// ```
/// Reserve → reserved ─ Add → uploaded ─ Evict → evicted
///              │ Reserve        │ Retire           │ Retire
///              └────────────────┴→ garbage ←───────┘         ─ Forget → gone
/// ```
/// A key is in the log before its object is written, so no crash leaves an unknown object. Garbage
/// never becomes a segment again, so even a deposed leader may delete it.
public final class TierMachine extends SmallMachine<TierCommand, Boolean> {

    private static final OwnerSegments NO_SEGMENTS = new OwnerSegments();

    /// The group's other state machines by number, whose payloads this one tracks.
    private final SortedMap<Integer, TieredMachine> sources = new TreeMap<>();

    /// Replaced as a whole by a restore, because reader threads use it.
    private volatile Map<OwnerId, OwnerSegments> owners = new ConcurrentSkipListMap<>();

    /// The time at which each key became garbage, oldest first.
    private final Map<String, Long> garbage = new LinkedHashMap<>();

    private String reserved = "";

    public TierMachine() {
        super(MachineId.TIERS, TierCommand.CODEC);
    }

    SortedMap<Integer, TieredMachine> sources() {
        return sources;
    }

    /// Any thread.
    Map<OwnerId, OwnerSegments> owners() {
        return owners;
    }

    /// Any thread.
    OwnerSegments segmentsOf(OwnerId owner) {
        return owners.getOrDefault(owner, NO_SEGMENTS);
    }

    Map<String, Long> garbage() {
        return garbage;
    }

    String reserved() {
        return reserved;
    }

    @Override
    public Applied<Boolean> apply(long offset, long timeMs, TierCommand command) {
        switch (command) {
            case TierCommand.Reserve(String key) -> {
                if (!reserved.isEmpty()) {
                    garbage.put(reserved, timeMs);
                }
                reserved = key;
            }
            case TierCommand.Add(OwnerId owner, RemoteSegment segment) -> {
                return Applied.of(add(owner, segment, timeMs));
            }
            case TierCommand.Evict(OwnerId owner, long end) -> segmentsOf(owner).evict(end);
            case TierCommand.Retire(OwnerId owner, long end) -> {
                OwnerSegments segments = segmentsOf(owner);
                segments.retire(end).forEach(segment -> garbage.put(segment.key(), timeMs));
                if (segments.all().isEmpty()) {
                    owners.remove(owner);
                }
            }
            case TierCommand.Forget(List<String> keys) -> keys.forEach(garbage::remove);
        }
        return Applied.of(true);
    }

    private boolean add(OwnerId owner, RemoteSegment segment, long timeMs) {
        if (reserved.isEmpty()
                || !reserved.equals(segment.key())
                || !segmentsOf(owner).accepts(segment)) {
            return false;
        }
        reserved = "";
        RemoteSegment replaced =
                owners.computeIfAbsent(owner, _ -> new OwnerSegments()).put(segment);
        if (replaced != null) {
            garbage.put(replaced.key(), timeMs);
        }
        return true;
    }

    @Override
    public void publish(long appliedOffset) {}

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        out.text(reserved).number(owners.size());
        owners.forEach(
                (owner, segments) -> {
                    OwnerId.CODEC.write(out, owner);
                    out.number(segments.all().size());
                    for (RemoteSegment segment : segments.all()) {
                        RemoteSegment.CODEC.write(out, segment);
                        endOfItem.run();
                    }
                    out.number(segments.localFrom());
                });
        out.number(garbage.size());
        garbage.forEach(
                (key, sinceMs) -> {
                    out.text(key).number(sinceMs);
                    endOfItem.run();
                });
    }

    @Override
    protected void read(FieldReader in) {
        reserved = in.text();
        Map<OwnerId, OwnerSegments> restored = new ConcurrentSkipListMap<>();
        for (int left = in.count(4); left > 0; left--) {
            OwnerSegments segments = new OwnerSegments();
            restored.put(OwnerId.CODEC.read(in), segments);
            for (int more = in.count(7); more > 0; more--) {
                segments.put(RemoteSegment.CODEC.read(in));
            }
            segments.evict(in.number());
        }
        owners = restored;
        garbage.clear();
        for (int left = in.count(2); left > 0; left--) {
            garbage.put(in.text(), in.number());
        }
    }
}
