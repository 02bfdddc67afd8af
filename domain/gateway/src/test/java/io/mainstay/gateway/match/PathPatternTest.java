package io.mainstay.gateway.match;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.http.PathTokens;

import org.junit.jupiter.api.Test;
import org.springframework.http.server.PathContainer;
import org.springframework.web.util.pattern.PathPattern.PathMatchInfo;
import org.springframework.web.util.pattern.PathPatternParser;
import org.springframework.web.util.pattern.PatternParseException;

import java.util.Map;
import java.util.Random;

/// Compares path patterns with Spring's implementation, which is the reference.
class PathPatternTest {

    private static final String[] PARTS = {
        "/",
        "/",
        "/",
        "/a",
        "/b",
        "/ab",
        "/*",
        "/**",
        "/{x}",
        "/{y:[a-c]+}",
        "/{*rest}",
        "/a*",
        "/?b",
        "/{x}-{z}",
        "/a.{ext}",
        "/*b*"
    };

    private static final String[] SEGMENTS = {
        "/", "/a", "/b", "/ab", "/abc", "/a-b", "/a.json", "/%61", "/a;v=1", "/", "/a%2Fb", "/c-"
    };

    @Test
    void matchesLikeSpringsPathPattern() throws Exception {
        Random random = new Random(7);
        PathPatternParser parser = new PathPatternParser();
        int fitting = 0;
        for (int i = 0; i < 60_000; i++) {
            String text = joined(PARTS, 4, random);
            org.springframework.web.util.pattern.PathPattern truth;
            try {
                truth = parser.parse(text);
            } catch (PatternParseException refused) {
                continue;
            }
            PathPattern pattern = PathPattern.of(text);
            String path = joined(SEGMENTS, 4, random);
            PathMatchInfo expected = truth.matchAndExtract(PathContainer.parsePath(path));
            Map<String, String> captured = pattern.match(PathTokens.of(path));
            assertThat(captured)
                    .as("%s and %s", text, path)
                    .isEqualTo(expected == null ? null : expected.getUriVariables());
            fitting += captured == null ? 0 : 1;
        }
        assertThat(fitting).isGreaterThan(2_000);
    }

    private static String joined(String[] parts, int max, Random random) {
        StringBuilder text = new StringBuilder();
        for (int left = 1 + random.nextInt(max); left > 0; left--) {
            text.append(parts[random.nextInt(parts.length)]);
        }
        return text.toString();
    }

    @Test
    void invalidPatternsAreRejectedWithAReason() {
        assertThatThrownBy(() -> PathPattern.of("/a/{x"))
                .isInstanceOf(BadClauseException.class)
                .hasMessageContaining("{ without a matching }");
        assertThatThrownBy(() -> PathPattern.of("/a/**/b"))
                .hasMessageContaining("only at the beginning or at the end");
        assertThatThrownBy(() -> PathPattern.of("/{x:[}"))
                .hasMessageContaining("not a valid regular expression");
    }
}
