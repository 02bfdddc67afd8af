package io.mainstay.it;

import io.mainstay.it.peer.ExpectedDifferences;
import io.mainstay.it.peer.JsonComparison;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.EurekaServerProcess;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;

/// Sends the same script of calls to a real Spring Eureka server and to a node, and compares the
/// responses.
@LongTest
@Tag("registry")
class DifferentialTest {
    private static final int CALLS = 400;

    @TempDir Path directory;

    private final ExpectedDifferences differences = ExpectedDifferences.load("eureka");

    @Test
    @Timeout(900)
    void applicationsPeersAndOperatorsGetTheSameResponsesAsFromSpringEureka() throws Exception {
        compare(false);
        compare(true);
        // Another seed may miss a listed difference.
        differences.verify(_ -> Long.getLong("mainstay.seed") == null);
    }

    /// @param overrides adds the calls of peers and operators
    private void compare(boolean overrides) throws Exception {
        long seed = Long.getLong("mainstay.seed", 20_260_101);
        try (EurekaServerProcess theirs =
                        EurekaServerProcess.start(
                                JavaProcess.sameJava(),
                                ExamplePaths.eurekaPeer(),
                                directory.resolve("eureka-" + overrides + ".log"),
                                // The cache would serve responses that are half a minute old.
                                "eureka.server.use-read-only-response-cache=false",
                                "eureka.server.enable-self-preservation=false");
                NodeProcess ours = NodeProcess.start(directory.resolve("node-" + overrides))) {
            int number = 0;
            for (ScriptedCall call : EurekaScriptGenerator.of(seed, CALLS, overrides)) {
                number++;
                JsonNode expected = NormalizedResponse.of(call.send(theirs.eurekaUrl()));
                JsonNode actual = NormalizedResponse.of(call.send(ours.eurekaUrl()));
                for (String difference : JsonComparison.differences(expected, actual)) {
                    differences.record(
                            "%s %s %s".formatted(call.kind(), expected.get("status"), difference),
                            "seed %d, call %d: %s".formatted(seed, number, call));
                }
            }
        }
    }
}
