package io.mainstay.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

class RouteClauseParserTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PreserveHostHeader",
                "Path=/a,/b",
                "AddRequestHeader=X-A,b: c",
                "RewriteResponseHeader=X-A,.*,***"
            })
    void shortFormIsKept(String text) {
        assertThat(RouteClauseParser.parse(text, "--do")).isEqualTo(text);
    }

    @Test
    void namedArgumentsBecomeAnObject() {
        assertThat(RouteClauseParser.parse("RewritePath=regexp: /a{1,2}, b, replacement: ", "--do"))
                .isEqualTo(
                        Map.of(
                                "name",
                                "RewritePath",
                                "args",
                                Map.of("regexp", "/a{1,2}, b", "replacement", "")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AddRequestHeader=X-Key,***",
                "SetRequestHeader=name: X-Key, value: ***",
                "AddRequestHeadersIfNotPresent=***"
            })
    void redactedValueIsNeverWrittenBack(String text) {
        assertRejected(text, ExitCode.AUTH);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AddRequestHeadersIfNotPresent=X-A: http://b",
                "SetRequestHeader=name: a, value: b, name: c",
                "SetRequestHeader=Accept,a, b"
            })
    void ambiguousTextIsRejected(String text) {
        assertRejected(text, ExitCode.USAGE);
    }

    private static void assertRejected(String text, int exitCode) {
        assertThatThrownBy(() -> RouteClauseParser.parse(text, "--do"))
                .isInstanceOfSatisfying(
                        CliException.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(exitCode));
    }
}
