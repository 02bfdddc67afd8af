package io.mainstay.kv.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;
import io.mainstay.kv.api.ConsulOperation;
import io.mainstay.kv.api.KvCompare;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvStore;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.api.KvWatch;
import io.mainstay.kv.command.KvCommand;
import io.mainstay.kv.state.KvMachine;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Runs the production service on each node, with a client that checks these invariants:
/// - A read sees every version of a counter that any client has seen, and no two compare-and-sets
///   of the same version succeed. So the counter's history is linearizable.
/// - A watch reports each version once and in order, or else a compaction.
/// - No client gets a lock within the TTL of its holder's last acknowledged keep-alive.
final class KvWorkload implements SimWorkload {

    private static final long MS = 1_000_000;
    private static final long TTL_MS = 700;
    private static final byte[] COUNTER = {1};
    private static final byte[] LOCK = {2};

    enum Bug {
        NONE,
        NO_READ_BARRIER,
        NO_NOTIFICATIONS,
        LOCAL_KEEP_ALIVE
    }

    private final KvProtocol protocol;
    private final Bug bug;
    private final SimulatedRpcNetwork network = new SimulatedRpcNetwork();
    private final Map<Integer, KvMachine> machines = new TreeMap<>();
    private final Map<Integer, NodeClient> clients = new TreeMap<>();
    private final Set<Long> replaced = new HashSet<>();

    // By the fencing token of each holder.
    private final TreeMap<Long, Long> acquiredNanos = new TreeMap<>();
    private final Map<Long, Long> promisedNanos = new TreeMap<>();
    private long highestSeen;
    private long targetVersion = Long.MAX_VALUE;
    private int targetHolders = Integer.MAX_VALUE;

    KvWorkload(Bug bug) {
        this(KvProtocol.ETCD, bug);
    }

    KvWorkload(KvProtocol protocol, Bug bug) {
        this.protocol = protocol;
        this.bug = bug;
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        KvMachine machine = new KvMachine();
        if (group == 0) {
            machines.put(host.node(), machine);
        }
        return List.of(machine);
    }

    @Override
    public void onNodeStarted(SimHost host) {
        clients.put(host.node(), new NodeClient(host, machines.get(host.node())));
    }

    @Override
    public SimWorkload.Command command(int group, long number, RandomGenerator random) {
        return new SimWorkload.Command(
                MachineId.KV,
                FormatLevel.V0_4,
                KvCommand.CODEC.encode(RandomKvCommands.next(random)));
    }

    @Override
    public boolean repeatsCommands() {
        return true;
    }

    @Override
    public boolean isComparedAt(long offset) {
        return offset % 16 == 0;
    }

    @Override
    public void onHealed() {
        targetVersion = highestSeen + 3;
        targetHolders = acquiredNanos.size() + 1;
    }

    @Override
    public boolean isSettled() {
        return describePendingWork().isEmpty();
    }

    @Override
    public String describePendingWork() {
        if (highestSeen < targetVersion || acquiredNanos.size() < targetHolders) {
            return "pending writes";
        }
        if (machines.values().stream().anyMatch(machine -> !machine.state().expiring().isEmpty())) {
            return "unexpired leases";
        }
        return clients.values().stream().allMatch(client -> client.watched >= highestSeen)
                ? ""
                : "missing events";
    }

    private static long versionIn(KvView view) {
        return view.get(COUNTER) == null ? 0 : view.get(COUNTER).version();
    }

    private final class NodeClient {
        final SimHost host;
        final Executor loop;
        final KvStore store;
        KvWatch watch;
        long watched;

        NodeClient(SimHost host, KvMachine machine) {
            this.host = host;
            loop = host.eventLoop(2_000_000);
            PeerRpc rpc = new PeerRpc(network.link(host));
            store =
                    new KvService(
                                    machine,
                                    host.group(0),
                                    host.platform(),
                                    rpc,
                                    host.startRuntime(rpc, group -> group),
                                    () -> RandomKvCommands.LIMITS)
                            .store(new KvStoreId("default", protocol));
            if (bug == Bug.NO_NOTIFICATIONS) {
                machine.observe(() -> {});
            }
            openWatch();
            host.every((67 + host.node()) * MS, this::increment);
            host.every((190 + host.node()) * MS, this::contend);
        }

        <T> Consumer<Result<T>> ifApplied(Consumer<T> next) {
            return result -> {
                if (result instanceof Result.Applied<T>(T value)) {
                    loop.execute(() -> next.accept(value));
                }
            };
        }

        /// Replaces the entry that was seen, or takes a free lock. `onSuccess` receives the revision.
        void putIfUnchanged(byte[] key, KvEntry seen, long lease, Consumer<Long> onSuccess) {
            long version = seen == null ? 0 : seen.version();
            if (protocol == KvProtocol.CONSUL) {
                var verb = lease == 0 ? ConsulOperation.Verb.CAS : ConsulOperation.Verb.LOCK;
                store.transact(
                        List.of(
                                new ConsulOperation(
                                        verb,
                                        key,
                                        key,
                                        version,
                                        seen == null ? 0 : seen.modRevision(),
                                        lease)),
                        ifApplied(
                                outcome -> {
                                    if (outcome.succeeded()) {
                                        onSuccess.accept(
                                                outcome.steps()
                                                        .getFirst()
                                                        .entries()
                                                        .getFirst()
                                                        .modRevision());
                                    }
                                }));
                return;
            }
            store.execute(
                    new KvOperation.Txn(
                            List.of(KvCompare.equal(key, KvCompare.Field.VERSION, version)),
                            List.of(KvOperation.Put.of(key, key, lease)),
                            List.of()),
                    ifApplied(
                            outcome -> {
                                if (outcome.succeeded()) {
                                    onSuccess.accept(outcome.view().revision());
                                }
                            }));
        }

        void increment() {
            long min = highestSeen;
            if (min >= targetVersion) {
                return;
            }
            Consumer<KvView> onRead =
                    view -> {
                        long version = versionIn(view);
                        check(version >= min, "stale read");
                        highestSeen = Math.max(highestSeen, version);
                        putIfUnchanged(
                                COUNTER,
                                view.get(COUNTER),
                                0,
                                _ -> {
                                    check(replaced.add(version), "lost update");
                                    highestSeen = Math.max(highestSeen, version + 1);
                                });
                    };
            if (bug == Bug.NO_READ_BARRIER) {
                onRead.accept(store.localView());
            } else {
                store.read(ifApplied(onRead));
            }
        }

        void openWatch() {
            KvView view = store.localView();
            watched = versionIn(view);
            watch =
                    store.watch(
                                    KvRange.of(COUNTER),
                                    view.revision() + 1,
                                    () -> loop.execute(this::poll))
                            .orElse(null);
            loop.execute(this::poll);
        }

        void poll() {
            KvWatch.Batch batch = watch.poll(500);
            batch.events()
                    .forEach(
                            event ->
                                    check(
                                            event.current().version() == ++watched,
                                            "missed or reordered event"));
            if (batch.compactedTo() != 0) {
                watch.close();
                openWatch();
            } else if (batch.hasMore()) {
                loop.execute(this::poll);
            }
        }

        void contend() {
            long sent = host.nanos();
            if (acquiredNanos.size() < targetHolders) {
                store.grant(
                        new KvLeaseTerms(0, TTL_MS, protocol == KvProtocol.CONSUL, 0, new byte[0]),
                        ifApplied(
                                lease ->
                                        putIfUnchanged(
                                                LOCK,
                                                null,
                                                lease.id(),
                                                token -> hold(lease.id(), token, sent))));
            }
        }

        /// Renews the lease for a while, and then lets it expire.
        void hold(long lease, long token, long grantSent) {
            acquiredNanos.put(token, host.nanos());
            promise(token, grantSent);
            for (int i = host.random().nextInt(15); i > 0; i--) {
                host.schedule(i * 200 * MS, () -> keepAlive(lease, token));
            }
        }

        void keepAlive(long lease, long token) {
            long sent = host.nanos();
            if (bug != Bug.LOCAL_KEEP_ALIVE) {
                store.keepAlive(lease, ifApplied(_ -> promise(token, sent)));
            } else if (store.localView().lease(lease) != null) {
                promise(token, sent);
            }
        }

        void promise(long token, long sentNanos) {
            promisedNanos.merge(token, sentNanos + TTL_MS * MS, Math::max);
            promisedNanos.forEach(
                    (holder, until) ->
                            acquiredNanos
                                    .tailMap(holder, false)
                                    .values()
                                    .forEach(
                                            next ->
                                                    check(
                                                            next >= until,
                                                            "two holders from "
                                                                    + next / MS
                                                                    + " to "
                                                                    + until / MS
                                                                    + " ms")));
        }

        void check(boolean holds, String message) {
            if (!holds) {
                host.scheduleExternal(0, () -> SimHost.require(false, "%s", message));
            }
        }
    }
}
