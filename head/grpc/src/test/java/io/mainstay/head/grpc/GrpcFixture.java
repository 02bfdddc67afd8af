package io.mainstay.head.grpc;

import io.mainstay.access.service.AccessService;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.head.base.AccessAuthenticator;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.registry.balance.ClientBalancer;
import io.mainstay.registry.lease.InstanceProbe;
import io.mainstay.registry.service.RegistryConfig;
import io.mainstay.registry.service.RegistryGroups;
import io.mainstay.registry.service.RegistryService;
import io.mainstay.registry.session.RegistrySessionManager;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/// The gRPC head on a free loopback port, with real domains, raft groups and disk.
final class GrpcFixture implements AutoCloseable {

    static final int MAX_SESSIONS = 50;

    final AccessService access;
    final RegistryService registry;
    final RegistrySessionManager sessions;
    final MemoryTree memory;
    private final SegmentedJournal journal;
    private final RaftGroups groups;
    private final GrpcHead head;

    GrpcFixture(Path directory) throws Exception {
        Platform platform = RealPlatform.at(directory);
        memory = platform.memory();
        journal = SegmentedJournal.open(new JournalConfig(1 << 20, 0), platform);
        AtomicReference<RaftGroups> opened = new AtomicReference<>();
        registry =
                RegistryService.open(
                        platform,
                        new RegistryGroups(
                                opened::get, () -> SlotMap.evenOver(GroupKind.SERVICES, 1)),
                        RegistryConfig.DEFAULT,
                        InstanceProbe.NONE,
                        MemoryTree.ofJvm(0));
        AccessMachine users = new AccessMachine();
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(
                                1, 1, 1, false, Long.MAX_VALUE, Duration.ofHours(1), 16L << 20),
                        platform,
                        journal,
                        group ->
                                switch (group.kind()) {
                                    case META -> List.of(users);
                                    case SERVICES -> List.of(registry.machineFor(group));
                                    case DATA, SCRATCH, SINGLE, KEYSPACE, REGISTRY, KEYS ->
                                            List.of();
                                });
        opened.set(groups);
        groups.start();
        registry.start();
        if (!groups.awaitReady(Duration.ofSeconds(60))) {
            throw new AssertionError("the raft groups were not ready");
        }
        registry.onListenersOpened();
        access =
                AccessService.open(
                        platform, groups.meta(), users, FeatureGate.at(FormatLevel.NEWEST));
        sessions =
                new RegistrySessionManager(
                        registry, registry::evict, platform.clock(), MAX_SESSIONS);
        head =
                GrpcHead.start(
                        new GrpcHeadConfig(
                                "127.0.0.1", 0, null, null, null, groups.clusterId(), "node-1"),
                        registry,
                        sessions,
                        registry.pushEngine(),
                        new ClientBalancer(
                                platform.clock(),
                                new PeerRpc(RpcTransport.STANDALONE),
                                () -> -1,
                                () -> false,
                                _ -> Optional.empty()),
                        () -> false,
                        new AccessAuthenticator(access, false),
                        platform,
                        ProtocolTraffic.untracked("grpc"));
    }

    int port() {
        return head.port();
    }

    @Override
    public void close() throws Exception {
        head.close();
        registry.close();
        groups.close();
        journal.close();
    }
}
