package io.mainstay.it.gateway.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.gateway.differential.RawHttpRequest.Reply;
import io.mainstay.it.gateway.differential.RecordingUpstream.RecordedRequest;
import io.mainstay.it.peer.ExpectedDifferences;
import io.mainstay.it.peer.JsonComparison;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Compares both gateways on fifty requests per predicate and filter, and more until each predicate
/// has matched and missed often enough.
///
/// `expected-differences/gateway.txt` lists the differences. The counts are written to
/// `target/gateway-differential.txt`.
@LongTest
class SpringCloudGatewayTest {

    /// The most requests spent on making one predicate match and miss often enough.
    private static final int MAX_REQUESTS = 500;

    private static final Duration START_TIMEOUT = Duration.ofSeconds(120);

    @TempDir Path directory;

    private static JavaProcess peer(int port, Path routes, Path log) {
        Path target =
                Path.of(
                        System.getProperty("mainstay.root", ".."),
                        "it/fixtures/gateway-peer",
                        "target");
        JavaProcess process =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "Spring Cloud Gateway",
                                JavaProcess.sameJava(),
                                JavaProcess.quickStartFlags("256m"),
                                JavaProcess.classpathOf(target),
                                "io.mainstay.peer.gateway.GatewayPeer",
                                List.of(
                                        "--server.port=" + port,
                                        "--spring.config.additional-location=file:" + routes),
                                log));
        Conditions.await(
                "Spring Cloud Gateway's first answer",
                START_TIMEOUT,
                () -> {
                    if (!process.isAlive()) {
                        throw new AssertionError("it ended:\n" + process.log());
                    }
                    return TestHttp.get("http://127.0.0.1:" + port + "/p/0/a").status() == 200;
                });
        return process;
    }

    @Test
    void bothGatewaysBehaveTheSame() throws Exception {
        int ours = ReservedPorts.reserve();
        int theirs = ReservedPorts.reserve();
        Path routes = directory.resolve("routes.yml");
        try (RecordingUpstream service = new RecordingUpstream()) {
            Files.writeString(routes, GatewayRequestGenerator.routes(service.port()));
            try (JavaProcess peer = peer(theirs, routes, directory.resolve("peer.log"));
                    NodeProcess node =
                            NodeProcess.start(
                                    directory.resolve("node"),
                                    "gateway.port=" + ours,
                                    "gateway.config=" + routes)) {
                assertThat(peer.isAlive() && node.process().isAlive()).isTrue();
                compare(service, ours, theirs);
            }
        }
    }

    private static void compare(RecordingUpstream service, int ours, int theirs) throws Exception {
        long seed = Long.getLong("mainstay.seed", 1);
        int each = 50;
        ClauseCoverage tally = new ClauseCoverage();
        GatewayRequestGenerator questions = new GatewayRequestGenerator(seed);
        ExpectedDifferences differences = ExpectedDifferences.load("gateway");
        int differing = 0;
        int number = 0;
        for (int kind = 0; kind < GatewayRequestGenerator.kinds(); kind++) {
            String about = GatewayRequestGenerator.clause(kind);
            Set<Boolean> sides = new HashSet<>();
            for (int i = 0;
                    i < each || needsMoreRequests(sides, tally, about) && i < MAX_REQUESTS;
                    i++) {
                RawHttpRequest request = questions.next(kind);
                JsonNode expected = exchange(service, request, theirs, "t" + ++number);
                boolean held = expected.at("/client/x-route").asString("").startsWith("p");
                sides.add(held);
                tally.recordRequest(about, GatewayRequestGenerator.isPredicate(kind), held);
                JsonNode got = exchange(service, request, ours, "o" + number);
                differing += expected.equals(got) ? 0 : 1;
                // With another status, the rest differs as a consequence.
                String part =
                        expected.at("/client/status").equals(got.at("/client/status"))
                                ? ""
                                : "/client/status";
                for (String difference :
                        JsonComparison.differences(expected.at(part), got.at(part))) {
                    differences.record(
                            request.route() + " " + part.replace('/', '.') + difference,
                            request.head());
                }
            }
        }
        Files.writeString(
                Path.of(System.getProperty("basedir", "."), "target", "gateway-differential.txt"),
                "%d requests, %d differ%n%s".formatted(number, differing, tally));
        assertThat(tally.undercovered()).as("nothing was shown about them").isEmpty();
        // Another seed may miss a listed difference.
        differences.verify(_ -> seed == 1);
        assertThat(differing).as("most must be equal").isLessThan(number / 4);
    }

    /// Returns whether more requests would improve coverage. They do not for a predicate on a past
    /// date.
    private static boolean needsMoreRequests(
            Set<Boolean> sides, ClauseCoverage tally, String about) {
        return sides.size() == 2 && !tally.isEnough(about);
    }

    private static JsonNode exchange(
            RecordingUpstream service, RawHttpRequest request, int port, String number)
            throws Exception {
        Reply reply = request.send(port, number);
        RecordedRequest seen = service.take(number);
        return ExchangeNormalizer.describe(seen, reply);
    }
}
