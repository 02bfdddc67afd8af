package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.ingress.DowngradedMessage;

import org.junit.jupiter.api.Test;

class ScopedPublisherTest {

    private static PublishId stored(String user, long number, int level) {
        PublishId id = PublishId.withGapTracking("shop", number).scopedTo(user);
        return DowngradedMessage.ifNeeded(
                        new ComposedMessage("", "", MessageProperties.NONE, new byte[0], -1, id),
                        FeatureGate.at(level))
                .publishId();
    }

    @Test
    void resendAfterTheFinalizationIsADuplicate() {
        PublishDeduplicator windows = new PublishDeduplicator(0);
        assertThat(stored("ann", 1, FormatLevel.V0_4))
                .isEqualTo(PublishId.withGapTracking("shop", 1));
        windows.add(7, stored("ann", 1, FormatLevel.V0_4), false, 0);
        windows.add(7, stored("ann", 2, FormatLevel.V0_5), false, 0);

        assertThat(windows.has(7, stored("ann", 1, FormatLevel.V0_5))).isTrue();
        assertThat(windows.has(7, stored("ann", 2, FormatLevel.V0_5))).isTrue();
        assertThat(windows.has(7, stored("bob", 2, FormatLevel.V0_5))).isFalse();
    }
}
