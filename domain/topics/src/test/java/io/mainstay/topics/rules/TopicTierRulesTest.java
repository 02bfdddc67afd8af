package io.mainstay.topics.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.TopicChange;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;

class TopicTierRulesTest {

    private static final String ENABLE = "remote.storage.enable";

    private static String rejection(Map<String, String> settings, Optional<String> unavailable) {
        var rejected =
                TopicTierRules.validate(
                        TopicRules.canonical(new TopicChange.Create("t", 1, settings, 0)),
                        null,
                        unavailable);
        return rejected == null ? "" : rejected.toString();
    }

    @Test
    void enablingIsRejectedByNameWithoutAStore() {
        assertThat(rejection(Map.of(ENABLE, "True"), Optional.of("no store"))).contains(ENABLE);
        assertThat(rejection(Map.of(ENABLE, "True"), Optional.empty())).isEmpty();
    }

    /// Kafka and release 0.2.0 accept them too.
    @Test
    void localLimitsOfAnUntieredTopicNeedNoStore() {
        var settings =
                Map.of(ENABLE, "False", "local.retention.ms", "5", "local.retention.bytes", "5");
        assertThat(rejection(settings, Optional.of("no store"))).isEmpty();
        assertThat(rejection(settings, Optional.empty())).isEmpty();
    }

    @Test
    void conflictingKeysAreRejectedByName() {
        Map.of(
                        "cleanup.policy",
                        "delete,compact",
                        "local.retention.ms",
                        "604800001",
                        "remote.copy.lag.ms",
                        "5",
                        "remote.log.delete.on.disable",
                        "true")
                .forEach(
                        (key, value) ->
                                assertThat(
                                                rejection(
                                                        Map.of(ENABLE, "true", key, value),
                                                        Optional.empty()))
                                        .contains(key));
    }
}
