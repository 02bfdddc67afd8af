package io.mainstay.messaging.topology.view;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;
import static io.mainstay.messaging.topology.TopologyFixture.bind;
import static io.mainstay.messaging.topology.TopologyFixture.bindExchange;
import static io.mainstay.messaging.topology.TopologyFixture.declare;
import static io.mainstay.messaging.topology.TopologyFixture.exchange;
import static io.mainstay.messaging.topology.TopologyFixture.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.RoutedMessage;
import io.mainstay.messaging.api.TopologyChange.DeleteQueue;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.topology.TopologyFixture;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

class RoutingTest {

    private final TopologyFixture topology = new TopologyFixture();

    @BeforeEach
    void declareQueues() {
        for (String queue : new String[] {"q1", "q2", "q3"}) {
            topology.assertApplied(declare(queue));
        }
    }

    @Test
    void defaultExchangeRoutesByQueueName() {
        assertThat(topology.route("", "q1")).containsExactly("q1");
        assertThat(topology.route("", "none")).isEmpty();
    }

    @Test
    void aDirectExchangeComparesKeys() {
        topology.assertApplied(bind("amq.direct", "q1", "a"));
        topology.assertApplied(bind("amq.direct", "q2", "a"));
        topology.assertApplied(bind("amq.direct", "q2", "b"));
        assertThat(topology.route("amq.direct", "a")).containsExactly("q1", "q2");
        assertThat(topology.route("amq.direct", "b")).containsExactly("q2");
        assertThat(topology.route("amq.direct", "c")).isEmpty();
    }

    @Test
    void aFanoutReachesEachQueueOnceHoweverOftenItIsBound() {
        topology.assertApplied(bind("amq.fanout", "q1", "a"));
        topology.assertApplied(bind("amq.fanout", "q1", "b"));
        topology.assertApplied(bind("amq.fanout", "q2", ""));
        assertThat(topology.route("amq.fanout", "x")).containsExactly("q1", "q2");
        topology.assertApplied(new DeleteQueue(VHOST, "q1", topology.queue("q1").id()));
        assertThat(topology.route("amq.fanout", "x")).containsExactly("q2");
    }

    @Test
    void queuesThatWereReachedByAnotherKeyAreNotAddedAgain() {
        topology.assertApplied(bind("amq.direct", "q1", "a"));
        topology.assertApplied(bind("amq.direct", "q1", "b"));
        topology.assertApplied(bind("amq.topic", "q1", "#"));
        List<QueueView> into = new ArrayList<>();
        for (String[] way : new String[][] {{"amq.direct", "a"}, {"amq.direct", "b"}, {"", "q1"}}) {
            route(way[0], way[1], into);
        }
        route("amq.topic", "anything", into);
        assertThat(into).containsExactly(topology.queue("q1"));
    }

    private void route(String exchange, String key, List<QueueView> into) {
        topology.vhost()
                .route(
                        Objects.requireNonNull(topology.vhost().exchange(exchange)),
                        key,
                        () -> FieldTable.EMPTY,
                        into);
    }

    @Test
    void aHeadersExchangeComparesArgumentsWithHeaders() {
        FieldTable both = table("colour", "red").with("size", 5);
        topology.assertApplied(bind("amq.headers", "q1", "", both.with("x-match", "all")));
        topology.assertApplied(bind("amq.headers", "q2", "", both.with("x-match", "any")));
        topology.assertApplied(
                bind("amq.headers", "q3", "", table("colour", FieldValue.Void.VOID)));
        assertThat(topology.route("amq.headers", "", table("colour", "red").with("size", 5L)))
                .containsExactly("q1", "q2", "q3");
        assertThat(topology.route("amq.headers", "", table("size", (byte) 5)))
                .containsExactly("q2");
        assertThat(topology.route("amq.headers", "", table("colour", "blue")))
                .containsExactly("q3");
        assertThat(topology.route("amq.headers", "", FieldTable.EMPTY)).isEmpty();
    }

    @Test
    void xArgumentsAreIgnoredUnlessMatchIsWithX() {
        FieldTable request = table("x-kind", "a").with("k", "v");
        topology.assertApplied(bind("amq.headers", "q1", "", request.with("x-match", "all")));
        topology.assertApplied(
                bind("amq.headers", "q2", "", request.with("x-match", "all-with-x")));
        topology.assertApplied(
                bind("amq.headers", "q3", "", table("x-kind", "a").with("x-match", "any-with-x")));
        assertThat(topology.route("amq.headers", "", table("k", "v"))).containsExactly("q1");
        assertThat(topology.route("amq.headers", "", request)).containsExactly("q1", "q2", "q3");
    }

    @Test
    void emptyBindingMatchesWithAllButNotWithAny() {
        topology.assertApplied(bind("amq.headers", "q1", "", FieldTable.EMPTY));
        topology.assertApplied(bind("amq.headers", "q2", "", table("x-match", "any")));
        assertThat(topology.route("amq.headers", "")).containsExactly("q1");
    }

    @Test
    void exchangeBindingsAreFollowedAndCyclesTerminate() {
        topology.assertApplied(exchange("a", "direct"));
        topology.assertApplied(exchange("b", "fanout"));
        topology.assertApplied(exchange("c", "topic"));
        topology.assertApplied(bindExchange("a", "b", "k.x"));
        topology.assertApplied(bindExchange("b", "c", ""));
        topology.assertApplied(bindExchange("c", "a", "#"));
        topology.assertApplied(bind("a", "q1", "k.x"));
        topology.assertApplied(bind("b", "q1", ""));
        topology.assertApplied(bind("c", "q2", "k.*"));
        assertThat(topology.route("a", "k.x")).containsExactly("q1", "q2");
        assertThat(topology.route("b", "other")).containsExactly("q1");
        assertThat(topology.route("a", "other")).isEmpty();
    }

    @Test
    void unroutableMessagesGoToTheAlternateExchange() {
        topology.assertApplied(exchange("first", "direct", table("alternate-exchange", "second")));
        topology.assertApplied(exchange("second", "direct", table("alternate-exchange", "third")));
        topology.assertApplied(exchange("third", "fanout", table("alternate-exchange", "first")));
        topology.assertApplied(bind("first", "q1", "1"));
        topology.assertApplied(bind("second", "q2", "2"));
        assertThat(topology.route("first", "1")).containsExactly("q1");
        assertThat(topology.route("first", "2")).containsExactly("q2");
        assertThat(topology.route("first", "3")).isEmpty();
        topology.assertApplied(bind("third", "q3", ""));
        assertThat(topology.route("first", "3")).containsExactly("q3");
    }

    @Test
    void missingAlternateExchangeIsIgnored() {
        topology.assertApplied(exchange("first", "topic", table("alternate-exchange", "none")));
        assertThat(topology.route("first", "1")).isEmpty();
    }

    @Test
    void aConsistentHashSpreadsByWeightAndMovesLittle() {
        topology.assertApplied(exchange("c", "x-consistent-hash"));
        topology.assertApplied(bind("c", "q1", "10"));
        topology.assertApplied(bind("c", "q2", "20"));
        topology.assertApplied(bind("c", "q2", "5"));
        Map<String, String> before = spread(3_000);
        assertThat(count(before, "q1")).isBetween(850L, 1_150L);
        assertThat(count(before, "q2")).isBetween(1_850L, 2_150L);
        topology.assertApplied(bind("c", "q3", "30"));
        Map<String, String> after = spread(3_000);
        assertThat(count(after, "q3")).isBetween(1_350L, 1_650L);
        after.forEach(
                (key, queue) -> {
                    if (!queue.equals("q3")) {
                        assertThat(queue).isEqualTo(before.get(key));
                    }
                });
    }

    private Map<String, String> spread(int keys) {
        Map<String, String> queues = new HashMap<>();
        for (int i = 0; i < keys; i++) {
            List<String> reached = topology.route("c", "key" + i);
            assertThat(reached).hasSize(1);
            queues.put("key" + i, reached.getFirst());
        }
        return queues;
    }

    private static long count(Map<String, String> queues, String queue) {
        return queues.values().stream().filter(queue::equals).count();
    }

    @Test
    void consistentHashCanUseAHeaderOrAProperty() {
        topology.assertApplied(
                exchange("h", "x-consistent-hash", table("hash-header", "customer")));
        topology.assertApplied(
                exchange("p", "x-consistent-hash", table("hash-property", "message_id")));
        for (String exchange : new String[] {"h", "p"}) {
            for (String queue : new String[] {"q1", "q2", "q3"}) {
                topology.assertApplied(bind(exchange, queue, "10"));
            }
        }
        List<String> ofOne = topology.route("h", "a", table("customer", 17));
        assertThat(topology.route("h", "b", table("customer", 17L))).isEqualTo(ofOne);
        assertThat(topology.route("h", "b")).hasSize(1);
        boolean different = false;
        for (int i = 0; i < 20; i++) {
            String id = "id" + i;
            List<String> reached = property(id);
            assertThat(reached).hasSize(1).isEqualTo(property(id));
            different |= !reached.equals(property("id0"));
        }
        assertThat(different).isTrue();
    }

    private List<String> property(String messageId) {
        List<QueueView> into = new ArrayList<>();
        RoutedMessage message =
                new RoutedMessage() {
                    @Override
                    public String property(String name) {
                        assertThat(name).isEqualTo("message_id");
                        return messageId;
                    }

                    @Override
                    public FieldTable get() {
                        return FieldTable.EMPTY;
                    }
                };
        topology.vhost()
                .route(
                        Objects.requireNonNull(topology.vhost().exchange("p")),
                        "key",
                        message,
                        into);
        return into.stream().map(QueueView::name).toList();
    }

    @Test
    void headersAreDecodedOnlyIfAnExchangeNeedsThem() {
        topology.assertApplied(bind("amq.topic", "q1", "#"));
        topology.assertApplied(bindExchange("amq.topic", "amq.fanout", "#"));
        topology.assertApplied(bind("amq.fanout", "q2", ""));
        List<QueueView> into = new ArrayList<>();
        topology.vhost()
                .route(
                        Objects.requireNonNull(topology.vhost().exchange("amq.topic")),
                        "k",
                        () -> {
                            throw new AssertionError("nobody looks at headers here");
                        },
                        into);
        assertThat(into).extracting(QueueView::name).containsExactlyInAnyOrder("q1", "q2");
    }

    @Test
    void routingByKeyToQueuesDoesNotAllocate() {
        topology.assertApplied(bind("amq.direct", "q1", "a"));
        topology.assertApplied(bind("amq.fanout", "q1", ""));
        topology.assertApplied(bind("amq.fanout", "q2", ""));
        List<QueueView> into = new ArrayList<>(16);
        var vhost = topology.vhost();
        var ways =
                List.of(
                        Objects.requireNonNull(vhost.exchange("amq.direct")),
                        Objects.requireNonNull(vhost.exchange("amq.fanout")),
                        Objects.requireNonNull(vhost.exchange("")));
        long before = 0;
        for (int round = 0; round < 30_000; round++) {
            if (round == 20_000) {
                before = allocatedBytes();
            }
            for (int way = 0; way < 3; way++) {
                into.clear();
                vhost.route(ways.get(way), way == 2 ? "q3" : "a", () -> FieldTable.EMPTY, into);
            }
        }
        // 30,000 messages were routed; the measurement itself allocates a few hundred bytes.
        assertThat(allocatedBytes() - before).isLessThan(30_000);
        assertThat(into).hasSize(1);
    }

    private static long allocatedBytes() {
        return ((com.sun.management.ThreadMXBean)
                        java.lang.management.ManagementFactory.getThreadMXBean())
                .getCurrentThreadAllocatedBytes();
    }
}
