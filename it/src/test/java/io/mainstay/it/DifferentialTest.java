package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.EurekaServerProcess;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Sends the same script of calls to a real Spring Eureka server and to a node, and compares the
/// responses.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class DifferentialTest {
    private static final int CALLS = 400;

    @TempDir Path directory;

    @Test
    void applicationsGetTheSameResponsesAsFromSpringEureka() throws Exception {
        assertThat(String.join("\n", differences(false))).isEmpty();
    }

    @Test
    void peersAndOperatorsGetTheSameResponsesAsFromSpringEureka() throws Exception {
        assertThat(String.join("\n", differences(true))).isEmpty();
    }

    private List<String> differences(boolean overrides) throws Exception {
        long seed = Long.getLong("mainstay.seed", 20_260_101);
        List<String> differences = new ArrayList<>();
        try (EurekaServerProcess theirs =
                        EurekaServerProcess.start(
                                JavaProcess.sameJava(),
                                ExamplePaths.eurekaPeer(),
                                directory.resolve("eureka.log"),
                                // The cache would serve responses that are half a minute old.
                                "eureka.server.use-read-only-response-cache=false",
                                "eureka.server.enable-self-preservation=false");
                NodeProcess ours = NodeProcess.start(directory.resolve("node"))) {
            int number = 0;
            for (ScriptedCall call : EurekaScriptGenerator.of(seed, CALLS, overrides)) {
                number++;
                NormalizedResponse expected = NormalizedResponse.of(call.send(theirs.eurekaUrl()));
                NormalizedResponse actual = NormalizedResponse.of(call.send(ours.eurekaUrl()));
                if (!expected.equals(actual)) {
                    differences.add(
                            "call %d %s%n  only theirs: %s%n  only ours:   %s"
                                    .formatted(
                                            number,
                                            call,
                                            expected.minus(actual),
                                            actual.minus(expected)));
                }
            }
        }
        System.out.printf(
                "DifferentialTest: %d calls, %d differences (seed %d)%n",
                CALLS, differences.size(), seed);
        return differences;
    }
}
