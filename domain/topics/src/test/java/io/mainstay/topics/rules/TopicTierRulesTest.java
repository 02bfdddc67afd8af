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
    void keysAreRejectedByNameWithoutAStore() {
        Map.of(ENABLE, "True", "local.retention.ms", "5", "local.retention.bytes", "5")
                .forEach(
                        (key, value) -> {
                            assertThat(rejection(Map.of(key, value), Optional.of("no store")))
                                    .contains(key);
                            assertThat(rejection(Map.of(key, value), Optional.empty())).isEmpty();
                        });
        assertThat(
                        rejection(
                                Map.of(ENABLE, "False", "local.retention.ms", "-2"),
                                Optional.of("no store")))
                .isEmpty();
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
