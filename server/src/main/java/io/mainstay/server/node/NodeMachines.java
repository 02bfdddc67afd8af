package io.mainstay.server.node;

import io.mainstay.common.NodeServices;
import io.mainstay.kernel.cluster.MembersMachine;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.KeyspaceGroupMachine;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.platform.Platform;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.NodeCore.MachineListener;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/// Opens the domains of a node without starting them, and creates the state machines of its replicas.
final class NodeMachines {
    final PlacementMachine placement;
    final DataGroupsMachine dataGroups;
    final KeyspaceGroupMachine keyspaceGroup = new KeyspaceGroupMachine();

    private final RaftGroupsConfig groupsConfig;
    private final Platform platform;
    private final MembersMachine members;
    private final TieredStorage tiers;
    private final List<Domain> domains = new ArrayList<>();
    private final AtomicReference<RaftGroups> opened = new AtomicReference<>();

    NodeMachines(
            NodeConfig config,
            RaftGroupsConfig groupsConfig,
            Platform platform,
            NodeServices services,
            MembersMachine members)
            throws IOException {
        this.groupsConfig = groupsConfig;
        this.platform = platform;
        this.members = members;
        this.tiers = services.get(TieredStorage.class);
        this.placement =
                new PlacementMachine(
                        Placement.initial(groupsConfig.dataGroups(), groupsConfig.serviceGroups()));
        this.dataGroups = new DataGroupsMachine(() -> placement.applied().queues().groups());
        services.register(DataGroupsMachine.class, dataGroups);
        members.setDataGroups(dataGroups::applied);
        DomainContext context =
                new DomainContext(
                        config.values(), platform, services, placement, dataGroups, opened::get);
        for (DomainFactory factory : config.modules().domains()) {
            domains.add(factory.open(context));
        }
    }

    /// Returns the domains in start order.
    List<Domain> domains() {
        return List.copyOf(domains);
    }

    /// See [RaftGroups#open]. Call once.
    RaftGroups openGroups(Journal journal, PeerLink link, MachineListener listener)
            throws IOException {
        RaftGroups groups =
                RaftGroups.open(
                        groupsConfig,
                        platform,
                        journal,
                        group -> {
                            List<StateMachine<?, ?>> all =
                                    tiers.withCatalog(group, machines(group));
                            listener.onCreated(group, all);
                            return all;
                        },
                        movedState(domains),
                        link);
        opened.set(groups);
        return groups;
    }

    private List<StateMachine<?, ?>> machines(GroupInfo group) {
        List<StateMachine<?, ?>> machines = new ArrayList<>();
        if (group.kind() == GroupKind.META) {
            machines.addAll(List.of(placement, members, dataGroups, keyspaceGroup));
        }
        domains.forEach(domain -> machines.addAll(domain.machines(group)));
        return machines;
    }

    private static StateMigration movedState(List<Domain> domains) {
        List<StateMigration> all = domains.stream().map(Domain::movedState).toList();
        return new StateMigration() {
            @Override
            public List<StateMachine<?, ?>> sources(GroupInfo group) {
                return each(moved -> moved.sources(group));
            }

            @Override
            public List<StateMachine<?, ?>> targets(GroupInfo group) {
                return each(moved -> moved.targets(group));
            }

            private List<StateMachine<?, ?>> each(
                    Function<StateMigration, List<StateMachine<?, ?>>> machines) {
                return all.stream().flatMap(moved -> machines.apply(moved).stream()).toList();
            }
        };
    }
}
