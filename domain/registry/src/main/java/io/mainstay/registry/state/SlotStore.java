package io.mainstay.registry.state;

import io.mainstay.common.Result;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryConflict;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceSummary;
import io.mainstay.registry.command.MovedItem;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.state.SlotOwnership.Phase;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The services of a [RegistryMachine] by slot: applies the commands of slot moves, and serves the
/// reads of other nodes. A move publishes no changes. Confined to the apply thread.
public final class SlotStore {
    private static final long PAGE_BYTES = 256 << 10;
    private static final Result<Long> SUPERSEDED =
            new Result.Rejected<>(RegistryConflict.STALE, "The slot move has ended.");

    private final ServiceStore store;
    SlotOwnership ownership;
    long appliedOffset;

    SlotStore(ServiceStore store, SlotOwnership initial) {
        this.store = store;
        this.ownership = initial;
    }

    public SlotOwnership ownership() {
        return ownership;
    }

    /// Returns a revision at which a readable slot has its present state.
    public long revisionOf(int slot) {
        return ownership.revisionOf(slot, appliedOffset);
    }

    /// Returns the services in these slots that have instances or settings, sorted.
    public List<ServiceName> namesIn(Set<Integer> slots) {
        return slots.isEmpty()
                ? List.of()
                : Stream.concat(
                                store.services.keySet().stream(),
                                store.settings.byService().keySet().stream())
                        .filter(isIn(slots))
                        .distinct()
                        .sorted()
                        .toList();
    }

    private static Predicate<ServiceName> isIn(Set<Integer> slots) {
        return name -> slots.contains(SlotOwnership.slotOf(name));
    }

    /// Returns an empty view for a service that does not exist.
    public ServiceInstancesView view(ServiceName name) {
        RegisteredService service = store.services.get(name);
        return service == null
                ? ServiceInstancesView.empty(name, revisionOf(SlotOwnership.slotOf(name)))
                : service.view(name);
    }

    public ServiceSummary summary(ServiceName name) {
        RegisteredService service = store.services.get(name);
        return service == null ? ServiceSummary.of(view(name)) : service.summary(name);
    }

    public @Nullable RegisteredInstance find(ServiceName name, String instanceId) {
        RegisteredService service = store.services.get(name);
        return service == null ? null : service.find(instanceId);
    }

    public long heapBytes(ServiceName name) {
        RegisteredService service = store.services.get(name);
        return service == null ? 0 : service.heapBytes();
    }

    public Map<Integer, Long> heapBytesBySlot() {
        Map<Integer, Long> bytes = new TreeMap<>();
        store.services.forEach(
                (name, service) ->
                        bytes.merge(SlotOwnership.slotOf(name), service.heapBytes(), Long::sum));
        return bytes;
    }

    /// Returns the items of the frozen slots from an index on; none at the end, and null if the move has ended.
    public @Nullable List<MovedItem> export(long move, int from) {
        if (!ownership.isAt(move, Phase.EXPORTING)) {
            return null;
        }
        List<MovedItem> items = new ArrayList<>();
        for (ServiceName name : namesIn(ownership.moving())) {
            ServiceInstancesView view = view(name);
            view.instances()
                    .forEach(each -> items.add(new MovedItem.Instance(view.revision(), each)));
            if (!store.settings.of(name).isEmpty()) {
                items.add(new MovedItem.Settings(name, store.settings.of(name)));
            }
        }
        store.retained.rows().stream()
                .filter(row -> isIn(ownership.moving()).test(ServiceName.of(row.key())))
                .forEach(
                        row ->
                                items.add(
                                        new MovedItem.Retained(
                                                row.key(),
                                                row.overrides(),
                                                row.expiresMs(),
                                                row.tombstone())));
        int to = from;
        for (long bytes = 0; to < items.size() && bytes < PAGE_BYTES; to++) {
            bytes += sizeOf(items.get(to));
        }
        return List.copyOf(items.subList(from, to));
    }

    private static long sizeOf(MovedItem item) {
        return switch (item) {
            case MovedItem.Instance moved -> InstanceSize.of(moved.instance(), null);
            case MovedItem.Settings moved -> InstanceSize.ofSettings(moved.name(), moved.entries());
            case MovedItem.Retained moved -> RetainedOverrideTable.Row.of(moved).heapBytes();
        };
    }

    Result<Long> freeze(RegistryCommand.FreezeSlots command) {
        if (supersede(command.move()) && ownership.writable().containsAll(command.slots())) {
            ownership =
                    ownership.entering(
                            command.move(),
                            Phase.EXPORTING,
                            command.slots(),
                            appliedOffset + ownership.revisionBase());
        }
        return ownership.isAt(command.move(), Phase.EXPORTING)
                ? new Result.Applied<>(ownership.movingRevision())
                : SUPERSEDED;
    }

    Result<Long> importItems(RegistryCommand.ImportSlots command) {
        if (supersede(command.move())) {
            store.removeAll(isIn(command.slots()));
            ownership =
                    ownership.entering(
                            command.move(), Phase.IMPORTING, command.slots(), command.revision());
        }
        if (ownership.isAt(command.move(), Phase.IMPORTING)) {
            command.items().forEach(this::put);
            if (command.items().isEmpty()) {
                ownership =
                        ownership.entering(
                                command.move(),
                                Phase.IMPORTED,
                                command.slots(),
                                command.revision());
            }
        } else if (!ownership.isAt(command.move(), Phase.IMPORTED)) {
            return SUPERSEDED;
        }
        return new Result.Applied<>(ownership.movingRevision());
    }

    private void put(MovedItem item) {
        switch (item) {
            case MovedItem.Instance moved -> store.put(moved.instance(), moved.serviceRevision());
            case MovedItem.Settings moved ->
                    store.settings = store.settings.with(moved.name(), moved.entries());
            case MovedItem.Retained moved ->
                    store.retained.put(RetainedOverrideTable.Row.of(moved));
        }
    }

    Result<Long> settle(RegistryCommand.SettleSlots command) {
        if (!supersede(command.move()) && command.move() == ownership.move()) {
            settle(command.move(), command.keepsSlots() && ownership.phase() != Phase.IMPORTING);
        }
        return new Result.Applied<>(appliedOffset);
    }

    /// Returns whether the move is new. An earlier one that is still open here was cancelled, and is undone.
    private boolean supersede(long move) {
        boolean isNew = move > ownership.move();
        if (isNew) {
            settle(move, ownership.phase() == Phase.EXPORTING);
        }
        return isNew;
    }

    private void settle(long move, boolean keepsSlots) {
        if (!keepsSlots && !ownership.moving().isEmpty()) {
            store.removeAll(isIn(ownership.moving()));
        }
        ownership = ownership.settled(move, keepsSlots, appliedOffset);
    }
}
