package io.mainstay.messaging.topology.state;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;
import static io.mainstay.messaging.topology.TopologyFixture.bind;
import static io.mainstay.messaging.topology.TopologyFixture.declare;
import static io.mainstay.messaging.topology.TopologyFixture.exchange;
import static io.mainstay.messaging.topology.TopologyFixture.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueSettings.Overflow;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeletePolicy;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.TopologyFixture;
import io.mainstay.messaging.topology.rules.TopologyChangeRules;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class PoliciesTest {

    private final TopologyFixture topology = new TopologyFixture();

    private static PutPolicy policy(String name, String pattern, FieldTable definition) {
        return new PutPolicy(VHOST, name, pattern, "all", 0, definition, false);
    }

    private static PutPolicy operator(String name, FieldTable definition) {
        return new PutPolicy(VHOST, name, "", "queues", 0, definition, true);
    }

    private QueueSettings settings(String queue) {
        return topology.queue(queue).settings();
    }

    @Test
    void policyAppliesToExistingAndNewQueues() {
        topology.assertApplied(declare("orders.1"));
        topology.assertApplied(declare("other"));
        topology.assertApplied(policy("p", "^orders", table("max-length", 5)));
        topology.assertApplied(declare("orders.2"));
        for (String name : new String[] {"orders.1", "orders.2"}) {
            assertThat(settings(name).maxLength()).isEqualTo(5);
            assertThat(topology.queue(name).policy()).isEqualTo("p");
            assertThat(topology.view().queue(topology.queue(name).id()))
                    .isEqualTo(topology.queue(name));
        }
        assertThat(topology.queue("other").settings()).isEqualTo(QueueSettings.DEFAULT);
        topology.assertApplied(new DeletePolicy(VHOST, "p", false));
        assertThat(topology.queue("orders.1").settings()).isEqualTo(QueueSettings.DEFAULT);
        assertThat(topology.queue("orders.1").policy()).isEmpty();
    }

    @Test
    void routesLeadToTheUpdatedQueueView() {
        topology.assertApplied(declare("q"));
        topology.assertApplied(exchange("h", "headers"));
        topology.assertApplied(exchange("c", "x-consistent-hash"));
        topology.assertApplied(bind("amq.direct", "q", "k"));
        topology.assertApplied(bind("amq.fanout", "q", "k"));
        topology.assertApplied(bind("amq.topic", "q", "k.#"));
        topology.assertApplied(bind("h", "q", ""));
        topology.assertApplied(bind("c", "q", "1"));
        topology.assertApplied(policy("p", "", table("max-length", 5)));
        for (String name : new String[] {"amq.direct", "amq.fanout", "amq.topic", "h", "c", ""}) {
            List<QueueView> into = new ArrayList<>();
            topology.vhost()
                    .route(
                            topology.vhost().exchange(name),
                            name.isEmpty() ? "q" : "k",
                            () -> FieldTable.EMPTY,
                            into);
            assertThat(into).as(name).containsExactly(topology.queue("q"));
        }
    }

    @Test
    void highestPriorityWinsAndTiesGoToTheFirstName() {
        topology.assertApplied(declare("q"));
        topology.assertApplied(policy("b", "q", table("max-length", 1)));
        topology.assertApplied(policy("a", "q", table("max-length", 2)));
        assertThat(topology.queue("q").policy()).isEqualTo("a");
        topology.assertApplied(
                new PutPolicy(VHOST, "c", "q", "queues", 9, table("message-ttl", 3), false));
        assertThat(topology.queue("q").policy()).isEqualTo("c");
        assertThat(settings("q").maxLength()).isEqualTo(QueueSettings.NONE);
        assertThat(settings("q").messageTtlMs()).isEqualTo(3);
    }

    @Test
    void policyHonoursApplyTo() {
        topology.assertApplied(declare("classic"));
        topology.assertApplied(declare("quorum", table("x-queue-type", "quorum")));
        topology.assertApplied(declare("stream", table("x-queue-type", "stream")));
        topology.assertApplied(exchange("x", "direct"));
        FieldTable bytes = table("max-length-bytes", 7);
        for (String applyTo :
                new String[] {
                    "all", "queues", "exchanges", "classic_queues", "quorum_queues", "streams"
                }) {
            topology.assertApplied(new PutPolicy(VHOST, "p", "", applyTo, 0, bytes, false));
            boolean all = applyTo.equals("all");
            boolean queues = all || applyTo.equals("queues");
            assertThat(topology.queue("classic").policy().equals("p"))
                    .isEqualTo(queues || applyTo.equals("classic_queues"));
            assertThat(topology.queue("quorum").policy().equals("p"))
                    .isEqualTo(queues || applyTo.equals("quorum_queues"));
            assertThat(topology.queue("stream").policy().equals("p"))
                    .isEqualTo(queues || applyTo.equals("streams"));
            assertThat(topology.vhost().exchange("x").policy().equals("p"))
                    .isEqualTo(all || applyTo.equals("exchanges"));
        }
    }

    @Test
    void policyWithAnUnsupportedKeyDoesNotApplyToThatQueueType() {
        topology.assertApplied(declare("classic"));
        topology.assertApplied(declare("quorum", table("x-queue-type", "quorum")));
        topology.assertApplied(policy("p", "", table("delivery-limit", 3).with("max-length", 4)));
        assertThat(topology.queue("classic").policy()).isEmpty();
        assertThat(settings("classic").maxLength()).isEqualTo(QueueSettings.NONE);
        assertThat(settings("quorum").deliveryLimit()).isEqualTo(3);
    }

    @Test
    void lowerOfTwoLimitsWins() {
        topology.assertApplied(declare("q", table("x-message-ttl", 100).with("x-max-length", 10)));
        topology.assertApplied(policy("p", "", table("message-ttl", 50).with("max-length", 20)));
        assertThat(settings("q").messageTtlMs()).isEqualTo(50);
        assertThat(settings("q").maxLength()).isEqualTo(10);
        topology.assertApplied(operator("o", table("max-length", 5).with("expires", 1000)));
        assertThat(settings("q").maxLength()).isEqualTo(5);
        assertThat(settings("q").expiresMs()).isEqualTo(1000);
        assertThat(topology.queue("q").operatorPolicy()).isEqualTo("o");
    }

    @Test
    void argumentWinsForOtherSettings() {
        topology.assertApplied(
                declare(
                        "q",
                        table("x-dead-letter-exchange", "mine")
                                .with("x-overflow", "reject-publish")));
        topology.assertApplied(
                policy(
                        "p",
                        "",
                        table("dead-letter-exchange", "theirs")
                                .with("dead-letter-routing-key", "k")
                                .with("overflow", "reject-publish-dlx")));
        assertThat(settings("q").deadLetterExchange()).isEqualTo("mine");
        assertThat(settings("q").deadLetterRoutingKey()).isEqualTo("k");
        assertThat(settings("q").overflow()).isEqualTo(Overflow.REJECT_PUBLISH);
    }

    @Test
    void policyOverridesTheOverflowModeOfAQuorumQueue() {
        topology.assertApplied(
                declare("q", table("x-queue-type", "quorum").with("x-overflow", "drop-head")));
        topology.assertApplied(policy("p", "", table("overflow", "reject-publish")));
        assertThat(settings("q").overflow()).isEqualTo(Overflow.REJECT_PUBLISH);
    }

    @Test
    void quorumQueuesHaveNoDeliveryLimitByDefault() {
        FieldTable quorum = table("x-queue-type", "quorum");
        topology.assertApplied(declare("default", quorum));
        topology.assertApplied(declare("five", quorum.with("x-delivery-limit", 5)));
        topology.assertApplied(declare("unlimited", quorum.with("x-delivery-limit", -1)));
        topology.assertApplied(declare("classic"));
        assertThat(settings("default").deliveryLimit()).isEqualTo(QueueSettings.NONE);
        assertThat(settings("five").deliveryLimit()).isEqualTo(5);
        assertThat(settings("unlimited").deliveryLimit()).isEqualTo(QueueSettings.NONE);
        assertThat(settings("classic").deliveryLimit()).isEqualTo(QueueSettings.NONE);
        topology.assertApplied(operator("o", table("delivery-limit", 3)));
        assertThat(settings("unlimited").deliveryLimit()).isEqualTo(3);
        assertThat(settings("five").deliveryLimit()).isEqualTo(3);
    }

    @Test
    void argumentsBecomeSettings() {
        topology.assertApplied(
                declare(
                        "q",
                        table("x-max-priority", 7)
                                .with("x-single-active-consumer", true)
                                .with("x-consumer-timeout", 60_000)
                                .with("x-max-length-bytes", 1L << 40)));
        assertThat(settings("q").maxPriority()).isEqualTo(7);
        assertThat(settings("q").singleActiveConsumer()).isTrue();
        assertThat(settings("q").consumerTimeoutMs()).isEqualTo(60_000);
        assertThat(settings("q").maxBytes()).isEqualTo(1L << 40);
        topology.assertApplied(
                declare("s", table("x-queue-type", "stream").with("x-max-age", "2h")));
        assertThat(settings("s").maxAgeMs()).isEqualTo(7_200_000);
        topology.assertApplied(policy("p", "^s$", table("max-age", "3h")));
        assertThat(settings("s").maxAgeMs()).isEqualTo(10_800_000);
    }

    @Test
    void anAlternateExchangeComesFromTheArgumentOrThePolicy() {
        topology.assertApplied(exchange("a", "direct"));
        topology.assertApplied(exchange("b", "direct", table("alternate-exchange", "mine")));
        topology.assertApplied(declare("q"));
        topology.assertApplied(bind("amq.fanout", "q", ""));
        topology.assertApplied(policy("p", "^[ab]$", table("alternate-exchange", "amq.fanout")));
        assertThat(topology.vhost().exchange("a").alternate()).isEqualTo("amq.fanout");
        assertThat(topology.vhost().exchange("b").alternate()).isEqualTo("mine");
        assertThat(topology.route("a", "k")).containsExactly("q");
        topology.assertApplied(new DeletePolicy(VHOST, "p", false));
        assertThat(topology.route("a", "k")).isEmpty();
    }

    @Test
    void policiesAreListedReplacedAndDeleted() {
        PutPolicy policy = policy("p", "", table("max-length", 1));
        assertThat(topology.change(policy)).isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.change(policy)).isEqualTo(TopologyUpdate.UNCHANGED);
        topology.assertApplied(operator("p", table("max-length", 2)));
        assertThat(topology.vhost().policies()).hasSize(2);
        assertThat(topology.change(new DeletePolicy(VHOST, "p", true)))
                .isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.change(new DeletePolicy(VHOST, "p", true)))
                .isEqualTo(TopologyUpdate.UNCHANGED);
        assertThat(topology.vhost().policies()).hasSize(1);
    }

    private static void assertInvalid(PutPolicy policy, String message) {
        assertThat(TopologyChangeRules.validate(policy))
                .isEqualTo(new Rejected<>(MessagingError.PRECONDITION_FAILED, message));
    }

    @Test
    void definitionsAreChecked() {
        assertInvalid(
                policy("p", "", table("max-lenght", 1)),
                "[{<<\"max-lenght\">>,1}] are not recognised policy settings");
        assertInvalid(
                policy("p", "", table("max-length", "1")),
                "<<\"1\">> is not a valid maximum length");
        assertInvalid(policy("p", "", table("expires", 0)), "0 is not a valid queue expiry");
        assertInvalid(policy("p", "", FieldTable.EMPTY), "no policy provided");
        assertInvalid(
                policy("p", "(", table("expires", 1)),
                "'(' is not a valid regular expression: Unclosed group at index 1");
        assertInvalid(
                operator("p", table("dead-letter-exchange", "x")),
                "[{<<\"dead-letter-exchange\">>,<<\"x\">>}] are not recognised policy settings");
        assertInvalid(
                new PutPolicy(VHOST, "p", "", "some", 0, table("expires", 1), false),
                "apply-to 'some' unrecognised; should be one of: 'queues', 'classic_queues',  'quorum_queues', 'streams', 'exchanges', or 'all'");
        assertThat(TopologyChangeRules.validate(policy("p", "", table("ha-mode", "all")))).isNull();
    }
}
