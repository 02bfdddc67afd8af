package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.head.base.Authenticator;
import io.mainstay.platform.Clock;

/// The state that all ZooKeeper connections to one znode tree share.
///
/// @param authenticator authenticates clients if the port requires it
record ZooKeeperHead(
        Coordination coordination,
        ZooKeeperConnectionRegistry connections,
        FourLetterCommands fourLetterCommands,
        SuperUsers superUsers,
        SaslUsers saslUsers,
        Authenticator authenticator,
        ReadOnlyModeTracker readOnlyMode,
        Clock clock) {}
