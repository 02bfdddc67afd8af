package io.mainstay.head.rocketmq.admin;

import static io.mainstay.head.rocketmq.admin.MessageQueryHandlers.indexedToMs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.rocketmq.admin.MessageLookup;

import org.junit.jupiter.api.Test;

import java.util.List;

class MessageQueryHandlersTest {
    @Test
    void onlyASearchThatTimedOutReportsALaggingIndex() {
        var stopped = new MessageLookup.Result(List.of(), 5L);

        assertThat(indexedToMs(stopped, true, 9)).isZero();
        assertThat(indexedToMs(stopped, false, 9)).as("at the max number of matches").isEqualTo(9);
        assertThat(indexedToMs(new MessageLookup.Result(List.of(), null), true, 9)).isEqualTo(9);
    }
}
