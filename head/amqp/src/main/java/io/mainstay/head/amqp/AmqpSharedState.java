package io.mainstay.head.amqp;

import io.mainstay.common.FencingTokenValidator;
import io.mainstay.common.backup.CommitGate;
import io.mainstay.head.base.Authenticator;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.client.ClientQuotas;
import io.mainstay.platform.Clock;

import java.util.function.IntSupplier;

/// The services and state shared by all connections of the AMQP listener.
///
/// @param openSockets supplies the current number of open sockets
record AmqpSharedState(
        AmqpHeadConfig config,
        Messaging messaging,
        Authenticator authenticator,
        Clock clock,
        PublishAlarm alarm,
        DirectReplyRouter replies,
        IntSupplier openSockets,
        ClientQuotas quotas,
        ConnectionCleanupTracker cleanupTracker,
        FencingTokenValidator fences,
        HalfMessageStore heldMessages,
        CommitGate commits) {}
