package io.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class ProtectionEventReporterTest {

    private final List<String> reported = new ArrayList<>();
    private final ProtectionEventReporter events = new ProtectionEventReporter(reported::add);

    private void tick(int second, Map<String, String> suspended) {
        events.tick(second * 1_000L, suspended);
    }

    @Test
    void massFailureProducesTwoEvents() {
        tick(0, Map.of());
        tick(1, Map.of("SVC-3", "50 of 50 instances of SVC-3 fell silent."));
        Map<String, String> all = new LinkedHashMap<>();
        all.put("the whole registry", "500 of 2000 instances fell silent.");
        IntStream.range(0, 10).forEach(i -> all.put("SVC-" + i, "and so did these."));
        tick(2, all);
        tick(3, Map.of("SVC-7", "it is the last one."));
        tick(14, Map.of());
        tick(15, Map.of());

        assertThat(reported)
                .containsExactly(
                        "500 of 2000 instances fell silent.",
                        "Evictions resumed after 13 s; they were suspended for the whole registry, SVC-0, SVC-1, SVC-2, SVC-3 and 6 more");
    }

    @Test
    void additionsToALongIncidentAreReportedOncePerMinute() {
        Map<String, String> suspended = new LinkedHashMap<>();
        for (int second = 0; second < 120; second++) {
            suspended.put("SVC-" + second / 10, "why");
            tick(second, suspended);
        }

        assertThat(reported)
                .containsExactly(
                        "why",
                        "Evictions are also suspended for: SVC-1, SVC-2, SVC-3, SVC-4, SVC-5 and 1 more");
    }
}
