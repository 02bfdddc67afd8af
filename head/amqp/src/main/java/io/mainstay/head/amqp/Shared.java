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
/// @param sockets that are open now
record Shared(
        AmqpHeadConfig config,
        Messaging messaging,
        Authenticator authenticator,
        Clock clock,
        PublishAlarm alarm,
        DirectReplies replies,
        IntSupplier sockets,
        DeliveriesInHand inHand,
        Quotas quotas,
        GoneClients gone,
        FencingTokenValidator fences,
        HalfMessageStore held) {}
