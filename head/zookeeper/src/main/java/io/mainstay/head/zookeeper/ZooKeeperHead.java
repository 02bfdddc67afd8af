package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.head.base.Authenticator;
import io.mainstay.platform.Clock;

/// What all connections of the head share.
///
/// @param authenticator who a client of a closed port is
record ZooKeeperHead(
        Coordination coordination,
        ZooKeeperConnectionRegistry connections,
        FourLetterCommands fourLetterCommands,
        SuperUsers superUsers,
        SaslUsers saslUsers,
        Authenticator authenticator,
        ReadOnlyModeTracker readOnlyMode,
        Clock clock) {}
