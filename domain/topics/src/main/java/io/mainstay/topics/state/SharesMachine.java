package io.mainstay.topics.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.ShareProgress;
import io.mainstay.topics.command.ShareCommand;
import io.mainstay.topics.command.ShareCommand.Kind;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/// Stores the progress of share groups in the partitions of one raft group. Replies whether the
/// command was accepted.
public final class SharesMachine extends SmallMachine<ShareCommand, Boolean> {

    private static final int PROGRESS_BYTES = 240;
    private static final int RANGE_BYTES = 44;

    private final TreeMap<ShareGroupPartition, StoredProgress> table = new TreeMap<>();
    private final TreeMap<ShareGroupPartition, Boolean> changed = new TreeMap<>();
    private final Map<ShareGroupPartition, ShareProgress> views = new ConcurrentHashMap<>();
    private final NamespaceBytes heapBytes = new NamespaceBytes();
    private volatile @Nullable LongConsumer listener;

    @Encoded
    record StoredProgress(int leaderEpoch, ShareProgress progress) {}

    private static final FieldCodec<StoredProgress> PROGRESS_CODEC =
            FieldCodec.of(StoredProgress.class);

    public SharesMachine() {
        super(MachineId.SHARES, ShareCommand.CODEC);
    }

    /// Sets the callback that receives the id of each partition whose progress changed, on the
    /// apply thread. Set it before the raft group starts, or on that thread.
    public void listener(LongConsumer callback) {
        listener = callback;
    }

    /// Returns the progress as of the last published command; `null` if the group does not consume
    /// that partition. Any thread.
    public @Nullable ShareProgress progress(ShareGroupPartition key) {
        return views.get(key);
    }

    /// Returns all progress as of the last published command. Any thread.
    public Map<ShareGroupPartition, ShareProgress> all() {
        return Map.copyOf(views);
    }

    /// Returns the estimated heap. Any thread.
    public NamespaceBytes heapBytes() {
        return heapBytes;
    }

    private static long sizeOf(ShareGroupPartition key, @Nullable ShareProgress progress) {
        return progress == null
                ? 0
                : PROGRESS_BYTES
                        + HeapSize.of(key.group())
                        + (long) RANGE_BYTES * progress.ranges().size();
    }

    @Override
    public Applied<Boolean> apply(long offset, long timeMs, ShareCommand command) {
        StoredProgress before = table.get(command.key());
        ShareProgress proposed = command.progress();
        boolean accepted =
                switch (command.kind()) {
                    // A repeated epoch is a retry: it is accepted but changes nothing.
                    case INITIALIZE ->
                            before == null || proposed.epoch() >= before.progress.epoch();
                    case UPDATE ->
                            before != null
                                    && proposed.epoch() == before.progress.epoch()
                                    && command.leaderEpoch() >= before.leaderEpoch;
                    case DELETE -> true;
                };
        boolean isRetry =
                command.kind() == Kind.INITIALIZE
                        && before != null
                        && proposed.epoch() == before.progress.epoch();
        if (accepted && !isRetry) {
            if (command.kind() == Kind.DELETE) {
                table.remove(command.key());
            } else {
                table.put(command.key(), new StoredProgress(command.leaderEpoch(), proposed));
            }
            changed.put(command.key(), true);
        }
        return Applied.of(accepted);
    }

    @Override
    public void publish(long appliedOffset) {
        for (ShareGroupPartition key : changed.keySet()) {
            StoredProgress stored = table.get(key);
            heapBytes.add(
                    QualifiedName.namespaceOf(key.group()),
                    sizeOf(key, stored == null ? null : stored.progress)
                            - sizeOf(key, views.get(key)));
            if (stored == null) {
                views.remove(key);
            } else {
                views.put(key, stored.progress);
            }
        }
        LongConsumer callback = listener;
        if (callback != null) {
            changed.keySet().forEach(key -> callback.accept(key.partition()));
        }
        changed.clear();
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        out.number(table.size());
        table.forEach(
                (key, stored) -> {
                    ShareGroupPartition.CODEC.write(out, key);
                    PROGRESS_CODEC.write(out, stored);
                });
    }

    @Override
    protected void read(FieldReader in) {
        table.keySet().forEach(key -> changed.put(key, true));
        table.clear();
        for (long left = in.number(); left > 0; left--) {
            ShareGroupPartition key = ShareGroupPartition.CODEC.read(in);
            table.put(key, PROGRESS_CODEC.read(in));
            changed.put(key, true);
        }
    }
}
