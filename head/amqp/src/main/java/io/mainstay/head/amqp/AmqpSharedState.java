package io.mainstay.head.amqp;

import io.mainstay.common.FencingTokenValidator;
import io.mainstay.head.base.Authenticator;
import io.mainstay.messaging.api.HalfMessageStore;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.platform.Clock;

import java.util.function.IntSupplier;

/// What all connections of the head share.
///
/// @param openSockets that are open now
record AmqpSharedState(
        AmqpHeadConfig config,
        Messaging messaging,
        Authenticator authenticator,
        Clock clock,
        PublishAlarm alarm,
        DirectReplyRouter replies,
        IntSupplier openSockets,
        NodeUnackedLimit unackedLimit,
        AmqpConnectionQuotas quotas,
        ConnectionCleanupTracker cleanupTracker,
        FencingTokenValidator fences,
        HalfMessageStore heldMessages) {}
