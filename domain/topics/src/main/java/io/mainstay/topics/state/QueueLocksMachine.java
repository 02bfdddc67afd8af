package io.mainstay.topics.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;
import io.mainstay.topics.command.QueueLockCommand;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Stores the queue locks on the partitions of one raft group. The reply lists the partitions that
/// were granted. Leases expire by the earliest clock of the cluster, so skew does not shorten them.
///
/// An unlock may be applied after a newer lock of the same client, if its node was paused or its
/// proposal delayed. It therefore shortens only the leases that its own process requested before it.
public final class QueueLocksMachine extends SmallMachine<QueueLockCommand, List<Long>> {
    private static final int MAX_LOCKS = 50_000;
    private static final int LOCK_BYTES = 112;
    private static final long PURGE_INTERVAL_MS = 10_000;

    private record Key(long partition, String group) {}

    /// @param earlierSourcesUntilMs the end of the leases that the client got through other processes
    private record Lease(
            String client, long source, long request, long untilMs, long earlierSourcesUntilMs) {
        long endMs() {
            return Math.max(untilMs, earlierSourcesUntilMs);
        }
    }

    private final TreeMap<Key, Lease> leases =
            new TreeMap<>(Comparator.comparingLong(Key::partition).thenComparing(Key::group));
    private final NamespaceBytes heapBytes = new NamespaceBytes();
    private long purgedMs;

    /// No lease ends after this time. Not replicated.
    private volatile long lastEndMs;

    public QueueLocksMachine() {
        super(MachineId.QUEUE_LOCKS, QueueLockCommand.CODEC);
    }

    /// Returns the estimated heap. Any thread.
    public NamespaceBytes heapBytes() {
        return heapBytes;
    }

    /// Whether there are leases, and all have ended by this time. Any thread.
    public boolean hasOnlyExpiredLeases(long timeMs) {
        return heapBytes.total() > 0 && lastEndMs <= timeMs;
    }

    private void charge(Key key, @Nullable Lease lease, int sign) {
        if (lease != null) {
            heapBytes.add(
                    QualifiedName.namespaceOf(key.group),
                    sign * (LOCK_BYTES + HeapSize.of(key.group) + HeapSize.of(lease.client)));
        }
    }

    private void put(Key key, Lease lease) {
        charge(key, leases.put(key, lease), -1);
        charge(key, lease, 1);
        lastEndMs = Math.max(lastEndMs, lease.endMs());
    }

    private void purge(long timeMs) {
        for (var each = leases.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Key, Lease> entry = each.next();
            if (entry.getValue().endMs() <= timeMs) {
                charge(entry.getKey(), entry.getValue(), -1);
                each.remove();
            }
        }
    }

    @Override
    public Applied<List<Long>> apply(long offset, long timeMs, QueueLockCommand command) {
        if (timeMs - purgedMs >= PURGE_INTERVAL_MS) {
            purgedMs = timeMs;
            purge(command.clock().reachedMs(timeMs));
        }
        List<Long> granted = new ArrayList<>();
        for (long partition : command.partitions()) {
            Key key = new Key(partition, command.group());
            if (command.unlock()) {
                unlock(key, timeMs, command);
            } else if (lock(key, timeMs, command)) {
                granted.add(partition);
            }
        }
        return Applied.of(granted);
    }

    private boolean lock(Key key, long timeMs, QueueLockCommand command) {
        Lease old = current(key, command.clock().reachedMs(timeMs));
        if (old == null ? leases.size() >= MAX_LOCKS : !old.client.equals(command.client())) {
            return false;
        }
        long untilMs = command.clock().endMs(timeMs, command.remainingMs());
        if (old != null && old.source == command.source()) {
            long request = Math.max(old.request, command.request());
            put(
                    key,
                    new Lease(
                            old.client,
                            old.source,
                            request,
                            Math.max(old.untilMs, untilMs),
                            old.earlierSourcesUntilMs));
        } else {
            long earlierMs = old == null ? 0 : old.endMs();
            put(
                    key,
                    new Lease(
                            command.client(),
                            command.source(),
                            command.request(),
                            untilMs,
                            earlierMs));
        }
        return true;
    }

    private void unlock(Key key, long timeMs, QueueLockCommand command) {
        Lease old = current(key, command.clock().reachedMs(timeMs));
        if (old != null
                && old.client.equals(command.client())
                && old.source == command.source()
                && old.request < command.request()) {
            long untilMs =
                    Math.min(old.untilMs, command.clock().endMs(timeMs, command.remainingMs()));
            put(
                    key,
                    new Lease(
                            old.client,
                            old.source,
                            old.request,
                            untilMs,
                            old.earlierSourcesUntilMs));
        }
    }

    private @Nullable Lease current(Key key, long timeMs) {
        Lease lease = leases.get(key);
        return lease == null || lease.endMs() <= timeMs ? null : lease;
    }

    /// Returns the client of each partition that is locked at that time. Apply thread.
    public Map<Long, String> holders(String group, List<Long> partitions, long timeMs) {
        Map<Long, String> holders = new TreeMap<>();
        for (long partition : partitions) {
            if (current(new Key(partition, group), timeMs) instanceof Lease lease) {
                holders.put(partition, lease.client);
            }
        }
        return holders;
    }

    @Override
    public void publish(long appliedOffset) {}

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        out.number(purgedMs).number(leases.size());
        leases.forEach(
                (key, lease) -> {
                    out.number(key.partition).text(key.group).text(lease.client);
                    out.number(lease.source).number(lease.request);
                    out.number(lease.untilMs).number(lease.earlierSourcesUntilMs);
                    endOfItem.run();
                });
    }

    @Override
    protected void read(FieldReader in) {
        leases.clear();
        heapBytes.clear();
        purgedMs = in.number();
        for (int left = in.count(1); left > 0; left--) {
            put(
                    new Key(in.number(), in.text()),
                    new Lease(in.text(), in.number(), in.number(), in.number(), in.number()));
        }
    }
}
