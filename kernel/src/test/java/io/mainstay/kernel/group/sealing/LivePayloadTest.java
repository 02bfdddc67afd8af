package io.mainstay.kernel.group.sealing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.stream.IntStream;

/// Tests the memory that collecting live payloads takes.
class LivePayloadTest {
    @Test
    void payloadsOfAFanoutAreNotKeptOnceForEachQueue() {
        LivePayload.Collector collector = new LivePayload.Collector(0, 10_000);
        for (int queue = 1; queue <= 1_000; queue++) {
            collector.setStorageClass(queue);
            for (int message = 0; message < 1_000; message++) {
                collector.accept(10L * message, 10);
            }
        }
        assertThat(collector.found().size()).isLessThan(200_000);
        assertThat(LivePayload.sorted(collector.found()))
                .isEqualTo(
                        IntStream.range(0, 1_000)
                                .mapToObj(i -> new LivePayload(10L * i, 10, 1))
                                .toList());
    }
}
