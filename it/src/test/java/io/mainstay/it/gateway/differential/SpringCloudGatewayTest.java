package io.mainstay.it.gateway.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.gateway.differential.RawHttpRequest.Reply;
import io.mainstay.it.gateway.differential.RecordingUpstream.RecordedRequest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Compares both gateways on fifty requests per predicate and filter, and more until each predicate
/// has matched and missed often enough.
///
/// [GatewayDeviations] lists the intended differences. The counts are written to
/// `target/gateway-differential.txt`.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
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
        Map<String, String> differences = new LinkedHashMap<>();
        List<String> meant = new ArrayList<>();
        int number = 0;
        for (int kind = 0; kind < GatewayRequestGenerator.kinds(); kind++) {
            String about = GatewayRequestGenerator.clause(kind);
            Set<Boolean> sides = new HashSet<>();
            for (int i = 0;
                    i < each || needsMoreRequests(sides, tally, about) && i < MAX_REQUESTS;
                    i++) {
                RawHttpRequest request = questions.next(kind);
                String expected = exchange(service, request, theirs, "t" + ++number);
                boolean held = expected.contains("x-route: [p");
                sides.add(held);
                tally.recordRequest(about, GatewayRequestGenerator.isPredicate(kind), held);
                String got = exchange(service, request, ours, "o" + number);
                if (!expected.equals(got)) {
                    String reason = GatewayDeviations.reason(request, expected, got);
                    if (reason.isEmpty()) {
                        differences.putIfAbsent(
                                request.route(), describeDifference(request, expected, got));
                    } else {
                        meant.add(reason);
                    }
                }
            }
        }
        Files.writeString(
                Path.of(System.getProperty("basedir", "."), "target", "gateway-differential.txt"),
                "%d requests, %d differ as they are meant to:%n%s%n%s"
                        .formatted(
                                number,
                                meant.size(),
                                String.join("\n", new TreeSet<>(meant)),
                                tally));
        assertThat(tally.undercovered()).as("nothing was shown about them").isEmpty();
        assertThat(String.join("\n\n", differences.values())).as("seed %d", seed).isEmpty();
        assertThat(meant).as("most must be equal").hasSizeLessThan(number / 4);
    }

    /// Returns whether more requests would improve coverage. They do not for a predicate on a past
    /// date.
    private static boolean needsMoreRequests(
            Set<Boolean> sides, ClauseCoverage tally, String about) {
        return sides.size() == 2 && !tally.isEnough(about);
    }

    private static String exchange(
            RecordingUpstream service, RawHttpRequest request, int port, String number)
            throws Exception {
        Reply reply = request.send(port, number);
        RecordedRequest seen = service.take(number);
        return ExchangeNormalizer.text(seen, reply);
    }

    private static String describeDifference(RawHttpRequest request, String expected, String got) {
        List<String> theirs = new ArrayList<>(expected.lines().toList());
        List<String> ours = new ArrayList<>(got.lines().toList());
        theirs.removeAll(got.lines().toList());
        ours.removeAll(expected.lines().toList());
        return "%s%n%s%s%nSpring: %s%nours:   %s"
                .formatted(
                        request.route(),
                        request.head(),
                        request.body(),
                        String.join("\n        ", theirs),
                        String.join("\n        ", ours));
    }
}
