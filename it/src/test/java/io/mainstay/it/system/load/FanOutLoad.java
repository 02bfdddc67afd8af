package io.mainstay.it.system.load;

import io.mainstay.it.messaging.ProtocolClient;
import io.mainstay.it.messaging.ProtocolClient.Content;
import io.mainstay.it.messaging.ProtocolClient.Protocol;
import io.mainstay.it.system.check.DeliveryHistory;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Publishes to one topic with each queue protocol, and consumes it with each.
///
/// One more queue is read only at the end. It shows what was stored, without any redeliveries.
final class FanOutLoad extends LoopingLoad {

    private static final String AUDIT = "audit";

    private final Map<Protocol, DeliveryHistory> byPublisher = new EnumMap<>(Protocol.class);

    FanOutLoad(LoadContext context) throws Exception {
        super(context);
        ProtocolClient.subscribeAll(context.nodes().getFirst());
        try (QueueAdmin admin = QueueAdmin.connect(context.nodes().getFirst())) {
            admin.declare(AUDIT, Map.of());
            admin.channel().queueBind(AUDIT, "amq.topic", ProtocolClient.TOPIC);
        }
        List<String> destinations =
                Stream.concat(Stream.of(AUDIT), Stream.of(Protocol.values()).map(Protocol::name))
                        .toList();
        for (Protocol protocol : Protocol.values()) {
            byPublisher.put(protocol, deliveries("from-" + protocol, destinations));
            repeat(
                    protocol + " publishes",
                    node -> protocol.connect(node, false),
                    client -> publish(protocol, client));
            consume(
                    protocol + " deliveries",
                    node -> protocol.connect(node, true),
                    client ->
                            client.receive(
                                    (content, isRedelivery) ->
                                            onArrival(
                                                    protocol.name(),
                                                    content.text(),
                                                    isRedelivery)));
        }
    }

    private void publish(Protocol protocol, ProtocolClient client) throws Exception {
        DeliveryHistory history = byPublisher.get(protocol);
        int number = history.begin();
        String id = protocol + "-" + number;
        client.publish(new Content(id, id, "eu"));
        history.acknowledge(number);
    }

    private void onArrival(String destination, String id, boolean isRedelivery) {
        String[] parts = id.split("-", 2);
        byPublisher
                .get(Protocol.valueOf(parts[0]))
                .onArrival(destination, Integer.parseInt(parts[1]), isRedelivery);
    }

    @Override
    public void verify() throws Exception {
        try (QueueAdmin admin = QueueAdmin.connect(context.nodes().getFirst())) {
            admin.takeAll(AUDIT).forEach(id -> onArrival(AUDIT, id, false));
        }
        context.drain(() -> byPublisher.values().stream().allMatch(DeliveryHistory::isComplete));
        byPublisher.values().forEach(DeliveryHistory::checkAll);
    }
}
