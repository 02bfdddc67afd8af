package io.mainstay.messaging.topology.state;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;
import static io.mainstay.messaging.topology.TopologyFixture.bind;
import static io.mainstay.messaging.topology.TopologyFixture.bindExchange;
import static io.mainstay.messaging.topology.TopologyFixture.declare;
import static io.mainstay.messaging.topology.TopologyFixture.exchange;
import static io.mainstay.messaging.topology.TopologyFixture.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyChange.Unbind;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.TopologyFixture;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BindingsTest {

    private final TopologyFixture topology = new TopologyFixture();

    @BeforeEach
    void declareBoth() {
        topology.assertApplied(exchange("e", "direct"));
        topology.assertApplied(declare("q"));
    }

    @Test
    void duplicateBindingIsStoredOnce() {
        assertThat(topology.change(bind("e", "q", "k"))).isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.change(bind("e", "q", "k"))).isEqualTo(TopologyUpdate.UNCHANGED);
        assertThat(topology.change(bind("e", "q", "k", table("a", 1))))
                .isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.vhost().bindings()).hasSize(2);
        assertThat(topology.route("e", "k")).containsExactly("q");
    }

    @Test
    void sourceAndDestinationMustExist() {
        topology.assertRejected(
                bind("none", "nor this", "k"),
                MessagingError.NOT_FOUND,
                "no exchange 'none' in vhost '/'");
        topology.assertRejected(
                bind("e", "none", "k"), MessagingError.NOT_FOUND, "no queue 'none' in vhost '/'");
        topology.assertRejected(
                bindExchange("e", "none", "k"),
                MessagingError.NOT_FOUND,
                "no exchange 'none' in vhost '/'");
    }

    @Test
    void nothingIsBoundToTheDefaultExchange() {
        String not = "operation not permitted on the default exchange";
        topology.assertRejected(bind("", "q", "k"), MessagingError.ACCESS_REFUSED, not);
        topology.assertRejected(bindExchange("e", "", "k"), MessagingError.ACCESS_REFUSED, not);
        topology.assertRejected(
                new Unbind(VHOST, "", "q", false, "q", FieldTable.EMPTY),
                MessagingError.ACCESS_REFUSED,
                not);
    }

    @Test
    void removingAMissingBindingSucceeds() {
        topology.assertApplied(bind("e", "q", "k"));
        assertThat(topology.change(new Unbind(VHOST, "e", "q", false, "other", FieldTable.EMPTY)))
                .isEqualTo(TopologyUpdate.UNCHANGED);
        assertThat(topology.change(new Unbind(VHOST, "e", "q", false, "k", table("a", 1))))
                .isEqualTo(TopologyUpdate.UNCHANGED);
        assertThat(topology.change(new Unbind(VHOST, "e", "q", false, "k", FieldTable.EMPTY)))
                .isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.route("e", "k")).isEmpty();
    }

    @Test
    void bindingInvalidForTheExchangeTypeIsRejected() {
        topology.assertApplied(exchange("h", "headers"));
        topology.assertApplied(exchange("c", "x-consistent-hash"));
        topology.assertRejected(
                bind("h", "q", "", table("x-match", "some")),
                MessagingError.PRECONDITION_FAILED,
                "Invalid x-match field value <<\"some\">>; expected all, any, all-with-x, or any-with-x");
        topology.assertRejected(
                bind("h", "q", "", table("x-match", 1)),
                MessagingError.PRECONDITION_FAILED,
                "Invalid x-match field type signedint (value 1); expected longstr");
        topology.assertRejected(
                bind("c", "q", "many"),
                MessagingError.PRECONDITION_FAILED,
                "The binding key must be an integer: <<\"many\">>");
        topology.assertRejected(
                bind("c", "q", "0"),
                MessagingError.PRECONDITION_FAILED,
                "The binding key must be greater than 0");
        topology.assertRejected(
                bind("c", "q", "10001"),
                MessagingError.PRECONDITION_FAILED,
                "The binding key must not exceed 10000");
        topology.assertApplied(bind("c", "q", "10000"));
    }

    @Test
    void bindingsAreListedFromBothEndsInDeclarationOrder() {
        topology.assertApplied(bind("e", "q", "b"));
        topology.assertApplied(bind("e", "q", "a"));
        topology.assertApplied(bind("amq.topic", "q", "#"));
        topology.assertApplied(bindExchange("e", "amq.topic", "x"));
        assertThat(topology.vhost().bindingsFrom("e"))
                .extracting(BindingView::routingKey)
                .containsExactly("b", "a", "x");
        assertThat(topology.vhost().bindingsTo("q", false))
                .extracting(BindingView::routingKey)
                .containsExactly("#", "b", "a");
        assertThat(topology.vhost().bindingsTo("amq.topic", true)).hasSize(1);
        assertThat(topology.vhost().bindings()).hasSize(4);
        assertThat(topology.vhost().bindingsFrom("")).isEmpty();
    }

    @Test
    void bindingHasAUniqueUrlSafePropertiesKey() {
        topology.assertApplied(bind("e", "q", ""));
        topology.assertApplied(bind("e", "q", "a b/#~"));
        topology.assertApplied(bind("e", "q", "", table("a", 1)));
        topology.assertApplied(bind("e", "q", "", table("a", 2)));
        assertThat(topology.vhost().bindingsFrom("e"))
                .extracting(BindingView::propertiesKey)
                .doesNotHaveDuplicates()
                .contains("~", "a+b%2F%23%7E")
                .allMatch(key -> key.matches("[A-Za-z0-9+%_.~-]+"));
    }
}
