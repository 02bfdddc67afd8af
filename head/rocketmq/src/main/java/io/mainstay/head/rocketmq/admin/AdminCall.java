package io.mainstay.head.rocketmq.admin;

import io.mainstay.head.rocketmq.remoting.RouteTable;
import io.mainstay.head.rocketmq.wire.MessageCodec;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.rocketmq.admin.AdminSession;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.rocketmq.broker.BrokerSession;
import io.mainstay.topics.api.TopicView;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;

/// An administrative request, on a thread that may block.
///
/// @param isPrimary whether this node speaks for the cluster. Clients send some requests to every
///     broker of a route and add up the responses, so the other nodes respond with nothing
/// @param primary the address of that node
record AdminCall(RemotingCommand request, AdminSession admin, boolean isPrimary, String primary) {

    /// The primary is the reachable node with the lowest id, or this one if the route has only one address.
    ///
    /// @param route the distinct addresses of this node and the other reachable ones
    static AdminCall of(RemotingCommand request, AdminSession admin, Collection<String> route) {
        SortedMap<Integer, String> others = admin.broker().remoteEndpoints(RouteTable.BROKER_PORT);
        var lowest = others.headMap(admin.broker().nodeId()).firstEntry();
        if (lowest != null && route.size() > 1) {
            return new AdminCall(request, admin, false, lowest.getValue());
        }
        String own =
                route.stream()
                        .filter(address -> !others.containsValue(address))
                        .findFirst()
                        .orElse(route.iterator().next());
        return new AdminCall(request, admin, true, own);
    }

    BrokerSession user() {
        return admin.user();
    }

    /// Authorizes an operation on the topic that the request names.
    TopicView topic(byte operation) {
        return admin.topic(operation, request.text("topic"));
    }

    /// `mqadmin` finds a message's consumer offsets only if its store host is in the cluster list.
    byte[] encode(List<StoredMessage> messages) {
        int colon = primary.lastIndexOf(':');
        InetSocketAddress host =
                new InetSocketAddress(
                        primary.substring(0, colon),
                        Integer.parseInt(primary.substring(colon + 1)));
        return MessageCodec.encode(
                messages, host.isUnresolved() ? new InetSocketAddress(host.getPort()) : host);
    }
}
