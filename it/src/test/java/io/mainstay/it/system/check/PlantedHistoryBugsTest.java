package io.mainstay.it.system.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Shows that each check reports its anomaly, and accepts what the guarantees allow.
class PlantedHistoryBugsTest {

    private final List<Violation> violations = new ArrayList<>();

    private String reported() {
        return violations.stream()
                .map(each -> each.anomaly() + " " + each.circumstance())
                .distinct()
                .collect(Collectors.joining(" and "));
    }

    @Test
    void onlyWritesAfterAMarkMayBeLost() {
        DeliveryHistory history = new DeliveryHistory("queue", List.of("a"), violations::add);
        history.acknowledge(history.begin());
        Runnable rewind = history.mark();
        history.acknowledge(history.begin());
        rewind.run();

        assertThat(history.missingAt("a")).containsExactly(0);
    }

    /// Writes 0 and 2 are acknowledged, 1 is unknown and 3 is aborted. `r` marks a redelivery.
    @ParameterizedTest
    @CsvSource({
        "0 2, 0 2, ''",
        "0 1 2, 0 2 1, ''",
        "0 2 r0 r2, r0 0 2, ''",
        "0, 0, LOSS acknowledged",
        "0 2 2, 0 2, DUPLICATE acknowledged",
        "0 1 1 2, 0 1 2, DUPLICATE unknown",
        "0 2, 2 0, ORDER acknowledged",
        "0 2, 2 r0, ORDER redelivered",
        "0 1 2, 0 2, ATOMICITY unknown",
        "0 2, 2, LOSS acknowledged and ATOMICITY acknowledged",
        "0 2 3, 0 2 3, PHANTOM aborted",
        "0 2 9, 0 2 9, PHANTOM aborted"
    })
    void arrivalsAreComparedWithOutcomes(String first, String second, String expected) {
        DeliveryHistory history = new DeliveryHistory("queue", List.of("a", "b"), violations::add);
        history.acknowledge(history.begin());
        history.begin();
        history.acknowledge(history.begin());
        history.abort(history.begin());
        for (var destination : Map.of("a", first, "b", second).entrySet()) {
            for (String word : destination.getValue().split(" ", -1)) {
                history.onArrival(
                        destination.getKey(),
                        Integer.parseInt(word.replace("r", "")),
                        word.startsWith("r"));
            }
        }

        history.checkAll();
        history.checkAtomicity();

        assertThat(reported()).isEqualTo(expected);
    }

    /// Versions 1 and 3 are acknowledged, and 2 is unknown.
    private RegisterHistory register() {
        RegisterHistory history = new RegisterHistory("value", violations::add);
        history.acknowledge(history.begin());
        history.begin();
        history.acknowledge(history.begin());
        return history;
    }

    @ParameterizedTest
    @CsvSource({
        "3, 2, ''",
        "2, 2, ''",
        "1, 1, ''",
        "0, 0, ''",
        "1, 2, STALENESS healthy",
        "0, 1, STALENESS healthy",
        "4, 2, PHANTOM healthy"
    })
    void readsIncludeTheRequiredWrites(int version, int count, String expected) {
        register().checkRead("node", version, count, "healthy");
        assertThat(reported()).isEqualTo(expected);
    }

    @Test
    void unknownWriteDoesNotStayCurrentForever() {
        RegisterHistory history = register();
        history.checkRead("node", 2, 2, "healthy");
        history.acknowledge(history.begin());
        history.checkFinal("node", 2);
        assertThat(reported()).isEqualTo("LOSS acknowledged");
    }

    @ParameterizedTest
    @CsvSource({"3, ''", "2, ''", "1, ORDER acknowledged"})
    void subscriberNeverGoesBack(int next, String expected) {
        RegisterHistory history = register();
        history.checkNotification("client", 3);
        history.checkNotification("client", next);
        assertThat(reported()).isEqualTo(expected);
    }

    @Test
    void expectedFailureMatchesAllItsColumns() {
        ExpectedFailures expected =
                new ExpectedFailures("a,b LOSS full always: why\nc ORDER full sometimes: why");
        Violation listed = new Violation("a", Anomaly.LOSS, "full", "");

        assertThat(expected.contains(listed)).isTrue();
        assertThat(
                        List.of(
                                new Violation("c", Anomaly.LOSS, "full", ""),
                                new Violation("a", Anomaly.ORDER, "full", ""),
                                new Violation("a", Anomaly.LOSS, "healthy", "")))
                .noneMatch(expected::contains);
        assertThat(expected.missingFrom(List.of(listed))).containsExactly("b LOSS full");
    }

    @Test
    void everyExpectedFailureHasAReason() throws IOException {
        assertThat(ExpectedFailures.checkedIn()).isNotNull();
        assertThatThrownBy(() -> new ExpectedFailures("a LOSS full always: "))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
