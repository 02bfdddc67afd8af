package io.mainstay.it.system.load;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.system.check.DeliveryHistory;
import io.mainstay.testkit.NodeProcess;

import jakarta.jms.JMSException;
import jakarta.jms.Session;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Sends each number to several queues in one JMS transaction, and rolls back every third.
final class JmsTransactionLoad extends LoopingLoad {

    private static final int QUEUES = 3;

    private record Ledger(List<String> queues, DeliveryHistory history) {}

    private final Ledger colocated;
    private final Ledger spread;
    private final Ledger withFullQueue;

    JmsTransactionLoad(LoadContext context) throws Exception {
        super(context);
        colocated = declare("jms-one-group", Map.of("x-colocate-with", "jms-one-group-0"));
        spread = declare("jms-across-groups", Map.of());
        withFullQueue =
                declare(
                        "jms-full-queue",
                        Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        repeat(
                "in one raft group",
                JmsTransactionLoad::connect,
                sender -> transact(sender, colocated));
        repeat(
                "across raft groups",
                JmsTransactionLoad::connect,
                sender -> transact(sender, spread));
    }

    private static JmsSender connect(NodeProcess node) throws JMSException {
        return JmsSender.connect(node, Session.SESSION_TRANSACTED);
    }

    /// @param arguments those of all queues but the first
    private Ledger declare(String name, Map<String, Object> arguments) throws Exception {
        List<String> queues = IntStream.range(0, QUEUES).mapToObj(i -> name + "-" + i).toList();
        try (QueueAdmin admin = QueueAdmin.connect(context.nodes().getFirst())) {
            for (int i = 0; i < QUEUES; i++) {
                admin.declare(queues.get(i), i == 0 ? Map.of() : arguments);
            }
        }
        return new Ledger(queues, deliveries(name, queues));
    }

    private static void transact(JmsSender sender, Ledger ledger) throws JMSException {
        int number = ledger.history.begin();
        for (String queue : ledger.queues) {
            sender.send(queue, number, Map.of());
        }
        if (number % 3 == 2) {
            ledger.history.abort(number);
            sender.session().rollback();
        } else {
            sender.session().commit();
            ledger.history.acknowledge(number);
        }
    }

    @Override
    public void verify() throws Exception {
        try (JmsSender sender = connect(context.nodes().getFirst())) {
            transact(sender, withFullQueue);
            assertThatThrownBy(() -> transact(sender, withFullQueue))
                    .isInstanceOf(JMSException.class);
        }
        try (QueueAdmin admin = QueueAdmin.connect(context.nodes().getFirst())) {
            for (Ledger ledger : List.of(colocated, spread, withFullQueue)) {
                for (String queue : ledger.queues) {
                    admin.takeAll(queue, ledger.history);
                }
                ledger.history.checkAll();
                ledger.history.checkAtomicity();
            }
        }
    }
}
