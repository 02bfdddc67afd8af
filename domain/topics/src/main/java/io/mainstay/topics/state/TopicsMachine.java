package io.mainstay.topics.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.common.StoredInput;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupConstraints;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.topics.api.ArrivalMark;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicChange.Configure;
import io.mainstay.topics.api.TopicChange.Create;
import io.mainstay.topics.api.TopicChange.Delete;
import io.mainstay.topics.api.TopicChange.Grow;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.command.TopicMetadataCommand;
import io.mainstay.topics.command.TopicMetadataCommand.AssignSerials;
import io.mainstay.topics.command.TopicMetadataCommand.AssignedChange;
import io.mainstay.topics.command.TopicMetadataCommand.Change;
import io.mainstay.topics.command.TopicMetadataCommand.LegacyChange;
import io.mainstay.topics.command.TopicMetadataCommand.MarkArrivals;
import io.mainstay.topics.command.TopicMetadataCommand.PartitionName;
import io.mainstay.topics.command.TopicMetadataCommand.Pin;
import io.mainstay.topics.command.TopicMetadataCommand.Reassign;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// Stores the topic metadata in `meta`: the topics, their settings, and the raft group that hosts
/// each partition.
public final class TopicsMachine implements StateMachine<TopicMetadataCommand, Result<TopicView>> {

    private static final int LEGACY_SNAPSHOT = 1;

    /// Adds the legacy flag, arrival marks and serials to each topic. Since format level 5.
    private static final int SNAPSHOT_VERSION = 2;

    /// The clients of this protocol connect to a partition's leader.
    private static final String LISTENER = "kafka";

    private final Supplier<SlotMap> slots;
    private final Supplier<DataGroups> placement;
    private final TreeMap<String, TopicView> topics = new TreeMap<>();
    private final List<Consumer<TopicsView>> listeners = new CopyOnWriteArrayList<>();
    private final PinTable pins = new PinTable();

    /// Null after a change.
    private @Nullable GroupConstraints constraints;

    private int created;
    private int lastSerial;
    private boolean changed;
    private volatile TopicsView view = TopicsView.NONE;

    /// Both arguments supply state of `meta`, as of the command being applied.
    public TopicsMachine(Supplier<SlotMap> slots, Supplier<DataGroups> placement) {
        this.slots = slots;
        this.placement = placement;
    }

    /// Creates the machine of a cluster that has only the raft groups of its slot map.
    public TopicsMachine(Supplier<SlotMap> slots) {
        this(slots, () -> DataGroups.initial(slots.get().groups()));
    }

    /// Returns the topics as of the last published command. Any thread.
    public TopicsView view() {
        return view;
    }

    /// Returns what the partitions require of their raft groups, as of the command being applied.
    public GroupConstraints constraints() {
        if (constraints == null) {
            Map<Integer, String> listeners = new HashMap<>();
            topics.values()
                    .forEach(
                            topic ->
                                    topic.raftGroups()
                                            .forEach(group -> listeners.put(group, LISTENER)));
            constraints = new GroupConstraints(pins.nodesByGroup(), listeners);
        }
        return constraints;
    }

    /// Returns the outcome that a command would have now, without applying it. Any thread.
    public Result<TopicView> dryRun(TopicMetadataCommand command) {
        TopicsMachine copy = new TopicsMachine(() -> new SlotMap(1));
        TopicsView current = view;
        current.all().forEach(copy::put);
        return copy.apply(0, 0, command).reply();
    }

    /// Notifies `listener` of each new view, on the apply thread, after readers can see it. The
    /// current view is not delivered.
    public void onChange(Consumer<TopicsView> listener) {
        listeners.add(listener);
    }

    @Override
    public MachineId id() {
        return MachineId.TOPICS;
    }

    @Override
    public TopicMetadataCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(TopicMetadataCommand.CODEC, version, command);
    }

    @Override
    public Applied<Result<TopicView>> apply(
            long offset, long timeMs, TopicMetadataCommand command) {
        Result<TopicView> outcome =
                switch (command) {
                    case Change(UUID id, TopicChange change) ->
                            change(id, change, false, List.of());
                    case LegacyChange(UUID id, TopicChange change) ->
                            change(id, change, true, List.of());
                    case AssignedChange assigned -> changeAssigned(assigned);
                    case Reassign reassign -> reassign(reassign);
                    case MarkArrivals marks -> markArrivals(marks);
                    case AssignSerials _ -> assignAllSerials();
                };
        if (!(command instanceof LegacyChange)
                && outcome instanceof Result.Applied(TopicView topic)
                && topics.containsKey(topic.storedName())) {
            outcome = assignSerials(topic);
        }
        changed |= outcome.isApplied();
        if (!(command instanceof MarkArrivals)) {
            constraints = null;
        }
        return Applied.of(outcome);
    }

    private Result<TopicView> assignAllSerials() {
        Result<TopicView> last = new Result.Rejected<>(TopicError.NOT_FOUND, "There are no topics");
        for (TopicView topic : List.copyOf(topics.values())) {
            last = assignSerials(topic);
        }
        return last;
    }

    private Result.Applied<TopicView> assignSerials(TopicView topic) {
        List<Integer> serials = new ArrayList<>(topic.serials());
        while (serials.size() < topic.partitions() && lastSerial < MessageId.MAX_SERIAL) {
            serials.add(++lastSerial);
        }
        return put(topic.withSerials(serials));
    }

    private Result<TopicView> changeAssigned(AssignedChange command) {
        List<Pin> added = command.partitions();
        Map<Integer, Pin> byGroup = new HashMap<>();
        for (Pin pin : added) {
            DataGroup group = placement.get().find(pin.group());
            if (group == null
                    || !group.isActive()
                    || pins.conflicts(pin, List.of())
                    || !byGroup.computeIfAbsent(pin.group(), _ -> pin).equals(pin)) {
                return new Result.Rejected<>(
                        TopicError.UNAVAILABLE,
                        "Raft group %d is no longer free for this replica assignment; retry"
                                .formatted(pin.group()));
            }
        }
        TopicChange change = command.change();
        if (!(change instanceof Create || change instanceof Grow)) {
            return wrongAssignment();
        }
        Result<TopicView> outcome = change(command.id(), change, false, added);
        if (outcome instanceof Result.Applied(TopicView topic)) {
            int index = topic.partitions() - added.size();
            for (Pin pin : added) {
                pins.put(pin, List.of(new PartitionName(topic.storedName(), index++)));
            }
        }
        return outcome;
    }

    private static Result.Rejected<TopicView> wrongAssignment() {
        return new Result.Rejected<>(
                TopicError.BAD_ASSIGNMENT,
                "The replica assignment does not match the topic's partitions");
    }

    private Result<TopicView> reassign(Reassign command) {
        Pin pin = command.pin();
        TopicView topic = null;
        for (PartitionName partition : command.partitions()) {
            topic = topics.get(partition.topic());
            if (topic == null
                    || !topic.hasPartition(partition.index())
                    || topic.raftGroups().get(partition.index()) != pin.group()) {
                return notFound(partition.topic());
            }
        }
        if (topic == null) {
            return wrongAssignment();
        }
        if (pins.conflicts(pin, command.partitions())) {
            return new Result.Rejected<>(
                    TopicError.BAD_ASSIGNMENT,
                    "The partition moves with raft group %d, which has other partitions that are assigned to nodes %s; reassign them all to the same nodes in one request"
                            .formatted(pin.group(), constraints().pinOf(pin.group())));
        }
        pins.put(pin, command.partitions());
        return new Result.Applied<>(topic);
    }

    /// @param assigned the raft groups of the new partitions; empty to choose them
    private Result<TopicView> change(
            UUID id, TopicChange change, boolean legacy, List<Pin> assigned) {
        return switch (change) {
            case Create create -> create(id, create, legacy, assigned);
            case Delete(String name) -> {
                TopicView topic = topics.remove(name);
                pins.release(name);
                yield topic == null ? notFound(name) : new Result.Applied<>(topic);
            }
            case Grow(String name, int partitions) -> grow(name, partitions, legacy, assigned);
            case Configure configure -> configure(configure, legacy);
        };
    }

    private Result<TopicView> markArrivals(MarkArrivals command) {
        TopicView topic = topics.get(command.name());
        if (topic == null || !topic.id().equals(command.id())) {
            return notFound(command.name());
        }
        Map<Integer, ArrivalMark> marks = new TreeMap<>(topic.arrivalMarks());
        marks.putAll(command.marks());
        return put(
                new TopicView(
                        topic.namespace(),
                        topic.name(),
                        topic.id(),
                        topic.number(),
                        topic.raftGroups(),
                        topic.settings(),
                        topic.legacy(),
                        Collections.unmodifiableMap(marks),
                        topic.serials()));
    }

    private static Result.Rejected<TopicView> notFound(String name) {
        return new Result.Rejected<>(
                TopicError.NOT_FOUND, "Unknown topic '" + QualifiedName.nameOf(name) + "'");
    }

    private Result<TopicView> create(UUID id, Create request, boolean legacy, List<Pin> assigned) {
        if (topics.containsKey(request.name())) {
            return new Result.Rejected<>(
                    TopicError.EXISTS,
                    "Topic '" + QualifiedName.nameOf(request.name()) + "' already exists");
        }
        int factor = request.replicationFactor();
        List<Integer> groups =
                assignRaftGroups(request.name(), factor, List.of(), request.partitions(), assigned);
        if (!assigned.isEmpty() && groups.size() != request.partitions()) {
            return wrongAssignment();
        }
        if (groups.size() < request.partitions()) {
            return noGroups(factor);
        }
        return put(
                new TopicView(
                        QualifiedName.namespaceOf(request.name()),
                        QualifiedName.nameOf(request.name()),
                        id,
                        ++created,
                        groups,
                        sorted(request.settings()),
                        legacy,
                        Map.of(),
                        List.of()));
    }

    private List<Integer> assignRaftGroups(
            String topic, int factor, List<Integer> before, int partitions, List<Pin> assigned) {
        if (!assigned.isEmpty()) {
            return Stream.concat(before.stream(), assigned.stream().map(Pin::group)).toList();
        }
        return factor == 0
                ? PartitionPlacer.bySlot(slots.get(), topic, before, partitions)
                : PartitionPlacer.byLoad(
                        placement.get(), topics.values(), factor, topic, before, partitions);
    }

    private static Result.Rejected<TopicView> noGroups(int factor) {
        return new Result.Rejected<>(
                TopicError.UNAVAILABLE,
                "No raft group has replication factor %d now; retry later".formatted(factor));
    }

    private static Map<String, String> sorted(Map<String, String> settings) {
        return Collections.unmodifiableMap(new TreeMap<>(settings));
    }

    private Result<TopicView> grow(
            String name, int partitions, boolean legacy, List<Pin> assigned) {
        TopicView topic = topics.get(name);
        if (topic == null) {
            return notFound(name);
        }
        if (partitions <= topic.partitions()) {
            return new Result.Rejected<>(
                    TopicError.BAD_PARTITIONS,
                    "Topic '%s' already has %d partitions; the new count (%d) must be higher"
                            .formatted(topic.name(), topic.partitions(), partitions));
        }
        DataGroup first =
                topic.partitions() == 0
                        ? null
                        : placement.get().find(topic.raftGroups().getFirst());
        int factor = first == null || (legacy && topic.legacy()) ? 0 : first.factor();
        List<Integer> groups =
                assignRaftGroups(name, factor, topic.raftGroups(), partitions, assigned);
        if (!assigned.isEmpty() && groups.size() != partitions) {
            return wrongAssignment();
        }
        if (groups.size() < partitions) {
            return noGroups(factor);
        }
        return put(
                new TopicView(
                        topic.namespace(),
                        topic.name(),
                        topic.id(),
                        topic.number(),
                        groups,
                        topic.settings(),
                        topic.legacy(),
                        topic.arrivalMarks(),
                        topic.serials()));
    }

    private Result<TopicView> configure(Configure request, boolean legacy) {
        TopicView topic = topics.get(request.name());
        if (topic == null) {
            return notFound(request.name());
        }
        Map<String, String> settings = new TreeMap<>(topic.settings());
        request.settings()
                .forEach(
                        (key, value) -> {
                            if (value == null) {
                                settings.remove(key);
                            } else {
                                settings.put(key, value);
                            }
                        });
        return put(
                new TopicView(
                        topic.namespace(),
                        topic.name(),
                        topic.id(),
                        topic.number(),
                        topic.raftGroups(),
                        sorted(settings),
                        legacy && topic.legacy(),
                        topic.arrivalMarks(),
                        topic.serials()));
    }

    private Result.Applied<TopicView> put(TopicView topic) {
        topics.put(topic.storedName(), topic);
        return new Result.Applied<>(topic);
    }

    @Override
    public void publish(long appliedOffset) {
        if (changed) {
            changed = false;
            TopicsView next = new TopicsView(topics, created);
            view = next;
            listeners.forEach(listener -> listener.accept(next));
        }
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        sink.write(bytes());
    }

    private ByteBuffer bytes() {
        FieldWriter out = new FieldWriter(1024);
        out.number(created).number(topics.size());
        for (TopicView topic : topics.values()) {
            out.text(topic.storedName());
            out.number(topic.id().getMostSignificantBits());
            out.number(topic.id().getLeastSignificantBits());
            out.number(topic.number()).number(topic.partitions());
            topic.raftGroups().forEach(out::number);
            out.number(topic.settings().size());
            topic.settings().forEach((key, value) -> out.text(key).text(value));
            out.number(topic.legacy() ? 1 : 0);
            TopicMetadataCommand.MarkArrivals.MARKS_CODEC.write(out, topic.arrivalMarks());
            FieldCodec.INT.writeAll(out, topic.serials());
        }
        out.number(lastSerial);
        pins.write(out);
        return out.finish();
    }

    @Override
    public void restore(int version, StoredInput section) {
        Check.that(
                version == LEGACY_SNAPSHOT || version == SNAPSHOT_VERSION,
                "Unsupported topics snapshot version %d",
                version);
        FieldReader in = new FieldReader(section);
        topics.clear();
        created = (int) in.number();
        for (int left = in.count(1); left > 0; left--) {
            String name = in.text();
            UUID id = new UUID(in.number(), in.number());
            int number = (int) in.number();
            List<Integer> groups = new ArrayList<>();
            for (int partitions = in.count(1); partitions > 0; partitions--) {
                groups.add((int) in.number());
            }
            Map<String, String> settings = new TreeMap<>();
            for (int more = in.count(2); more > 0; more--) {
                settings.put(in.text(), in.text());
            }
            boolean legacy = version == LEGACY_SNAPSHOT || in.number() == 1;
            Map<Integer, ArrivalMark> marks =
                    version == LEGACY_SNAPSHOT
                            ? Map.of()
                            : Collections.unmodifiableMap(
                                    TopicMetadataCommand.MarkArrivals.MARKS_CODEC.read(in));
            put(
                    new TopicView(
                            QualifiedName.namespaceOf(name),
                            QualifiedName.nameOf(name),
                            id,
                            number,
                            List.copyOf(groups),
                            sorted(settings),
                            legacy,
                            marks,
                            version == LEGACY_SNAPSHOT ? List.of() : FieldCodec.INT.readAll(in)));
        }
        lastSerial = version == LEGACY_SNAPSHOT ? 0 : (int) in.number();
        pins.restore(in);
        constraints = null;
        changed = true;
    }

    @Override
    public int snapshotVersion() {
        return SNAPSHOT_VERSION;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        crc.update(bytes());
        return crc.getValue();
    }
}
