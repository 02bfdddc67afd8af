package io.mainstay.messaging.topology.state;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;
import static io.mainstay.messaging.topology.TopologyFixture.autoDelete;
import static io.mainstay.messaging.topology.TopologyFixture.bind;
import static io.mainstay.messaging.topology.TopologyFixture.bindExchange;
import static io.mainstay.messaging.topology.TopologyFixture.declare;
import static io.mainstay.messaging.topology.TopologyFixture.exchange;
import static io.mainstay.messaging.topology.TopologyFixture.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeleteExchange;
import io.mainstay.messaging.api.TopologyChange.DeleteQueue;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyChange.Unbind;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.TopologyFixture;

import org.junit.jupiter.api.Test;

import java.util.Objects;

class ExchangesTest {

    private final TopologyFixture topology = new TopologyFixture();

    @Test
    void eachVirtualHostStartsWithThePredeclaredExchanges() {
        topology.assertApplied(new PutVhost("shop", "the shop"));
        for (String vhost : new String[] {"/", "shop"}) {
            assertThat(Objects.requireNonNull(topology.view().vhost(vhost)).exchanges())
                    .extracting(ExchangeView::name, ExchangeView::type, ExchangeView::internal)
                    .extracting(Object::toString)
                    .containsExactly(
                            "(\"\", \"direct\", false)",
                            "(\"amq.direct\", \"direct\", false)",
                            "(\"amq.fanout\", \"fanout\", false)",
                            "(\"amq.headers\", \"headers\", false)",
                            "(\"amq.match\", \"headers\", false)",
                            "(\"amq.rabbitmq.trace\", \"topic\", true)",
                            "(\"amq.topic\", \"topic\", false)");
        }
    }

    @Test
    void equivalentRedeclarationChangesNothing() {
        assertThat(topology.change(exchange("e", "topic"))).isEqualTo(TopologyUpdate.CHANGED);
        long revision = topology.view().revision();
        assertThat(topology.change(exchange("e", "topic"))).isEqualTo(TopologyUpdate.UNCHANGED);
        assertThat(topology.change(exchange("amq.topic", "topic")))
                .isEqualTo(TopologyUpdate.UNCHANGED);
        assertThat(topology.view().revision()).isEqualTo(revision);
    }

    @Test
    void inequivalenceIsReportedInRabbitmqWording() {
        topology.assertApplied(exchange("e", "fanout"));
        topology.assertRejected(
                exchange("e", "direct"),
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg 'type' for exchange 'e' in vhost '/': received 'direct' but current is 'fanout'");
        topology.assertRejected(
                new DeclareExchange(VHOST, "e", "fanout", false, false, false, FieldTable.EMPTY),
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg 'durable' for exchange 'e' in vhost '/': received 'false' but current is 'true'");
        topology.assertRejected(
                autoDelete("e", "fanout"),
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg 'auto_delete' for exchange 'e' in vhost '/': received 'true' but current is 'false'");
        topology.assertRejected(
                new DeclareExchange(VHOST, "e", "fanout", true, false, true, FieldTable.EMPTY),
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg 'internal' for exchange 'e' in vhost '/': received 'true' but current is 'false'");
        topology.assertRejected(
                exchange("e", "fanout", table("alternate-exchange", "other")),
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg 'alternate-exchange' for exchange 'e' in vhost '/': received the value 'other' of type 'longstr' but current is"
                        + " none");
        assertThat(topology.change(exchange("e", "fanout", table("other", 1))))
                .isEqualTo(TopologyUpdate.UNCHANGED);
    }

    @Test
    void typesNamesAndArgumentsAreChecked() {
        topology.assertRejected(
                exchange("e", "x"), MessagingError.COMMAND_INVALID, "unknown exchange type 'x'");
        topology.assertRejected(
                exchange("amq.mine", "direct"),
                MessagingError.ACCESS_REFUSED,
                "exchange name 'amq.mine' contains reserved prefix 'amq.*'");
        topology.assertRejected(
                exchange("", "direct"),
                MessagingError.ACCESS_REFUSED,
                "operation not permitted on the default exchange");
        topology.assertRejected(
                exchange("e", "direct", table("alternate-exchange", 1)),
                MessagingError.PRECONDITION_FAILED,
                "invalid type 'signedint' for arg 'alternate-exchange' in exchange 'e' in vhost '/'");
        topology.assertRejected(
                exchange("e", "x-delayed-message"),
                MessagingError.PRECONDITION_FAILED,
                "Invalid argument, 'x-delayed-type' must be an existing exchange type");
        topology.assertRejected(
                exchange("e", "x-consistent-hash", table("hash-property", "reply_to")),
                MessagingError.PRECONDITION_FAILED,
                "Unsupported property: reply_to");
        topology.assertRejected(
                new DeclareExchange("no", "e", "direct", true, false, false, FieldTable.EMPTY),
                MessagingError.NOT_FOUND,
                "vhost 'no' not found");
    }

    @Test
    void delayedExchangeRoutesLikeItsDelayedType() {
        topology.assertApplied(
                exchange("e", "x-delayed-message", table("x-delayed-type", "topic")));
        assertThat(topology.vhost().exchange("e"))
                .extracting("type", "routing", "delayed")
                .containsExactly("x-delayed-message", ExchangeView.Routing.TOPIC, true);
    }

    @Test
    void delayedExchangeHasAHiddenQueue() {
        topology.assertApplied(
                exchange("e", "x-delayed-message", table("x-delayed-type", "direct")));
        QueueView own = Objects.requireNonNull(topology.vhost().exchange("e")).delayQueue();
        assertThat(topology.vhost().delayQueues()).containsExactly(own);
        assertThat(topology.vhost().queues()).isEmpty();
        assertThat(topology.vhost().queue("e")).isNull();
        assertThat(topology.restored().vhost().delayQueues()).containsExactly(own);

        topology.assertApplied(new DeleteExchange(VHOST, "e", false));
        assertThat(topology.vhost().delayQueues()).isEmpty();
        topology.assertApplied(
                exchange("e", "x-delayed-message", table("x-delayed-type", "direct")));
        assertThat(topology.vhost().delayQueues())
                .extracting(QueueView::id)
                .doesNotContain(own.id());
    }

    @Test
    void deleteIgnoresAMissingExchangeAndHonoursIfUnused() {
        assertThat(topology.change(new DeleteExchange(VHOST, "e", true)))
                .isEqualTo(TopologyUpdate.UNCHANGED);
        topology.assertApplied(exchange("e", "direct"));
        topology.assertApplied(declare("q"));
        topology.assertApplied(bind("e", "q", "k"));
        topology.assertRejected(
                new DeleteExchange(VHOST, "e", true),
                MessagingError.PRECONDITION_FAILED,
                "exchange 'e' in vhost '/' in use");
        assertThat(topology.change(new DeleteExchange(VHOST, "e", false)))
                .isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.vhost().bindings()).isEmpty();
        assertThat(topology.vhost().bindingsTo("q", false)).isEmpty();
    }

    @Test
    void reservedExchangesCannotBeDeleted() {
        topology.assertRejected(
                new DeleteExchange(VHOST, "", false),
                MessagingError.ACCESS_REFUSED,
                "operation not permitted on the default exchange");
        topology.assertRejected(
                new DeleteExchange(VHOST, "amq.topic", false),
                MessagingError.ACCESS_REFUSED,
                "deletion of system exchange 'amq.topic' in vhost '/' not allowed");
    }

    @Test
    void autoDeleteExchangeIsDeletedWithItsLastOutgoingBinding() {
        topology.assertApplied(autoDelete("e", "direct"));
        topology.assertApplied(declare("q"));
        topology.assertApplied(bind("e", "q", "a"));
        topology.assertApplied(bind("e", "q", "b"));
        topology.assertApplied(new Unbind(VHOST, "e", "q", false, "a", FieldTable.EMPTY));
        assertThat(topology.vhost().exchange("e")).isNotNull();
        topology.assertApplied(new Unbind(VHOST, "e", "q", false, "b", FieldTable.EMPTY));
        assertThat(topology.vhost().exchange("e")).isNull();
    }

    @Test
    void longChainOfAutoDeleteExchangesIsDeletedWithItsQueue() {
        topology.assertApplied(declare("q"));
        int length = 20_000;
        for (int i = 0; i < length; i++) {
            topology.assertApplied(autoDelete("e" + i, "fanout"));
            topology.assertApplied(
                    i == 0 ? bind("e0", "q", "") : bindExchange("e" + i, "e" + (i - 1), ""));
        }
        assertThat(topology.route("e" + (length - 1), "")).containsExactly("q");
        topology.assertApplied(new DeleteQueue(VHOST, "q", topology.queue("q").id()));
        assertThat(topology.vhost().exchanges()).hasSize(7);
        assertThat(topology.vhost().bindings()).isEmpty();
    }
}
