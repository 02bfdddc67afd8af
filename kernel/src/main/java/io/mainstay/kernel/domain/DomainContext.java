package io.mainstay.kernel.domain;

import io.mainstay.common.NodeServices;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.platform.Platform;

import java.util.function.Supplier;

/// What a domain gets from its node.
///
/// @param settings of the whole node
/// @param services what domains offer each other and heads
/// @param placement which group holds what
/// @param groups asked from [Domain#start] on, not before: they are made with the machines of all domains
public record DomainContext(
        SettingValues settings,
        Platform platform,
        NodeServices services,
        PlacementMachine placement,
        Supplier<RaftGroups> groups) {}
