package io.mainstay.head.http.messaging;

import io.mainstay.access.api.AccessControl;
import io.mainstay.head.base.BrokerDefinitions;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.web.CounterRateTracker;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.MqttAdmin;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.api.ScheduledMessages;

import java.util.ArrayList;
import java.util.List;

/// Declares the admin API routes for messaging.
public final class MessagingRoutes {

    private MessagingRoutes() {}

    public static List<AdminRoute> of(AdminContext context) {
        AccessControl access = context.get(AccessControl.class);
        MessagingCallSupport support = new MessagingCallSupport(context.find(Messaging.class));
        CounterRateTracker rates = new CounterRateTracker(context.clock());
        List<AdminRoute> routes = new ArrayList<>();
        routes.addAll(TopologyCalls.routes(support, access));
        routes.addAll(new LimitCalls(access).routes(support));
        routes.addAll(new QueueCalls(rates).routes(support));
        routes.addAll(MessageCalls.routes(support, context.get(PublishAlarm.class)::reason));
        routes.addAll(
                MessageTransferCalls.routes(support, context.get(PublishAlarm.class)::reason));
        routes.addAll(new ConnectionCalls(rates).routes(support));
        routes.addAll(new MqttCalls(() -> context.get(MqttAdmin.class)).routes(support));
        routes.addAll(DurableSubscriptionCalls.routes(support));
        routes.addAll(XaBranchCalls.routes(support));
        routes.addAll(
                new ScheduledMessageCalls(() -> context.get(ScheduledMessages.class))
                        .routes(support));
        routes.addAll(
                new DefinitionCalls(context.find(BrokerDefinitions.class), access, context.ports())
                        .routes());
        return routes;
    }
}
