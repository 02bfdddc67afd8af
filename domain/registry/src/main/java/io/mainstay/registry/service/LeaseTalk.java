package io.mainstay.registry.service;

import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.Holder;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.Origin;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.lease.HostFacts;
import io.mainstay.registry.lease.LeaseCounts;
import io.mainstay.registry.lease.LeaseDecider;
import io.mainstay.registry.lease.LeaseSlot;
import io.mainstay.registry.lease.LeaseTable;
import io.mainstay.registry.lease.LeaseTable.ServiceLeases;
import io.mainstay.registry.lease.OtherNodes;
import io.mainstay.registry.relay.BeatRelay;
import io.mainstay.registry.relay.LeaseWord;
import io.mainstay.registry.relay.LeaseWord.Beat;
import io.mainstay.registry.relay.LeaseWord.End;
import io.mainstay.registry.relay.LeaseWordForm;
import io.mainstay.registry.state.ServiceName;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// Tells the other nodes what this one hears of leases, and takes their words. All but [#heard] and [#ended] on the ticker's thread.
final class LeaseTalk {
    private static final long NANOS = 1_000_000L;

    /// A word that is lost is told again long before its node counts as gone.
    private static final long PATIENCE_MS = 600;

    /// Between two words of a node that knows no instance: they only say that it is there.
    private static final long RESTING_MS = 500;

    static final RpcMethod<LeaseWord, Boolean> WORD =
            new RpcMethod<>(
                    RpcMethod.Numbers.REGISTRY_HEARTBEATS,
                    PATIENCE_MS,
                    new LeaseWordForm(),
                    RpcMethod.ACK);

    private final Clock clock;
    private final PeerRpc questions;
    private final ToIntFunction<ServiceName> groupOf;
    private final Supplier<Map<Integer, Integer>> leadersNow;
    private final LeaseTable table;
    private final OtherNodes nodes;
    private final Ends ends;
    private final Executor ticker;
    private final BeatRelay relay = new BeatRelay();
    private Map<Integer, Integer> leaders = Map.of();
    private final TreeMap<Integer, List<Scope>> held = new TreeMap<>();
    private long lastTick;
    private long lastWords;
    private volatile boolean isAlone;

    /// Takes the end of a session of another node.
    @FunctionalInterface
    interface Ends {
        void ended(InstanceKey key, long registration, Holder session);
    }

    /// @param leadersNow the node that leads, by raft group; -1 where there is none
    /// @param ticker runs tasks on the ticker's thread before the next decision
    LeaseTalk(
            Clock clock,
            PeerRpc questions,
            ToIntFunction<ServiceName> groupOf,
            Supplier<Map<Integer, Integer>> leadersNow,
            LeaseTable table,
            OtherNodes nodes,
            Ends ends,
            Executor ticker) {
        this.clock = clock;
        this.questions = questions;
        this.groupOf = groupOf;
        this.leadersNow = leadersNow;
        this.table = table;
        this.nodes = nodes;
        this.ends = ends;
        this.ticker = ticker;
        this.lastTick = clock.nanoTime();
        this.lastWords = lastTick - RESTING_MS * NANOS;
        this.isAlone = questions.transport().others().isEmpty();
        questions.serve(
                WORD,
                (node, word, done) -> {
                    long now = clock.nanoTime();
                    ticker.execute(() -> take(node, word, now));
                    done.accept(true);
                });
    }

    /// Of more hosts nothing is told: a word stays small.
    private static final int MOST_HOSTS = 1_000;

    private Holder me() {
        return new Holder(self(), "");
    }

    int self() {
        return questions.transport().self();
    }

    boolean isAlone() {
        return isAlone;
    }

    /// An instance beat here or was registered here. Any thread.
    void heard(LeaseSlot slot) {
        if (!isAlone) {
            relay.heard(slot);
        }
    }

    /// A session ended here. Any thread.
    void ended(InstanceKey key, long registration, String session) {
        relay.ended(new End(key, registration, session));
    }

    /// @param own counts of the leases that are led here
    /// @param heldHere where evictions are held by this node
    /// @param hosts what the instances that are led here say of machines
    void tick(LeaseCounts own, List<Scope> heldHere, List<HostFacts> hosts) {
        long now = clock.nanoTime();
        long lateMs = (now - lastTick) / NANOS - LeaseDecider.TICK_MS;
        lastTick = now;
        Set<Integer> others = questions.transport().others();
        held.keySet().retainAll(others);
        isAlone = others.isEmpty();
        if (isAlone || table.services().isEmpty() && now - lastWords < RESTING_MS * NANOS) {
            return;
        }
        lastWords = now;
        noteLeaders();
        relay.tell(
                hosts.size() > MOST_HOSTS
                        ? List.of()
                        : hosts.stream()
                                .map(
                                        host ->
                                                host.named(
                                                        Origin.relayed(host.host(), me())
                                                                .address()))
                                .toList());
        relay.words(
                        now,
                        lateMs > LeaseDecider.LATE_MS ? lateMs : 0,
                        own,
                        heldHere,
                        others,
                        key -> leaderOf(ServiceName.of(key)))
                .forEach(
                        (node, word) ->
                                questions.call(
                                        node,
                                        WORD,
                                        word,
                                        taken ->
                                                ticker.execute(
                                                        () ->
                                                                relay.answered(
                                                                        node, taken.isPresent()))));
    }

    /// A new leader does not know who beats where: what this node heard is told once more.
    private void noteLeaders() {
        Map<Integer, Integer> before = leaders;
        leaders = leadersNow.get();
        if (leaders.equals(before)) {
            return;
        }
        for (ServiceLeases service : table.services()) {
            int group = groupOf.applyAsInt(service.name());
            if (!Objects.equals(leaders.get(group), before.get(group))) {
                service.byInstanceId().values().stream()
                        .filter(slot -> slot.node() == self())
                        .forEach(relay::heard);
            }
        }
    }

    private int leaderOf(ServiceName name) {
        return leaders.getOrDefault(groupOf.applyAsInt(name), -1);
    }

    /// Where other nodes hold evictions, as they said last.
    List<Scope> heldElsewhere() {
        List<Scope> all = new ArrayList<>();
        held.values().forEach(all::addAll);
        return all;
    }

    private void take(int node, LeaseWord word, long arrived) {
        long sentAt = nodes.sentAt(node, word.sentNanos(), arrived);
        for (Beat beat : word.beats()) {
            LeaseSlot slot = table.find(beat.key());
            long at = sentAt - beat.ageMs() * NANOS;
            if (slot != null && slot.beat(at)) {
                Holder holder = new Holder(node, beat.session());
                slot.heardFrom(Origin.relayed(beat.address(), holder), node, at);
            }
        }
        List<HostFacts> hosts =
                word.hosts().stream()
                        .map(
                                host ->
                                        new HostFacts(
                                                Origin.atHome(host.name(), me()),
                                                host.silent(),
                                                host.missedAgeMs() < 0
                                                        ? Long.MIN_VALUE
                                                        : sentAt - host.missedAgeMs() * NANOS,
                                                host.late(),
                                                sentAt - host.beatAgeMs() * NANOS))
                        .toList();
        nodes.heard(node, arrived, sentAt, word.complete(), word.counts(), hosts);
        if (word.stalledMs() > 0) {
            nodes.stoodStill(node, word.stalledMs() * NANOS, arrived, table.services());
        }
        for (End end : word.ends()) {
            ends.ended(end.key(), end.registration(), new Holder(node, end.session()));
        }
        held.put(node, word.held());
    }
}
