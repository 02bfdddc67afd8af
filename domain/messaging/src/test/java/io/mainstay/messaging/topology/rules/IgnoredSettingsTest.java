package io.mainstay.messaging.topology.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.message.FieldTable;

import org.junit.jupiter.api.Test;

class IgnoredSettingsTest {
    @Test
    void warningNamesOnlyTheSettingsOfMissingFeatures() {
        FieldTable supported = FieldTable.EMPTY.with("x-delivery-limit", 3);
        assertThat(warningFor(supported)).isNull();
        assertThat(warningFor(supported.with("x-delayed-retry-min", 1)))
                .contains("orders", "x-delayed-retry-min")
                .doesNotContain("x-delivery-limit");
        FieldTable definition = FieldTable.EMPTY.with("federation-upstream", "a");
        assertThat(
                        IgnoredSettings.warningFor(
                                new TopologyChange.PutPolicy(
                                        "/", "links", ".*", "all", 0, definition, false)))
                .contains("links", "federation-upstream");
    }

    private static String warningFor(FieldTable arguments) {
        return IgnoredSettings.warningFor(
                new TopologyChange.DeclareQueue("/", "orders", true, false, "", arguments));
    }
}
