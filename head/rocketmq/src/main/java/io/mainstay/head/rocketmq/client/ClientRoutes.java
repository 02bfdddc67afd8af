package io.mainstay.head.rocketmq.client;

import io.mainstay.head.rocketmq.remoting.RemotingRoutes;
import io.mainstay.head.rocketmq.remoting.RouteTable;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.broker.Broker;

/// Maps the request codes of producers and consumers to their handlers.
public final class ClientRoutes {
    private ClientRoutes() {}

    public static void addTo(
            RemotingRoutes routes, Broker broker, RouteTable routeTable, Clock clock) {
        routes.add(105, new TopicRouteHandler(routeTable, broker.settings().createsTopics()));

        routes.add(10, call -> SendHandler.send(call, SendFields.LONG));
        routes.add(310, call -> SendHandler.send(call, SendFields.SHORT));
        routes.add(320, call -> SendHandler.send(call, SendFields.SHORT));
        routes.add(36, SendHandler::sendBack);
        routes.add(37, SendHandler::endTransaction);
        routes.add(370, SendHandler::recall);
        routes.add(324, new ReplyHandler(SendFields.LONG, clock));
        routes.add(325, new ReplyHandler(SendFields.SHORT, clock));

        routes.add(34, MembershipHandler::heartbeat);
        routes.add(35, MembershipHandler::unregister);
        routes.add(38, MembershipHandler::listConsumers);
        routes.add(46, MembershipHandler::checkFilter);
        routes.add(41, QueueLockHandler::lock);
        routes.add(42, QueueLockHandler::unlock);

        routes.addLongPoll(11, PullHandler::pull);
        routes.addLongPoll(361, PullHandler::pull);
        routes.add(14, OffsetHandler::committed);
        // These clients may take any error for "no offset", and would skip to the end of the queue.
        routes.hideErrors(
                14, request -> request.isBeforeVersion5() || !request.language().equals("JAVA"));
        routes.add(15, OffsetHandler::commit);
        routes.add(29, OffsetHandler::offsetForTime);
        routes.add(30, OffsetHandler::maxOffset);
        routes.add(31, OffsetHandler::minOffset);
    }
}
