package io.mainstay.messaging.topology.rules;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the parsing of a stream's retention time.
class MaxAgeParserTest {

    @Test
    void parsesANumberAndAUnit() {
        assertThat(MaxAgeParser.parseMs("90s")).isEqualTo(90_000);
        assertThat(MaxAgeParser.parseMs("1Y")).isEqualTo(31_536_000_000L);
    }

    /// 584,942,418 years in milliseconds overflow 64 bits by 235 days.
    @ParameterizedTest
    @ValueSource(strings = {"292471209Y", "584942418Y", "999999999Y"})
    void hugeAgeIsCappedWithoutOverflow(String text) {
        long ageMs = MaxAgeParser.parseMs(text);
        assertThat(ageMs).isGreaterThan(Long.MAX_VALUE / 8);
        // A stream adds the age to a timestamp to get a message's expiry time.
        assertThat(ageMs + 4_000_000_000_000L).isPositive();
    }
}
