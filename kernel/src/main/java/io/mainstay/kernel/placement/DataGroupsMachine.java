package io.mainstay.kernel.placement;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.StoredInput;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.placement.DataGroup.State;
import io.mainstay.kernel.placement.DataGroupCommand.Adopt;
import io.mainstay.kernel.placement.DataGroupCommand.Assign;
import io.mainstay.kernel.placement.DataGroupCommand.CancelCreate;
import io.mainstay.kernel.placement.DataGroupCommand.CaughtUp;
import io.mainstay.kernel.placement.DataGroupCommand.CompleteMove;
import io.mainstay.kernel.placement.DataGroupCommand.Create;
import io.mainstay.kernel.placement.DataGroupCommand.MarkLost;
import io.mainstay.kernel.placement.DataGroupCommand.RegisterNode;
import io.mainstay.kernel.placement.DataGroupCommand.RequestFactor;
import io.mainstay.kernel.placement.DataGroupCommand.SetMinFactor;
import io.mainstay.kernel.runtime.EncodedCommand;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/// The state machine in `meta` that holds the [DataGroups]. Its reply says whether the command took
/// effect.
public final class DataGroupsMachine implements StateMachine<DataGroupCommand, Boolean> {
    /// Version 1 has no pools.
    private static final int SNAPSHOT_VERSION = 2;

    private static final FieldCodec<NodePool> POOL = FieldCodec.of(NodePool.class);

    private final IntSupplier initialCount;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /// Lacks the initial groups that are not adopted.
    private final SortedMap<Integer, DataGroup> groups = new TreeMap<>();

    private final SortedSet<Integer> requestedFactors = new TreeSet<>();
    private final SortedMap<Integer, Boolean> acceptsReplicas = new TreeMap<>();
    private final SortedSet<Integer> reserved = new TreeSet<>();
    private final SortedSet<Integer> large = new TreeSet<>();
    private final SortedMap<Integer, NodePool> pools = new TreeMap<>();
    private final Map<NodePool, Integer> requestedShards = new LinkedHashMap<>();
    private Supplier<GroupConstraints> constraints = () -> GroupConstraints.NONE;
    private int lastCreated;
    private boolean rebalancing;
    private int minFactor;

    /// Null after a change.
    private @Nullable DataGroups applied;

    private volatile DataGroups view;

    /// @param initialCount returns [DataGroups#initialCount] as of the command that is being applied
    public DataGroupsMachine(IntSupplier initialCount) {
        this.initialCount = initialCount;
        this.view = applied();
    }

    /// Sets the source of the constraints as of the command that is being applied. Call it before
    /// `meta` is opened.
    public void setConstraints(Supplier<GroupConstraints> source) {
        constraints = source;
    }

    /// Returns the published groups. Callable on any thread.
    public DataGroups view() {
        return view;
    }

    /// Returns the groups as of the command that is being applied. Only for the apply thread of
    /// `meta`.
    @SuppressWarnings("ReferenceEquality") // Unchanged constraints are the same object.
    public DataGroups applied() {
        int count = initialCount.getAsInt();
        if (applied == null
                || applied.initialCount() != count
                || applied.constraints() != constraints.get()) {
            SortedMap<Integer, DataGroup> all = new TreeMap<>(groups);
            GroupKind.DATA.ids(count).forEach(id -> all.putIfAbsent(id, notAdopted(id)));
            applied =
                    new DataGroups(
                            all,
                            count,
                            lastId(),
                            minFactor,
                            requestedFactors,
                            acceptsReplicas,
                            rebalancing,
                            reserved,
                            large,
                            constraints.get(),
                            pools,
                            requestedShards);
        }
        return applied;
    }

    /// Runs `listener` on the apply thread whenever [#view] changes. It must not block.
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    private static DataGroup notAdopted(int id) {
        return DataGroup.settled(id, DataGroups.DEFAULT_FACTOR, List.of(), -1);
    }

    private int lastId() {
        return Math.max(lastCreated, initialCount.getAsInt());
    }

    @Override
    public MachineId id() {
        return MachineId.DATA_GROUPS;
    }

    @Override
    public DataGroupCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(DataGroupCommand.CODEC, version, command);
    }

    @Override
    public Applied<Boolean> apply(long offset, long timeMs, DataGroupCommand command) {
        boolean tookEffect = execute(command);
        if (tookEffect) {
            applied = null;
        }
        return Applied.of(tookEffect);
    }

    private boolean execute(DataGroupCommand command) {
        return switch (command) {
            case RegisterNode(int node, boolean accepts) -> {
                acceptsReplicas.put(node, accepts);
                yield true;
            }
            case SetMinFactor(int factor) -> {
                minFactor = factor;
                yield true;
            }
            case DataGroupCommand.SetRebalancing(boolean requested) -> {
                rebalancing = requested;
                yield true;
            }
            case RequestFactor(int factor) -> requestedFactors.add(factor);
            case Adopt(int id, long version, List<Integer> voters, int leader) ->
                    update(
                            id,
                            version,
                            group -> group.state() != State.CREATING && !voters.isEmpty(),
                            group -> group.movingTo(voters, leader).settledAs(State.ACTIVE));
            case DataGroupCommand.RequestShards(NodePool pool, int count) ->
                    pool.groupKind() != GroupKind.DATA
                            && requestedShards.merge(pool, count, Math::max) == count;
            case Create create -> create(create);
            case DataGroupCommand.CreateInPool(NodePool pool, Create create) ->
                    create(create) && pools.put(create.group(), pool) == null;
            case DataGroupCommand.CreateReserved(int id, int factor, var replicas, int leader) ->
                    create(new Create(id, factor, replicas, leader)) && reserved.add(id);
            case DataGroupCommand.SetLarge(int id, boolean isLarge) ->
                    isLarge ? large.add(id) : large.remove(id);
            case Assign(int id, long version, List<Integer> replicas, int leader) ->
                    update(
                            id,
                            version,
                            group ->
                                    group.isActive()
                                            && group.isAdopted()
                                            && !replicas.isEmpty()
                                            && (leader == -1 || replicas.contains(leader)),
                            group -> group.movingTo(replicas, leader));
            case CaughtUp(int id, long version, int node) ->
                    update(
                            id,
                            version,
                            group -> group.catchingUp().contains(node),
                            group -> group.withCaughtUp(node));
            case CompleteMove(int id, long version) ->
                    update(id, version, DataGroup::moving, group -> group.settledAs(State.ACTIVE));
            case CancelCreate(int id) -> cancelCreate(id);
            case MarkLost(int id, long version) ->
                    update(
                            id,
                            version,
                            group -> group.isActive() && group.isAdopted(),
                            group ->
                                    group.movingTo(group.hosts(), group.leader())
                                            .settledAs(State.LOST));
        };
    }

    private boolean create(Create create) {
        List<Integer> replicas = create.replicas();
        int id = create.group();
        if (!GroupKind.isPlacedGroup(id)
                || GroupKind.of(id).number(id) <= lastId()
                || !replicas.contains(create.leader())) {
            return false;
        }
        lastCreated = GroupKind.of(id).number(id);
        groups.put(
                id,
                new DataGroup(
                        id,
                        create.factor(),
                        State.CREATING,
                        1,
                        replicas,
                        replicas,
                        List.of(),
                        true,
                        create.leader()));
        return true;
    }

    private boolean cancelCreate(int id) {
        DataGroup group = groups.get(id);
        if (group == null || group.state() != State.CREATING) {
            return false;
        }
        groups.remove(id);
        reserved.remove(id);
        pools.remove(id);
        return true;
    }

    private boolean update(
            int id, long version, Predicate<DataGroup> condition, UnaryOperator<DataGroup> change) {
        DataGroup group = groups.get(id);
        if (group == null && id >= 1 && id <= initialCount.getAsInt()) {
            group = notAdopted(id);
        }
        if (group == null || group.version() != version || !condition.test(group)) {
            return false;
        }
        groups.put(id, change.apply(group));
        return true;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // An unchanged state is the same object.
    public void publish(long appliedOffset) {
        DataGroups now = applied();
        if (view != now) {
            view = now;
            listeners.forEach(Runnable::run);
        }
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        FieldWriter out = new FieldWriter(256);
        FieldCodec.INT.writeAll(out.number(lastCreated).number(minFactor), requestedFactors);
        out.number(acceptsReplicas.size());
        acceptsReplicas.forEach((node, accepts) -> out.number(node).flag(accepts));
        DataGroup.CODEC.writeAll(out, groups.values());
        out.flag(rebalancing);
        out.number(pools.size());
        pools.forEach((id, pool) -> POOL.write(out.number(id), pool));
        if (!reserved.isEmpty() || !large.isEmpty() || !requestedShards.isEmpty()) {
            FieldCodec.INT.writeAll(out, reserved);
            FieldCodec.INT.writeAll(out, large);
        }
        requestedShards.forEach((pool, count) -> POOL.write(out.number(count), pool));
        sink.write(out.finish());
    }

    @Override
    public void restore(int version, StoredInput section) {
        Check.that(
                version == 1 || version == SNAPSHOT_VERSION,
                "unsupported data groups snapshot version %d",
                version);
        FieldReader in = new FieldReader(section);
        lastCreated = (int) in.number();
        minFactor = (int) in.number();
        requestedFactors.clear();
        requestedFactors.addAll(FieldCodec.INT.readAll(in));
        acceptsReplicas.clear();
        for (int left = in.count(2); left > 0; left--) {
            acceptsReplicas.put((int) in.number(), in.flag());
        }
        groups.clear();
        DataGroup.CODEC.readAll(in).forEach(group -> groups.put(group.id(), group));
        rebalancing = in.flag();
        pools.clear();
        for (int left = version > 1 ? in.count(2) : 0; left > 0; left--) {
            pools.put((int) in.number(), POOL.read(in));
        }
        reserved.clear();
        large.clear();
        if (in.hasMore()) {
            reserved.addAll(FieldCodec.INT.readAll(in));
            large.addAll(FieldCodec.INT.readAll(in));
        }
        requestedShards.clear();
        while (in.hasMore()) {
            int count = (int) in.number();
            requestedShards.put(POOL.read(in), count);
        }
        applied = null;
    }

    @Override
    public int snapshotVersion() {
        return SNAPSHOT_VERSION;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        snapshot(crc::update);
        return crc.getValue();
    }
}
