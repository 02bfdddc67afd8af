package io.mainstay.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.consul.ConsulClient.Reply;
import io.mainstay.platform.sim.TestScale;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Sends the same seeded requests to a node and to Consul, and compares the responses.
class ConsulDifferentialTest {
    private static final int STEPS = TestScale.of(300, 4_000, 40_000);
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$(INDEX|SESSION)\\((.*?)\\)");

    /// Values of one server, and what Consul says about its own agent.
    private static final Set<String> IGNORED =
            Set.of(
                    "CreateIndex",
                    "ModifyIndex",
                    "ContentHash",
                    "Index",
                    "LastContact",
                    "KnownLeader",
                    "consul",
                    "lan_ipv4");

    static LongStream seeds() {
        return LongStream.range(0, TestScale.of(1, 3, 10))
                .map(i -> i + Long.getLong("mainstay.seed", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void responsesMatch(long seed, @TempDir Path directory) throws Exception {
        try (ConsulServer peer = new ConsulServer(directory);
                EmbeddedNode node = EmbeddedNode.start(directory, ConsulClient.ENABLED)) {
            Side theirs = new Side(peer.client());
            Side ours = new Side(new ConsulClient(node));
            ConsulScript script = new ConsulScript(seed);
            List<ConsulScript.Step> writes = new ArrayList<>();
            for (int i = 0; i < STEPS; i++) {
                ConsulScript.Step step = script.next();
                assertThat(ours.run(step))
                        .as(
                                "step %d: %s after %s",
                                i,
                                step,
                                writes.subList(Math.max(0, writes.size() - 8), writes.size()))
                        .isEqualTo(theirs.run(step));
                if (!step.method().equals("GET")) {
                    writes.add(step);
                }
            }
        }
    }

    private static final class Side {
        private final ConsulClient client;
        private final List<String> sessions = new ArrayList<>();

        Side(ConsulClient client) {
            this.client = client;
            client.register("{'Name':'keeps-the-node-listed'}");
            for (int i = 0; i < 3; i++) {
                sessions.add(client.session("{'LockDelay':'0s'}"));
            }
        }

        String run(ConsulScript.Step step) {
            Reply reply = client.call(step.method(), resolve(step.path()), resolve(step.body()));
            if (Set.of(400, 404, 500).contains(reply.status())) {
                // Consul 1.7 reports many mistakes of the client as 500.
                return step.path().startsWith("kv") ? "status " + reply.status() : "rejected";
            }
            if (step.path().equals("session/create")) {
                sessions.add(reply.json().get("ID").asString());
            }
            String body = reply.body().strip();
            return reply.status()
                    + " "
                    + (body.startsWith("{") || body.startsWith("[")
                            ? normalize(reply.json(), step.path().matches("(kv|txn).*"))
                            : body);
        }

        private String resolve(String text) {
            return PLACEHOLDER
                    .matcher(text)
                    .replaceAll(
                            match ->
                                    match.group(1).equals("SESSION")
                                            ? sessions.reversed()
                                                    .get(Integer.parseInt(match.group(2)))
                                            : client
                                                    .get("kv/" + match.group(2))
                                                    .each("/ModifyIndex")
                                                    .stream()
                                                    .findFirst()
                                                    .orElse("0"));
        }

        /// Treats null, empty and absent alike, as clients do.
        private String normalize(JsonNode json, boolean isOrdered) {
            if (json.isValueNode()) {
                String text =
                        json.isNull()
                                ? ""
                                : json.asString().replaceAll("index \\d+ != \\d+", "index");
                return Pattern.compile("[0-9a-f-]{36}")
                        .matcher(text)
                        .replaceAll(id -> "session " + sessions.indexOf(id.group()));
            }
            Stream<String> parts =
                    json.isArray()
                            ? json.valueStream().map(each -> normalize(each, isOrdered))
                            : json.propertyStream()
                                    .filter(
                                            field ->
                                                    !IGNORED.contains(field.getKey())
                                                            && !(field.getKey().equals("wan_ipv4")
                                                                    && field.getValue().isString()))
                                    .map(
                                            field ->
                                                    field.getKey()
                                                            + "="
                                                            + normalize(
                                                                    field.getValue(), isOrdered))
                                    .filter(field -> !field.endsWith("=") || field.endsWith("=="))
                                    .sorted();
            List<String> all = (isOrdered ? parts : parts.sorted()).toList();
            return all.isEmpty() ? "" : all.toString();
        }
    }
}
