package io.mainstay.gateway.state;

import io.mainstay.common.Check;
import io.mainstay.gateway.api.GatewayOutcome;
import io.mainstay.gateway.api.GatewayOutcome.Done;
import io.mainstay.gateway.api.GatewayOutcome.Reason;
import io.mainstay.gateway.api.GatewayOutcome.Refused;
import io.mainstay.gateway.api.Version;
import io.mainstay.gateway.command.GatewayCommand;
import io.mainstay.gateway.command.GatewayCommand.Note;
import io.mainstay.gateway.command.GatewayCommand.Put;
import io.mainstay.gateway.command.GatewayCommand.Remove;
import io.mainstay.gateway.command.GatewayCommand.Replace;
import io.mainstay.gateway.command.GatewayCommand.Restore;
import io.mainstay.gateway.command.GatewayCommandCodec;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The routes in `meta`, with the versions that were before. There is always a present one; ids of its routes are unique.
///
/// Owned by the apply thread of `meta`; [#versions] may be called by anybody.
public final class GatewayMachine implements StateMachine<GatewayCommand, GatewayOutcome> {

    /// The oldest first.
    private final ArrayDeque<Version> versions = new ArrayDeque<>(List.of(Version.FIRST));

    private boolean changed;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile List<Version> view = List.of(Version.FIRST);

    /// `listener` runs on the apply thread after readers see a change: it must be quick.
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
        return GatewayCommandCodec.decode(command);
    }

    @Override
    public Applied<GatewayOutcome> apply(long offset, long timeMs, GatewayCommand command) {
        RoutePlan plan = versions.getLast().plan();
        return Applied.of(
                switch (command) {
                    case Replace(Note note, long expected, RoutePlan wanted) ->
                            expected >= 0 && expected != versions.getLast().revision()
                                    ? Refused.of(
                                            Reason.CONFLICT,
                                            "the routes were changed meanwhile: this was made for revision %d, the present one is %d"
                                                    .formatted(
                                                            expected,
                                                            versions.getLast().revision()))
                                    : put(offset, timeMs, note, PlanChange.sharing(plan, wanted));
                    case Put put ->
                            put(offset, timeMs, put.note(), PlanChange.with(plan, put.route()));
                    case Remove(Note note, String id) ->
                            PlanChange.indexOf(plan, id) < 0
                                    ? Refused.of(Reason.NOT_FOUND, "there is no route '" + id + "'")
                                    : put(offset, timeMs, note, PlanChange.without(plan, id));
                    case Restore restore -> restore(offset, timeMs, restore);
                });
    }

    private GatewayOutcome restore(long offset, long timeMs, Restore restore) {
        for (Version version : versions) {
            if (version.revision() == restore.revision()) {
                return put(offset, timeMs, restore.note(), version.plan());
            }
        }
        return Refused.of(
                Reason.NOT_FOUND, "there is no version " + restore.revision() + " of the routes");
    }

    private GatewayOutcome put(long offset, long timeMs, Note note, RoutePlan plan) {
        if (plan.routes().size() > GatewayLimits.MAX_ROUTES) {
            return Refused.of(
                    Reason.LIMIT,
                    "%d routes, allowed: %d"
                            .formatted(plan.routes().size(), GatewayLimits.MAX_ROUTES));
        }
        Version before = versions.getLast();
        Version now = new Version(offset, timeMs, note.by(), note.what(), note.digest(), plan);
        if (before.revision() == offset) {
            // Several commands of one entry: its offset names the last.
            versions.removeLast();
        }
        versions.addLast(now);
        if (versions.size() > GatewayLimits.MAX_VERSIONS) {
            versions.removeFirst();
        }
        changed = true;
        PlanChange change = PlanChange.between(before.plan(), plan);
        return new Done(now, change.added(), change.changed(), change.removed());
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
        sink.write(GatewaySnapshot.encode(new ArrayList<>(versions)));
    }

    @Override
    public void restore(int version, ByteBuffer section) {
        FormatLevel.requireSupported(version);
        versions.clear();
        versions.addAll(GatewaySnapshot.decode(section));
        Check.that(!versions.isEmpty(), "a snapshot without a version of the routes");
        changed = true;
    }

    @Override
    public int snapshotVersion() {
        return GatewaySnapshot.VERSION;
    }

    /// FNV-1a of the snapshot.
    @Override
    public long digest() {
        ByteBuffer bytes = GatewaySnapshot.encode(new ArrayList<>(versions));
        long digest = 0xcbf29ce484222325L;
        while (bytes.hasRemaining()) {
            digest = (digest ^ (bytes.get() & 0xff)) * 0x100000001b3L;
        }
        return digest;
    }

    /// The oldest first, the present one last; never empty.
    public List<Version> versions() {
        return view;
    }
}
