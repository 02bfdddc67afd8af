package io.mainstay.kv.service;

import io.mainstay.common.Check;
import io.mainstay.common.KnownNamespaces;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.NodeServices;
import io.mainstay.common.Result;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.common.setting.Setting;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kv.api.KvStores;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.command.KvCommand;
import io.mainstay.kv.command.KvLimits;
import io.mainstay.kv.state.KvMachine;
import io.mainstay.kv.view.KvState;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/// Plugs the key-value stores into a node. They are stored in the first services group, which every
/// node hosts.
public final class KvDomain implements Domain {

    private static final int GROUP = GroupKind.SERVICES.id(1);

    /// Bounds snapshots, and the cost of a read at an old revision, on a large heap.
    private static final long MAX_DEFAULT_HISTORY_BYTES = 64L << 20;

    private static final Setting MAX_BYTES =
            Setting.number(
                    "kv.max-bytes",
                    "0",
                    "bytes",
                    0,
                    1L << 40,
                    "Max size of all etcd and Consul keys and leases, counted as their content plus 128 bytes per key. Above it, writes that add data are rejected. 0 means no limit of its own. All stored state shares memory.state-bytes.");
    private static final Setting HISTORY_BYTES =
            Setting.number(
                    "kv.history-bytes",
                    "0",
                    "bytes",
                    0,
                    1L << 40,
                    "Max size of the past revisions of etcd and Consul keys. Above it, the oldest are compacted. 0 means a sixteenth of the smallest heap, up to 64 MiB.");

    private final KvMachine machine = new KvMachine();
    private final DomainContext context;
    private @Nullable KvService service;

    private KvDomain(DomainContext context) {
        this.context = context;
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return List.of(MAX_BYTES, HISTORY_BYTES);
            }

            @Override
            public Domain open(DomainContext context) {
                return new KvDomain(context);
            }
        };
    }

    @Override
    public String name() {
        return "kv";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return group.id() == GROUP ? List.of(machine) : List.of();
    }

    @Override
    public void start(RaftGroups groups) {
        NodeServices services = context.services();
        StoreMemory live = measure(StoreKind.KV, KvState::liveBytes, KvView::liveBytes);
        StoreMemory history =
                measure(
                        StoreKind.KV_HISTORY,
                        KvState::historyBytes,
                        view -> view.history().usedBytes());
        long maxHistory =
                context.settings().number(HISTORY_BYTES.key()) == 0
                        ? MAX_DEFAULT_HISTORY_BYTES
                        : Long.MAX_VALUE;
        service =
                new KvService(
                        machine,
                        groups.group(GROUP),
                        context.platform(),
                        services.get(PeerRpc.class),
                        services.get(ServiceRuntime.class),
                        () ->
                                new KvLimits(
                                        live.limitBytes(),
                                        Math.min(maxHistory, history.limitBytes())));
        service.enforce(services.get(NamespaceQuota.Lookup.class).of("kv-bytes"));
        services.register(KvStores.class, service);
        var cleaner =
                new DeletedStoreCleaner(
                        service, services.get(KnownNamespaces.class), context.placement());
        services.get(ServiceRuntime.class).every(DeletedStoreCleaner.TICK, cleaner::tick);
    }

    private StoreMemory measure(
            StoreKind kind, ToLongFunction<KvState> total, ToLongFunction<KvView> each) {
        StoreMemory memory = context.services().get(MemoryTree.class).store(kind);
        memory.configure(context.settings().number(kind.setting()));
        memory.measureWith(() -> total.applyAsLong(machine.state()));
        memory.measureNamespacesWith(
                sink ->
                        machine.state()
                                .stores()
                                .forEach(
                                        (id, view) ->
                                                sink.accept(
                                                        id.namespace(), each.applyAsLong(view))));
        return memory;
    }

    /// Skips the lost revisions, which clients use as fencing tokens, and compacts the history, so that
    /// watchers read again. Leases get their full TTL; their ids are random.
    @Override
    public void afterRestore() throws IOException {
        CompletableFuture<Result<?>> result = new CompletableFuture<>();
        service().submit(new KvCommand.SkipRevisions(), true, result::complete);
        if (!result.join().isApplied()) {
            throw new IOException(
                    "cannot advance the revisions of keys after the restore: "
                            + result.join().message());
        }
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        meters.gauge(
                Metric.of("mainstay.kv.keys", "Keys of etcd and Consul"),
                () -> sum(view -> view.entries().size()));
        meters.gauge(
                Metric.of("mainstay.kv.leases", "etcd leases and Consul sessions"),
                () -> sum(view -> view.leases().size()));
        meters.gauge(
                Metric.of("mainstay.kv.watches", "Watches of etcd and Consul keys on this node"),
                () -> service().watches().count());
        meters.counter(
                Metric.of(
                        "mainstay.kv.expirations",
                        "Leases that this node has expired as the leader"),
                () -> service().leases().expiredCount());
    }

    @Override
    public Map<String, Object> overview() {
        return Map.of(
                "keys",
                sum(view -> view.entries().size()),
                "leases",
                sum(view -> view.leases().size()));
    }

    private long sum(ToLongFunction<KvView> metric) {
        return machine.state().stores().values().stream().mapToLong(metric).sum();
    }

    private KvService service() {
        return Check.present(service, "The key-value domain is not started");
    }

    @Override
    public void close() {
        // The service runtime stops the periodic tasks.
    }
}
