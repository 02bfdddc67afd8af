package io.mainstay.registry.shard;

import io.mainstay.common.Result;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.shard.FeedProtocol.FeedPage;
import io.mainstay.registry.shard.FeedProtocol.Pull;
import io.mainstay.registry.state.AppliedChanges;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.ServiceSettingsTable;
import io.mainstay.registry.state.SlotOwnership;
import io.mainstay.registry.view.RegistryViews;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Serves the [FeedProtocol] from one replica. Thread-safe.
final class FeedServer {
    private static final long SESSION_TIMEOUT_NANOS = Duration.ofSeconds(60).toNanos();

    private final Replica<RegistryMachine, Result<Long>> replica;
    private final RegistryViews views;
    private final PeerRpc rpc;
    private final Clock clock;

    /// By node. Guarded by this object, like the fields below.
    private final Map<Integer, FeedSession> sessions = new TreeMap<>();

    private ServiceSettingsTable settings = ServiceSettingsTable.EMPTY;
    private SlotOwnership ownership = SlotOwnership.NONE;

    FeedServer(
            Replica<RegistryMachine, Result<Long>> replica,
            RegistryViews views,
            PeerRpc rpc,
            Clock clock) {
        this.views = views;
        this.replica = replica;
        this.rpc = rpc;
        this.clock = clock;
        replica.every(Duration.ofSeconds(5), this::expireSessions);
        // A follower may skip from one state to another, and would miss changes.
        replica.onLeader(_ -> this::endSessions);
    }

    void pull(Pull request, Consumer<Result<FeedPage>> done) {
        if (request.isLinearizable()) {
            replica.read(_ -> serve(request), page -> done.accept(Result.flatten(page)));
        } else {
            replica.group()
                    .execute(
                            () -> done.accept(serve(request)),
                            () -> done.accept(LeaderCalls.notLeader(replica.id())));
        }
    }

    private synchronized Result<FeedPage> serve(Pull request) {
        if (!replica.isLeader()) {
            return LeaderCalls.notLeader(replica.id());
        }
        if (request.sequence() == 0) {
            sessions.put(request.node(), new FeedSession(request.session(), views));
        }
        FeedSession session = sessions.get(request.node());
        if (session == null || session.id != request.session()) {
            return new Result.Applied<>(FeedPage.NO_SESSION);
        }
        session.pulledAt = clock.nanoTime();
        settings = replica.machine().settings();
        return new Result.Applied<>(session.pull(request, replica.machine()));
    }

    /// Runs on the apply thread.
    void onPublished(AppliedChanges applied) {
        note(applied).forEach(this::notifyNode);
    }

    /// Returns the nodes to notify.
    private synchronized Set<Integer> note(AppliedChanges applied) {
        if (sessions.isEmpty()) {
            return Set.of();
        }
        Set<Integer> nodes = new TreeSet<>();
        if (!ownership.equals(replica.machine().slots().ownership())) {
            ownership = replica.machine().slots().ownership();
            sessions.values().forEach(session -> session.retainSlots(ownership::isReadable));
        }
        for (AppliedChanges.Entry change : applied.changes()) {
            note(ServiceName.of(change.instance().key()), change.instance().key(), nodes);
        }
        ServiceSettingsTable before = settings;
        settings = replica.machine().settings();
        if (!before.equals(settings)) {
            Stream.of(before, settings)
                    .flatMap(table -> table.byService().keySet().stream())
                    .filter(name -> !before.of(name).equals(settings.of(name)))
                    .forEach(name -> note(name, null, nodes));
        }
        return nodes;
    }

    private void note(ServiceName name, @Nullable InstanceKey instance, Set<Integer> nodes) {
        int slot = SlotOwnership.slotOf(name);
        sessions.forEach(
                (node, session) -> {
                    if (session.onChange(slot, name, instance)) {
                        nodes.add(node);
                    }
                });
    }

    /// A node that misses this pulls within a second anyway.
    private void notifyNode(int node) {
        rpc.call(node, FeedProtocol.CHANGED, replica.id(), _ -> {});
    }

    private void endSessions() {
        List<Integer> nodes;
        synchronized (this) {
            nodes = List.copyOf(sessions.keySet());
            sessions.clear();
        }
        nodes.forEach(this::notifyNode);
    }

    private synchronized void expireSessions() {
        sessions.values()
                .removeIf(session -> clock.nanoTime() - session.pulledAt > SESSION_TIMEOUT_NANOS);
    }
}
