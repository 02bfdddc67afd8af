package io.mainstay.bench.everyday;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import org.junit.jupiter.api.Test;

import java.io.IOException;

class DeliveryCheckerTest {
    private final DeliveryChecker checker = new DeliveryChecker("delivery", new Latencies());
    private final byte[] first = checker.nextMessage(0);
    private final byte[] second = checker.nextMessage(0);

    @Test
    void isCompleteOnceEveryMessageHasArrived() throws IOException {
        checker.onDelivery(checker.nextMessage(1));
        checker.onDelivery(first);
        assertThat(checker.isComplete()).isFalse();
        checker.onDelivery(second);
        assertThat(checker.isComplete()).isTrue();
    }

    @Test
    void duplicateDoesNotHideALostMessage() {
        checker.onDelivery(first);
        checker.onDelivery(first);
        assertThatIOException().isThrownBy(checker::isComplete);
    }
}
