package io.mainstay.kernel.tier;

import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.sim.SimObjectStore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/// Tiers the payloads of [OwnedLogsMachine] to a faulty store. A read returns the right bytes, or
/// asks for a retry. Once the faults end, every leader reads everything, and the store has no orphan.
final class TierWorkload implements SimWorkload {

    static final int CHUNK_BYTES = 4_000;

    private static final int MS = 1_000_000;
    private static final TierConfig CONFIG = new TierConfig(3_000, 100, 200, 8_000);
    private static final Map<Long, TierPolicy> POLICIES =
            Map.of(0L, new TierPolicy(0, -1, -1, -1), 1L, new TierPolicy(-1, 2_000, -1, -1));

    static final class Counts {
        long remoteReads;
        long retries;
        long droppedLocally;
    }

    private record Machines(OwnedLogsMachine logs, TierMachine catalog) {}

    private record Node(TieredStorage storage, Map<Integer, Machines> groups) {}

    private final Counts counts;
    private final UnaryOperator<ObjectStore> plant;
    private final Map<SimHost, Node> nodes = new LinkedHashMap<>();
    private final Set<Integer> unsettled = new TreeSet<>();
    private SimObjectStore store;
    private boolean healed;
    private String pendingWork = "";

    TierWorkload(Counts counts, UnaryOperator<ObjectStore> plant) {
        this.counts = counts;
        this.plant = plant;
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        if (store == null) {
            store = new SimObjectStore(new SplittableRandom(host.random().nextLong()));
        }
        Node node =
                nodes.computeIfAbsent(
                        host,
                        _ ->
                                new Node(
                                        new TieredStorage(
                                                plant.apply(store),
                                                CONFIG,
                                                host.platform(),
                                                host.eventLoop(MS)),
                                        new TreeMap<>()));
        OwnedLogsMachine logs = new OwnedLogsMachine();
        List<StateMachine<?, ?>> all = node.storage.withCatalog(GroupInfo.of(group), List.of(logs));
        if (all.getLast() instanceof TierMachine catalog) {
            node.groups.put(group, new Machines(logs, catalog));
            unsettled.add(group);
        }
        return all;
    }

    @Override
    public void onNodeStarted(SimHost host) {
        Node node = nodes.get(host);
        node.storage.setPolicies(MachineId.LOGS, POLICIES::get);
        node.storage.start(
                host.startRuntime(new PeerRpc(RpcTransport.STANDALONE), UnaryOperator.identity()));
        node.storage.startUploads("c", host.eventLoop(20 * MS));
        host.every(
                150 * MS,
                () -> {
                    double faultRate = healed ? 0 : host.random().nextInt(12) == 0 ? 1 : 0.04;
                    // Pages are cached, so few reads reach the store. The first one meets an
                    // outage.
                    store.setFaultRate(counts.retries == 0 && !healed ? 1 : faultRate);
                    node.groups.forEach(
                            (group, machines) -> {
                                if (host.leadingTerm(group) >= 0) {
                                    check(host.group(group), machines);
                                }
                            });
                    store.setFaultRate(faultRate);
                });
    }

    private void check(RaftGroup group, Machines machines) {
        boolean complete = true;
        for (OwnedLogsMachine.Item item : machines.logs.items) {
            complete &= isReadable(group, machines.logs, item);
        }
        List<String> used =
                machines.catalog.owners().values().stream()
                        .flatMap(segments -> segments.all().stream())
                        .map(RemoteSegment::key)
                        .sorted()
                        .toList();
        List<String> stored = store.keys("c/segments/" + group.id() + "/");
        if (healed && complete && stored.equals(used) && machines.catalog.garbage().isEmpty()) {
            unsettled.remove(group.id());
        } else {
            pendingWork = "all readable: " + complete + ", used " + used + ", stored " + stored;
        }
    }

    private boolean isReadable(RaftGroup group, OwnedLogsMachine logs, OwnedLogsMachine.Item item) {
        try {
            ByteBuffer payload =
                    logs.tier.payloads(item.owner(), group).read(item.address(), item.bytes());
            SimHost.require(payload.hashCode() == item.hash(), "wrong bytes for %s", item);
        } catch (RemoteReadException e) {
            counts.retries++;
            return false;
        } catch (IOException e) {
            SimHost.require(false, "%s is lost: %s", item, e);
        }
        if (logs.isEvicted(item)) {
            counts.remoteReads++;
            try {
                group.payloads().read(item.address(), item.bytes());
            } catch (IOException e) {
                counts.droppedLocally++;
            }
        }
        return true;
    }

    @Override
    public Command command(int group, long number, RandomGenerator random) {
        byte[] payload = new byte[1 + random.nextInt(1_000)];
        random.nextBytes(payload);
        return new Command(
                MachineId.LOGS,
                1,
                OwnedLogsMachine.command(
                        number, random.nextInt(4), random.nextInt(150) == 0 ? 0 : 30, payload));
    }

    @Override
    public Large large(long number, RandomGenerator random) {
        if (random.nextInt(40) != 0) {
            return null;
        }
        byte[] payload = new byte[CHUNK_BYTES + random.nextInt(2 * CHUNK_BYTES)];
        random.nextBytes(payload);
        byte[] hash =
                ByteBuffer.allocate(Integer.BYTES)
                        .putInt(ByteBuffer.wrap(payload).hashCode())
                        .array();
        return new Large(
                new Command(MachineId.LOGS, 1, OwnedLogsMachine.command(number, 1, 30, hash)),
                ByteBuffer.wrap(payload));
    }

    @Override
    public boolean repeatsCommands() {
        return true;
    }

    @Override
    public void onHealed() {
        healed = true;
    }

    @Override
    public boolean isSettled() {
        return unsettled.isEmpty();
    }

    @Override
    public String describePendingWork() {
        return pendingWork;
    }
}
