package io.mainstay.kernel.domain;

import io.mainstay.common.NodeServices;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.platform.Platform;

import java.util.function.Supplier;

/// The dependencies that a node provides to a domain (a feature module, such as the registry).
///
/// @param settings the settings of the whole node
/// @param services the APIs that domains provide to each other and to heads
/// @param placement the mapping from names to raft groups
/// @param dataGroups the data groups and their intended replicas
/// @param groups available from [Domain#start] on, since the groups are created with the state
///     machines of all domains
public record DomainContext(
        SettingValues settings,
        Platform platform,
        NodeServices services,
        PlacementMachine placement,
        DataGroupsMachine dataGroups,
        Supplier<RaftGroups> groups) {}
