package io.mainstay.topics.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;
import io.mainstay.topics.api.QuotaEntity;
import io.mainstay.topics.api.QuotaKind;
import io.mainstay.topics.api.QuotaSet;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.api.QuotaStore.Change;
import io.mainstay.topics.command.QuotaCommand;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Stores the client quotas in `meta`. A reply is empty on success, otherwise an error message.
public final class QuotasMachine extends SmallMachine<QuotaCommand, String> {

    private static final int ENTITY_BYTES = 220;

    private volatile QuotaSet view = QuotaSet.NONE;
    private volatile long heapBytes;

    /// The view to publish next. Each command replaces it instead of modifying it.
    private QuotaSet next = view;

    public QuotasMachine() {
        super(MachineId.QUOTAS, QuotaCommand.CODEC);
    }

    /// Returns the quotas as of the last published command. Any thread.
    public QuotaSet view() {
        return view;
    }

    /// Returns the estimated heap. Any thread.
    public long heapBytes() {
        return heapBytes;
    }

    public static long sizeOf(QuotaEntity entity) {
        return ENTITY_BYTES
                + HeapSize.of(Objects.toString(entity.user(), ""))
                + HeapSize.of(Objects.toString(entity.client(), ""));
    }

    @Override
    public Applied<String> apply(long offset, long timeMs, QuotaCommand command) {
        TreeMap<QuotaEntity, Map<QuotaKind, Double>> changed = new TreeMap<>(next.all());
        command.changes().forEach(change -> change(changed, change));
        if (changed.size() > QuotaStore.MAX_ENTITIES) {
            return Applied.of(
                    "Too many users and client ids with quotas (limit: %d)"
                            .formatted(QuotaStore.MAX_ENTITIES));
        }
        next = new QuotaSet(changed);
        return Applied.of("");
    }

    private static void change(Map<QuotaEntity, Map<QuotaKind, Double>> quotas, Change update) {
        Map<QuotaKind, Double> rates = new EnumMap<>(QuotaKind.class);
        rates.putAll(quotas.getOrDefault(update.entity(), Map.of()));
        Double value = update.value();
        if (value == null) {
            rates.remove(update.kind());
        } else {
            rates.put(update.kind(), value);
        }
        if (rates.isEmpty()) {
            quotas.remove(update.entity());
        } else {
            quotas.put(update.entity(), rates);
        }
    }

    @Override
    public void publish(long appliedOffset) {
        if (view != next) {
            view = next;
            heapBytes = next.all().keySet().stream().mapToLong(QuotasMachine::sizeOf).sum();
        }
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        List<Change> all = new ArrayList<>();
        next.all()
                .forEach(
                        (entity, rates) ->
                                rates.forEach(
                                        (kind, value) -> all.add(new Change(entity, kind, value))));
        QuotaCommand.CODEC.write(out, new QuotaCommand(all));
    }

    @Override
    protected void read(FieldReader in) {
        TreeMap<QuotaEntity, Map<QuotaKind, Double>> restored = new TreeMap<>();
        QuotaCommand.CODEC.read(in).changes().forEach(change -> change(restored, change));
        next = new QuotaSet(restored);
    }
}
