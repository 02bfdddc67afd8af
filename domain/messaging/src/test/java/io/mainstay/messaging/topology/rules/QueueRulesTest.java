package io.mainstay.messaging.topology.rules;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;
import static io.mainstay.messaging.topology.TopologyFixture.declare;
import static io.mainstay.messaging.topology.TopologyFixture.exclusive;
import static io.mainstay.messaging.topology.TopologyFixture.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.Bind;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutTopicPermission;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldValue;

import org.junit.jupiter.api.Test;

import java.util.List;

class QueueRulesTest {

    private static void assertValid(FieldTable arguments) {
        assertThat(TopologyChangeRules.validate(declare("q", arguments))).isNull();
    }

    private static void assertRejected(TopologyChange change, String message) {
        assertThat(TopologyChangeRules.validate(change))
                .isEqualTo(new Rejected<>(MessagingError.PRECONDITION_FAILED, message));
    }

    private static void assertInvalid(FieldTable arguments, String argument, String reason) {
        assertRejected(
                declare("q", arguments),
                "invalid arg '" + argument + "' for queue 'q' in vhost '/': " + reason);
    }

    private static void assertInvalid(String argument, Object value, String reason) {
        assertInvalid(table(argument, value), argument, reason);
    }

    @Test
    void limitsAreIntegersInRange() {
        assertInvalid("x-expires", 0, "{value_zero,0}");
        assertInvalid("x-expires", -1, "{value_negative,-1}");
        assertInvalid("x-expires", 315_360_000_001L, "{value_too_large,315360000001}");
        assertInvalid("x-expires", "5", "\"expected integer, got longstr\"");
        assertInvalid("x-message-ttl", -1L, "{value_negative,-1}");
        assertInvalid("x-message-ttl", 1.5, "\"expected integer, got double\"");
        assertInvalid("x-max-length", -1, "{value_negative,-1}");
        assertInvalid("x-max-length-bytes", true, "\"expected integer, got bool\"");
        assertInvalid("x-max-priority", 256, "{max_value_exceeded,256}");
        assertInvalid("x-max-priority", -1, "{value_negative,-1}");
        assertValid(table("x-message-ttl", 0));
        assertValid(table("x-expires", new FieldValue.UnsignedInt(1)));
        assertValid(table("x-max-length", (byte) 0).with("x-max-length-bytes", (short) 1));
        assertValid(table("x-max-priority", 255));
    }

    @Test
    void stringArgumentsMustHaveKnownValues() {
        assertInvalid("x-overflow", "drop-tail", "invalid_overflow");
        assertInvalid("x-overflow", 1, "{unacceptable_type,signedint}");
        assertInvalid("x-queue-leader-locator", "there", "invalid_queue_locator_arg");
        assertInvalid("x-single-active-consumer", "true", "{unacceptable_type,longstr}");
        assertInvalid("x-queue-type", "lazy", "\"unsupported queue type 'lazy'\"");
        assertInvalid("x-queue-type", 1, "{unacceptable_type,signedint}");
        assertValid(table("x-overflow", "reject-publish-dlx"));
        assertValid(table("x-queue-type", ""));
    }

    @Test
    void settingsOfMissingFeaturesAreRejectedByName() {
        for (String key :
                List.of(
                        "delayed-retry-type",
                        "delayed-retry-min",
                        "delayed-retry-max",
                        "consumer-disconnected-timeout",
                        "member-placement-tag")) {
            assertInvalid(
                    table("x-queue-type", "quorum").with("x-" + key, 1),
                    "x-" + key,
                    "\"not supported by Mainstay\"");
            var policy =
                    new TopologyChange.PutPolicy("/", "p", ".*", "all", 0, table(key, 1), false);
            assertThat(TopologyChangeRules.validate(policy).message()).contains(key);
        }
    }

    @Test
    void queueModeIsLazyOrDefault() {
        assertValid(table("x-queue-mode", "lazy"));
        assertInvalid("x-queue-mode", "quick", "\"unsupported queue mode 'quick'\"");
        assertInvalid("x-queue-mode", 7, "{unacceptable_type,signedint}");
    }

    @Test
    void aDeadLetterKeyNeedsAnExchange() {
        assertInvalid("x-dead-letter-routing-key", "k", "routing_key_but_no_dlx_defined");
        assertRejected(
                declare("q", table("x-dead-letter-exchange", 1)),
                "invalid type 'signedint' for arg 'x-dead-letter-exchange' in queue 'q' in vhost '/'");
        assertValid(table("x-dead-letter-exchange", "").with("x-dead-letter-routing-key", "k"));
    }

    @Test
    void anAgeIsANumberWithAUnit() {
        FieldTable stream = table("x-queue-type", "stream");
        assertValid(stream.with("x-max-age", "1h"));
        for (String bad : new String[] {"", "h", "0s", "1w", "1 h", "99999999999Y"}) {
            assertInvalid(stream.with("x-max-age", bad), "x-max-age", "invalid_max_age");
        }
        assertThat(MaxAgeParser.parseMs("1Y")).isEqualTo(365L * 86_400_000);
        assertThat(MaxAgeParser.parseMs("2M")).isEqualTo(60L * 86_400_000);
        assertThat(MaxAgeParser.parseMs("3m")).isEqualTo(180_000);
    }

    @Test
    void argumentsOfOtherQueueTypesAreRejected() {
        assertRejected(
                declare("q", table("x-max-age", "1h")),
                "invalid arg 'x-max-age' for queue 'q' in vhost '/' of queue type rabbit_classic_queue");
        assertRejected(
                declare("q", table("x-delivery-limit", 5)),
                "invalid arg 'x-delivery-limit' for queue 'q' in vhost '/' of queue type rabbit_classic_queue");
        assertRejected(
                declare("q", table("x-max-priority", 5).with("x-queue-type", "quorum")),
                "invalid arg 'x-max-priority' for queue 'q' in vhost '/' of queue type rabbit_quorum_queue");
        assertRejected(
                declare("q", table("x-message-ttl", 5).with("x-queue-type", "stream")),
                "invalid arg 'x-message-ttl' for queue 'q' in vhost '/' of queue type rabbit_stream_queue");
        assertValid(table("x-mine", "anything").with("x-queue-mode", "lazy"));
    }

    @Test
    void quorumQueuesAndStreamsMustBeDurableAndNonExclusive() {
        for (String type : new String[] {"quorum", "stream"}) {
            FieldTable arguments = table("x-queue-type", type);
            assertValid(arguments);
            assertRejected(
                    new DeclareQueue(VHOST, "q", false, false, "", arguments),
                    "invalid property 'non-durable' for queue 'q' in vhost '/'");
            assertRejected(
                    new DeclareQueue(VHOST, "q", true, true, "", arguments),
                    "invalid property 'auto-delete' for queue 'q' in vhost '/'");
            assertRejected(
                    new DeclareQueue(VHOST, "q", true, false, "c", arguments),
                    "invalid property 'exclusive-owner' for queue 'q' in vhost '/'");
        }
        assertThat(TopologyChangeRules.validate(exclusive("q", "c"))).isNull();
    }

    @Test
    void sizesOfStreamsHaveBounds() {
        FieldTable stream = table("x-queue-type", "stream");
        assertRejected(
                declare("q", stream.with("x-stream-max-segment-size-bytes", 3_000_000_001L)),
                "Exceeded max value for x-stream-max-segment-size-bytes");
        assertRejected(
                declare("q", stream.with("x-stream-filter-size-bytes", 15)),
                "Invalid value for x-stream-filter-size-bytes");
    }

    @Test
    void namesTablesAndPatternsHaveBounds() {
        String longName = "ä".repeat(128);
        assertRejected(declare(longName), "name or key is too long: max 255 bytes, got 256");
        assertThat(TopologyChangeRules.validate(declare("ä".repeat(127)))).isNull();
        assertRejected(declare(""), "queue name must not be empty");
        assertRejected(
                new Bind(VHOST, "e", "q", false, "k", table("a", "x".repeat(70_000))),
                "arguments are too large: max 65,536 bytes, got 70,011");
        assertRejected(
                declare("q", table("x".repeat(300), 1)),
                "arguments: a short string has 300 bytes, allowed: 255");
        assertRejected(
                new PutPermission("u", VHOST, "(", ".*", ".*"),
                "'(' is not a valid regular expression: Unclosed group at index 1");
        assertRejected(
                new PutPermission("u", VHOST, ".*", ".*", "x".repeat(1025)),
                "regular expression is too long: max 1024 characters, got 1025");
        assertThat(
                        TopologyChangeRules.validate(
                                new PutTopicPermission("u", VHOST, "e", "^{username}", "{vhost}")))
                .isNull();
    }

    @Test
    void patternOverTheReadLimitDoesNotMatch() {
        assertThat(BoundedPattern.of("(a+)+$").isFoundIn("a".repeat(200) + "b")).isFalse();
        assertThat(BoundedPattern.of("(a|aa)+c").isFoundIn("a".repeat(250))).isFalse();
        assertThat(BoundedPattern.of("^(?:ord|pay).*\\.(in|out)$").isFoundIn("orders.in")).isTrue();
        assertThat(BoundedPattern.of("rd").isFoundIn("orders")).isTrue();
        assertThat(BoundedPattern.of("(").isFoundIn("(")).isFalse();
        assertThat(BoundedPattern.validate("(".repeat(512) + ")".repeat(512))).isNull();
    }

    @Test
    void pcreExpressionsMatchAsInRabbitmq() {
        assertThat(BoundedPattern.of("^{client_id}$").isFoundIn("{client_id}")).isTrue();
        assertThat(BoundedPattern.of("^a{2,3}$").isFoundIn("aaa")).isTrue();
        assertThat(BoundedPattern.of("^a{2}\\{$").isFoundIn("aa{")).isTrue();
        assertThat(BoundedPattern.of("^[[:alpha:]_]+$").isFoundIn("ab_c")).isTrue();
        assertThat(BoundedPattern.of("^[[:xdigit:]]+$").isFoundIn("0aF")).isTrue();
        assertThat(BoundedPattern.of("^\\p{L}+$").isFoundIn("äb")).isTrue();
        assertThat(BoundedPattern.of("^(?!amq\\.).*").isFoundIn("amq.x")).isFalse();
    }
}
