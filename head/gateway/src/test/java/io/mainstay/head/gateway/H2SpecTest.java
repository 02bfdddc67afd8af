package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/// Runs the h2spec conformance suite, including its strict cases. `-Dmainstay.h2spec=` gives the
/// path of `h2spec`, which is not packaged and builds from source with Go.
/// [Http2ProtocolErrorsTest] covers the bugs that it found, and runs everywhere.
///
/// | failing case | reason |
/// |---|---|
/// | invalid connection preface | the port also serves HTTP/1.1, so it responds with 400 and closes |
/// | headers on a stream that has ended | the codec resets it as a protocol error instead of a closed stream |
/// | headers on a closed stream, or on one with a lower id | the codec resets that stream and keeps the connection open |
@EnabledIfSystemProperty(named = "mainstay.h2spec", matches = ".+")
class H2SpecTest {

    private static final List<String> KNOWN_FAILURES =
            List.of(
                    "2: Sends invalid connection preface",
                    "6: half closed (remote): Sends a HEADERS frame",
                    "12: closed: Sends a HEADERS frame",
                    "2: Sends stream identifier that is numerically smaller than previous");

    @TempDir Path directory;

    @Test
    void allOtherCasesPass() throws IOException, InterruptedException {
        try (GatewayFixture gateway = new GatewayFixture(directory);
                ScriptedService service =
                        new ScriptedService(
                                (_, _, _, out) -> {
                                    ScriptedService.write(
                                            out,
                                            "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nfine");
                                    return true;
                                })) {
            gateway.route("all", service.url());
            Process cases =
                    new ProcessBuilder(
                                    System.getProperty("mainstay.h2spec"),
                                    "--strict",
                                    "--host",
                                    "127.0.0.1",
                                    "--port",
                                    Integer.toString(gateway.port()))
                            .redirectErrorStream(true)
                            .start();
            String output =
                    new String(cases.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            cases.waitFor();
            assertThat(output).contains("147 tests, ");
            assertThat(
                            output.lines()
                                    .map(String::strip)
                                    .filter(line -> line.startsWith("× "))
                                    .map(line -> line.substring(2))
                                    .distinct())
                    .as(output)
                    .isSubsetOf(KNOWN_FAILURES);
        }
    }
}
