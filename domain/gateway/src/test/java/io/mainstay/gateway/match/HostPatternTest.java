package io.mainstay.gateway.match;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.util.AntPathMatcher;

import java.util.Map;
import java.util.Random;

/// Compares host patterns with Spring's matcher, which is the reference except for letter case.
class HostPatternTest {

    private static final String[] LABELS = {
        "**", "*", "shop", "example", "{sub}", "a*", "{x:[a-c]+}", "com:8080"
    };
    private static final String[] NAMES = {"shop", "example", "a", "abc", "com:8080", "xyz"};

    @Test
    void matchesLikeSpringsAntPathMatcher() throws Exception {
        Random random = new Random(11);
        AntPathMatcher reference = new AntPathMatcher(".");
        int fitting = 0;
        for (int i = 0; i < 40_000; i++) {
            String pattern = joined(LABELS, random);
            String host = joined(NAMES, random);
            Map<String, String> captured = HostPattern.of(pattern).match(host);
            boolean matches = reference.match(pattern, host);
            assertThat(captured != null).as("%s and %s", pattern, host).isEqualTo(matches);
            if (matches && !pattern.contains("**")) {
                assertThat(captured)
                        .as("%s and %s", pattern, host)
                        .isEqualTo(reference.extractUriTemplateVariables(pattern, host));
            }
            fitting += matches ? 1 : 0;
        }
        assertThat(fitting).isGreaterThan(2_000);
    }

    private static String joined(String[] labels, Random random) {
        StringBuilder text = new StringBuilder(labels[random.nextInt(labels.length)]);
        for (int left = random.nextInt(3); left > 0; left--) {
            text.append('.').append(labels[random.nextInt(labels.length)]);
        }
        return text.toString();
    }

    @Test
    void matchingIsCaseInsensitive() throws Exception {
        assertThat(HostPattern.of("**.Shop.example").match("WWW.shop.EXAMPLE")).isNotNull();
    }
}
