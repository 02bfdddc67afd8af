package io.mainstay.it.system.load;

import io.mainstay.it.system.check.DeliveryHistory;

import jakarta.jms.JMSException;
import jakarta.jms.Session;

import java.util.List;
import java.util.Map;

/// Sends JMS messages that the broker moves to their queue after a delay.
final class ScheduledMessageLoad extends LoopingLoad {

    private static final String QUEUE = "scheduled";
    private static final long DELAY_MS = 2_000;

    private final DeliveryHistory history;

    ScheduledMessageLoad(LoadContext context) throws Exception {
        super(context);
        history = deliveries("jms-scheduled", List.of(QUEUE));
        try (QueueAdmin admin = QueueAdmin.connect(context.nodes().getFirst())) {
            admin.declare(QUEUE, Map.of());
        }
        repeat("sends", node -> JmsSender.connect(node, Session.AUTO_ACKNOWLEDGE), this::send);
    }

    private void send(JmsSender sender) throws JMSException {
        int number = history.begin();
        sender.send(QUEUE, number, Map.of("AMQ_SCHEDULED_DELAY", DELAY_MS));
        history.acknowledge(number);
    }

    @Override
    public void verify() throws Exception {
        try (QueueAdmin admin = QueueAdmin.connect(context.nodes().getFirst())) {
            context.drain(
                    () -> {
                        admin.takeAll(QUEUE, history);
                        return history.isComplete();
                    });
        }
        history.checkLoss(QUEUE);
        history.checkAtMostOnce(QUEUE);
    }
}
