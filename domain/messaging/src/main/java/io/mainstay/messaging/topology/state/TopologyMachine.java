package io.mainstay.messaging.topology.state;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.PersistentMap;
import io.mainstay.common.Result;
import io.mainstay.common.StoredInput;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.Bind;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteExchange;
import io.mainstay.messaging.api.TopologyChange.DeletePermission;
import io.mainstay.messaging.api.TopologyChange.DeletePolicy;
import io.mainstay.messaging.api.TopologyChange.DeleteQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteTopicPermission;
import io.mainstay.messaging.api.TopologyChange.DeleteUserLimit;
import io.mainstay.messaging.api.TopologyChange.DeleteVhost;
import io.mainstay.messaging.api.TopologyChange.DeleteVhostLimit;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyChange.PutTopicPermission;
import io.mainstay.messaging.api.TopologyChange.PutUserLimit;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyChange.PutVhostLimit;
import io.mainstay.messaging.api.TopologyChange.Unbind;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.TopologyView.PermissionView;
import io.mainstay.messaging.api.TopologyView.TopicPermissionView;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.topology.command.TopologyCommand;
import io.mainstay.messaging.topology.command.TopologyCommand.ApplyChange;
import io.mainstay.messaging.topology.command.TopologyCommand.ApplyChangeIf;
import io.mainstay.messaging.topology.command.TopologyCommand.Boot;
import io.mainstay.messaging.topology.command.TopologyCommand.ConnectionClosed;
import io.mainstay.messaging.topology.command.TopologyCommand.DeclarePlacedQueue;
import io.mainstay.messaging.topology.command.TopologyCommand.DeclareSingleReplicaQueue;
import io.mainstay.messaging.topology.command.TopologyCommand.RenameGroup;
import io.mainstay.messaging.topology.view.ImmutableTopologyView;
import io.mainstay.messaging.topology.view.ImmutableVhostView;
import io.mainstay.messaging.topology.view.VhostPermissionTable;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/// The state machine in `meta` that stores virtual hosts, exchanges, queues, bindings, permissions
/// and policies.
///
/// Owned by the apply thread of `meta`; [#view] may be called from any thread. A view shares all
/// unchanged structure with the previous one. Publishing a view therefore costs a few references
/// per changed virtual host, regardless of its size.
public final class TopologyMachine
        implements StateMachine<TopologyCommand, Result<TopologyUpdate>> {

    private final TopologyState state = new TopologyState();
    private final ExchangeChangeHandler exchanges;
    private final QueueChangeHandler queues;
    private final BindingChangeHandler bindings = new BindingChangeHandler(state);
    private final VhostChangeHandler vhosts = new VhostChangeHandler(state);
    private final PermissionChangeHandler permissions = new PermissionChangeHandler(state);
    private final LimitChangeHandler limits = new LimitChangeHandler(state);
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private volatile @Nullable Publisher publisher;
    private PersistentMap<String, ImmutableVhostView> vhostViews = PersistentMap.empty();
    private VhostPermissionTable permissionView = VhostPermissionTable.NONE;
    private Map<String, Map<UserLimit, Long>> userLimitView = Map.of();
    private final Map<String, TopologyHeapUsage> heapByVhost = new ConcurrentHashMap<>();
    private volatile TopologyHeapUsage heapUsage = TopologyHeapUsage.NONE;
    private final NamespaceBytes permissionBytes = new NamespaceBytes();
    private boolean changed;
    private volatile TopologyView view;

    /// Creates the machine for a cluster that has only the data groups of `slots`.
    public TopologyMachine(Supplier<SlotMap> slots) {
        this(slots, () -> DataGroups.initial(slots.get().groups()));
    }

    /// Both arguments supply state of `meta`, as of the command being applied.
    ///
    /// @param slots chooses the raft group of a delay queue, and of a durable queue in entries below format level 5
    public TopologyMachine(Supplier<SlotMap> slots, Supplier<DataGroups> dataGroups) {
        this.exchanges = new ExchangeChangeHandler(state, slots);
        this.queues = new QueueChangeHandler(state, slots, dataGroups);
        this.view = newView();
    }

    /// Publishes views away from the apply thread.
    public interface Publisher {
        /// @param publish may be skipped if a later one is submitted before its turn
        void submit(Runnable publish);

        /// Runs the task once all views submitted so far are published or skipped.
        void whenPublished(Runnable task);
    }

    /// Notified of new views, one at a time, but not of the view that is current at registration.
    @FunctionalInterface
    public interface Watcher {

        /// Wraps the publication of a view, to start whatever its readers will depend on.
        ///
        /// @param publish makes the view visible and calls [#onVisible]; must be run once
        default void aroundPublish(TopologyView next, Runnable publish) {
            publish.run();
        }

        /// Called once readers can see the view.
        void onVisible(TopologyView current);

        /// Returns what publishes all later views, or null for the apply thread. A watcher that may wait needs one.
        default @Nullable Publisher publisher() {
            return null;
        }
    }

    public void addWatcher(Watcher watcher) {
        watchers.add(watcher);
        if (watcher.publisher() instanceof Publisher own) {
            publisher = own;
        }
    }

    /// Runs the task, on any thread, once [#view] includes all commands that `meta` has published.
    public void whenVisible(Runnable task) {
        if (publisher instanceof Publisher current) {
            current.whenPublished(task);
        } else {
            task.run();
        }
    }

    /// The visible topology. It may lag behind the published commands; see [#whenVisible].
    public TopologyView view() {
        return view;
    }

    /// Callable on any thread.
    public TopologyHeapUsage heapUsage() {
        return heapUsage;
    }

    /// Charges the definitions to this store.
    public void chargeTo(StoreMemory memory) {
        memory.measureWith(() -> heapUsage().totalBytes());
        memory.measureNamespacesWith(
                sink ->
                        heapByVhost.forEach(
                                (vhost, usage) ->
                                        sink.accept(
                                                NamespaceName.ofVhost(vhost), usage.totalBytes())));
        memory.alsoMeasure(List.of(permissionBytes), bytes -> bytes);
    }

    @Override
    public MachineId id() {
        return MachineId.TOPOLOGY;
    }

    @Override
    public TopologyCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(TopologyCommand.CODEC, version, command);
    }

    @Override
    public Applied<Result<TopologyUpdate>> apply(
            long offset, long timeMs, TopologyCommand command) {
        Result<TopologyUpdate> outcome =
                switch (command) {
                    case ApplyChange(int node, TopologyChange change) ->
                            applyChange(offset, node, change);
                    case ApplyChangeIf(WriteCondition condition, TopologyChange change) ->
                            condition.holds(state.versionReplacedBy(change))
                                    ? applyChange(offset, TopologyCommand.FIRST_NODE, change)
                                    : TopologyUpdate.CONDITION_FAILED;
                    case DeclareSingleReplicaQueue(int node, DeclareQueue request) ->
                            markChanged(
                                    request.vhost(),
                                    queues.declareSingleReplica(offset, node, request));
                    case DeclarePlacedQueue placed ->
                            markChanged(
                                    placed.queue().vhost(), queues.declarePlaced(offset, placed));
                    case RenameGroup(int from, int to) -> queues.renameGroup(from, to);
                    case Boot(int node, boolean alone) -> vhosts.boot(node, alone);
                    case ConnectionClosed(String owner) -> queues.deleteExclusiveQueues(owner);
                };
        if (outcome instanceof Result.Applied(TopologyUpdate done) && done.changed()) {
            state.revision = offset;
            changed = true;
        }
        return Applied.of(outcome);
    }

    private Result<TopologyUpdate> applyChange(long offset, int node, TopologyChange change) {
        return switch (change) {
            case DeclareExchange request ->
                    markChanged(request.vhost(), exchanges.declare(offset, request));
            case DeleteExchange request -> markChanged(request.vhost(), exchanges.delete(request));
            case DeclareQueue request ->
                    markChanged(request.vhost(), queues.declare(offset, node, request));
            case DeleteQueue request -> markChanged(request.vhost(), queues.delete(request));
            case Bind request -> markChanged(request.vhost(), bindings.bind(request));
            case Unbind request -> markChanged(request.vhost(), bindings.unbind(request));
            case PutVhost request -> markChanged(request.name(), vhosts.put(offset, request));
            case DeleteVhost request -> markChanged(request.name(), vhosts.delete(request));
            case PutPolicy request -> markChanged(request.vhost(), vhosts.put(request));
            case DeletePolicy request -> markChanged(request.vhost(), vhosts.delete(request));
            case PutPermission request -> permissions.put(request);
            case DeletePermission request -> permissions.delete(request);
            case PutTopicPermission request -> permissions.put(request);
            case DeleteTopicPermission request -> permissions.delete(request);
            case PutVhostLimit request -> markChanged(request.vhost(), limits.put(request));
            case DeleteVhostLimit request -> markChanged(request.vhost(), limits.delete(request));
            case PutUserLimit request -> limits.put(request);
            case DeleteUserLimit request -> limits.delete(request);
        };
    }

    /// Marks the virtual host's view as stale if the outcome is a change.
    private Result<TopologyUpdate> markChanged(String vhost, Result<TopologyUpdate> outcome) {
        if (outcome instanceof Result.Applied(TopologyUpdate done) && done.changed()) {
            state.changedVhosts.add(vhost);
        }
        return outcome;
    }

    @Override
    public void publish(long appliedOffset) {
        if (changed) {
            changed = false;
            TopologyView next = newView();
            if (publisher instanceof Publisher current) {
                current.submit(() -> publishToWatchers(next));
            } else {
                publishToWatchers(next);
            }
        }
    }

    private void publishToWatchers(TopologyView next) {
        try {
            publish(next, watchers.iterator());
        } finally {
            // A new leader deletes the queues that the view lacks, so it must never stay behind.
            view = next;
        }
    }

    private void publish(TopologyView next, Iterator<Watcher> remaining) {
        if (remaining.hasNext()) {
            remaining.next().aroundPublish(next, () -> publish(next, remaining));
        } else {
            view = next;
            watchers.forEach(watcher -> watcher.onVisible(next));
        }
    }

    private TopologyView newView() {
        for (String name : state.changedVhosts) {
            VhostState vhost = state.vhosts.get(name);
            TopologyHeapUsage after = vhost == null ? TopologyHeapUsage.NONE : vhost.heapUsage();
            TopologyHeapUsage before =
                    vhost == null ? heapByVhost.remove(name) : heapByVhost.put(name, after);
            TopologyHeapUsage sum = heapUsage;
            heapUsage = sum.replace(before == null ? TopologyHeapUsage.NONE : before, after);
            vhostViews =
                    vhost == null ? vhostViews.without(name) : vhostViews.with(name, vhost.view());
        }
        state.changedVhosts.clear();
        if (state.permissionsChanged) {
            permissionView =
                    new VhostPermissionTable(
                            state.permissions.values(), state.topicPermissions.values());
            state.permissionsChanged = false;
            measurePermissions();
        }
        if (state.userLimitsChanged) {
            userLimitView = copyUserLimits();
            state.userLimitsChanged = false;
        }
        return new ImmutableTopologyView(
                state.revision, vhostViews, state.queues.byId(), permissionView, userLimitView);
    }

    private void measurePermissions() {
        permissionBytes.clear();
        for (PermissionView each : state.permissions.values()) {
            permissionBytes.add(
                    NamespaceName.ofVhost(each.vhost()),
                    TopologySizes.ofPermission(
                            each.user(),
                            each.vhost(),
                            each.configure(),
                            each.write(),
                            each.read()));
        }
        for (TopicPermissionView each : state.topicPermissions.values()) {
            permissionBytes.add(
                    NamespaceName.ofVhost(each.vhost()),
                    TopologySizes.ofPermission(
                            each.user(), each.vhost(), each.exchange(), each.write(), each.read()));
        }
    }

    private Map<String, Map<UserLimit, Long>> copyUserLimits() {
        Map<String, Map<UserLimit, Long>> copy = new TreeMap<>();
        state.userLimits.forEach(
                (user, byLimit) ->
                        copy.put(user, Collections.unmodifiableMap(new EnumMap<>(byLimit))));
        return Collections.unmodifiableMap(copy);
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        TopologySnapshotCodec.write(state, sink);
    }

    @Override
    public void restore(int version, StoredInput section) {
        TopologySnapshotCodec.read(version, section, state);
        changed = true;
    }

    @Override
    public int snapshotVersion() {
        return TopologySnapshotCodec.VERSION;
    }

    /// Returns the FNV-1a hash of the snapshot.
    @Override
    public long digest() {
        long[] digest = {0xcbf29ce484222325L};
        TopologySnapshotCodec.write(
                state,
                bytes -> {
                    while (bytes.hasRemaining()) {
                        digest[0] = (digest[0] ^ (bytes.get() & 0xff)) * 0x100000001b3L;
                    }
                });
        return digest[0];
    }
}
