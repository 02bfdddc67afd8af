package io.mainstay.rocketmq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Header;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.TopicView;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.UUID;

class RecordMappingTest {
    private static final TopicView TOPIC =
            new TopicView("a.b.-.c", new UUID(0, 1), 1, List.of(1), Map.of());

    @Test
    void largestPropertiesSurviveARetry() {
        Message largest =
                new Message(
                        new byte[] {1},
                        Map.of("p", "x".repeat(Message.MAX_PROPERTY_BYTES - 3), "UNIQ_KEY", "u"),
                        -7,
                        5,
                        "10.0.0.1:1",
                        2);
        Message retry = largest.with(Message.RETRY_TOPIC, "t".repeat(249));

        StoredMessage stored = RecordMapping.decode(TOPIC, 0, RecordMapping.toRecord(retry, 9));

        assertThat(stored.topic()).isEqualTo("a%b|c");
        assertThat(stored.message()).usingRecursiveComparison().isEqualTo(retry);
        assertThatThrownBy(() -> RecordMapping.toRecord(largest.with("q", "1"), 9))
                .isInstanceOf(BrokerException.class);
    }

    @Test
    void foreignHeadersCannotBreakTheProperties() {
        List<Header> headers =
                List.of(
                        new Header("binary", new byte[] {2}),
                        new Header("a\1b", new byte[] {65}),
                        new Header("huge", new byte[40_000]),
                        new Header("null", null),
                        new Header("rocketmq.retries", new byte[] {65}));

        Message message =
                RecordMapping.decode(TOPIC, 0, new Entry(3, 9, new byte[] {-1}, null, headers))
                        .message();

        assertThat(message.properties())
                .containsOnlyKeys("binary", "KEYS", "UNIQ_KEY", "mainstay.omitted-headers")
                .containsEntry("mainstay.omitted-headers", "2")
                .containsEntry("binary", "Ag==")
                .containsEntry("KEYS", "/w==");
        assertThat(message.retries()).isZero();
        assertThat(message.body()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a.b", "a%-%b", "a%-|b", "é"})
    void ambiguousTopicNamesAreRejected(String name) {
        assertThatThrownBy(() -> RocketMqNames.storedTopic(name))
                .isInstanceOf(BrokerException.class);
    }
}
