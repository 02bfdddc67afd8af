package io.mainstay.gateway.state;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.common.StoredInput;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.api.RouteChange;
import io.mainstay.gateway.command.GatewayCommand;
import io.mainstay.gateway.command.GatewayCommand.AuditInfo;
import io.mainstay.gateway.command.GatewayCommand.Put;
import io.mainstay.gateway.command.GatewayCommand.Remove;
import io.mainstay.gateway.command.GatewayCommand.Replace;
import io.mainstay.gateway.command.GatewayCommand.Restore;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.RouteNamespaces;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.EncodedCommand;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Stores the current routes and their earlier versions in the `meta` raft group. There is always a
/// current version, and its route ids are unique.
///
/// Owned by the apply thread of `meta`; [#versions] may be called from any thread.
public final class GatewayMachine implements StateMachine<GatewayCommand, Result<RouteChange>> {

    /// Oldest first.
    private final ArrayDeque<PlanVersion> versions = new ArrayDeque<>(List.of(PlanVersion.INITIAL));

    private boolean changed;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile List<PlanVersion> view = List.of(PlanVersion.INITIAL);

    /// Registers a listener that runs on the apply thread once a change is visible to readers. It
    /// must return quickly.
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public MachineId id() {
        return MachineId.ROUTES;
    }

    @Override
    public GatewayCommand decode(int version, ByteBuffer command) {
        FormatLevel.requireSupported(version);
        return EncodedCommand.decode(GatewayCommand.CODEC, version, command);
    }

    @Override
    public Applied<Result<RouteChange>> apply(long offset, long timeMs, GatewayCommand command) {
        RoutePlan plan = versions.getLast().plan();
        return Applied.of(
                switch (command) {
                    case Replace(AuditInfo audit, long expectedRevision, RoutePlan newPlan) ->
                            expectedRevision >= 0
                                            && expectedRevision != versions.getLast().revision()
                                    ? new Result.Rejected<>(
                                            Result.Kind.CONFLICT,
                                            "The routes were changed concurrently: expected revision %d, but the current revision is %d"
                                                    .formatted(
                                                            expectedRevision,
                                                            versions.getLast().revision()))
                                    : addVersion(
                                            offset,
                                            timeMs,
                                            audit,
                                            PlanDiff.reuseUnchangedRoutes(plan, newPlan));
                    case Put put ->
                            addVersion(
                                    offset,
                                    timeMs,
                                    put.audit(),
                                    PlanDiff.withRoute(plan, put.route()));
                    case Remove(AuditInfo audit, String id) ->
                            PlanDiff.indexOf(plan, id) < 0
                                    ? new Result.Rejected<>(
                                            Result.Kind.NOT_FOUND, "There is no route '" + id + "'")
                                    : addVersion(
                                            offset, timeMs, audit, PlanDiff.withoutRoute(plan, id));
                    case Restore restore -> restore(offset, timeMs, restore);
                    case GatewayCommand.ForgetNamespace(String namespace) -> forget(namespace);
                });
    }

    private Result<RouteChange> forget(String namespace) {
        PlanVersion current = versions.removeLast();
        List<PlanVersion> earlier = List.copyOf(versions);
        versions.clear();
        earlier.forEach(version -> versions.addLast(without(namespace, version)));
        versions.addLast(current);
        changed = true;
        return new Result.Applied<>(new RouteChange(current, List.of(), List.of(), List.of()));
    }

    private static PlanVersion without(String namespace, PlanVersion version) {
        RoutePlan plan = version.plan();
        return new PlanVersion(
                version.revision(),
                version.atMs(),
                version.author(),
                version.description(),
                version.digest(),
                new RoutePlan(
                        plan.defaultFilters(),
                        plan.settings(),
                        plan.routes().stream()
                                .filter(route -> !RouteNamespaces.of(route).equals(namespace))
                                .toList()));
    }

    private Result<RouteChange> restore(long offset, long timeMs, Restore restore) {
        for (PlanVersion version : versions) {
            if (version.revision() == restore.revision()) {
                return addVersion(offset, timeMs, restore.audit(), version.plan());
            }
        }
        return new Result.Rejected<>(
                Result.Kind.NOT_FOUND,
                "There is no version " + restore.revision() + " of the routes");
    }

    private Result<RouteChange> addVersion(
            long offset, long timeMs, AuditInfo audit, RoutePlan plan) {
        if (plan.routes().size() > GatewayLimits.MAX_ROUTES) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT,
                    "Too many routes: %d, allowed: %d"
                            .formatted(plan.routes().size(), GatewayLimits.MAX_ROUTES));
        }
        PlanVersion previous = versions.getLast();
        PlanVersion created =
                new PlanVersion(
                        offset, timeMs, audit.author(), audit.description(), audit.digest(), plan);
        if (previous.revision() == offset) {
            // Several commands can share one log entry. Its offset identifies the last of their
            // versions.
            versions.removeLast();
        }
        versions.addLast(created);
        if (versions.size() > GatewayLimits.MAX_VERSIONS) {
            versions.removeFirst();
        }
        changed = true;
        PlanDiff change = PlanDiff.between(previous.plan(), plan);
        return new Result.Applied<>(
                new RouteChange(created, change.added(), change.changed(), change.removed()));
    }

    @Override
    public void publish(long appliedOffset) {
        if (changed) {
            view = List.copyOf(versions);
            changed = false;
            listeners.forEach(Runnable::run);
        }
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        sink.write(GatewaySnapshotCodec.encode(new ArrayList<>(versions)));
    }

    @Override
    public void restore(int version, StoredInput section) {
        FormatLevel.requireSupported(version);
        versions.clear();
        versions.addAll(GatewaySnapshotCodec.decode(section));
        Check.that(!versions.isEmpty(), "The gateway snapshot contains no version of the routes");
        changed = true;
    }

    @Override
    public int snapshotVersion() {
        return GatewaySnapshotCodec.VERSION;
    }

    /// Returns the FNV-1a hash of the snapshot.
    @Override
    public long digest() {
        ByteBuffer bytes = GatewaySnapshotCodec.encode(new ArrayList<>(versions));
        long digest = 0xcbf29ce484222325L;
        while (bytes.hasRemaining()) {
            digest = (digest ^ (bytes.get() & 0xff)) * 0x100000001b3L;
        }
        return digest;
    }

    /// Returns all retained versions, oldest first. The last one is current; the list is never
    /// empty.
    public List<PlanVersion> versions() {
        return view;
    }
}
