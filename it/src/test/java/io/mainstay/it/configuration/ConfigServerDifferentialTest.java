package io.mainstay.it.configuration;

import static io.mainstay.it.configuration.DocumentPublisher.JSON;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.SpringProgram;
import io.mainstay.it.peer.ExpectedDifferences;
import io.mainstay.it.peer.JsonComparison;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/// Gives the same files to a node and to Spring Cloud Config Server, and compares their responses.
@LongTest
class ConfigServerDifferentialTest {
    private static final List<String> SCALARS =
            List.of(
                    "on",
                    "No",
                    "y",
                    "~",
                    "null",
                    "",
                    "''",
                    "010",
                    "08",
                    "0o7",
                    "0x1F",
                    "0b11",
                    "-0",
                    "+12",
                    "1_000",
                    "12:30",
                    "1:30.5",
                    "1.50",
                    "1.",
                    ".5",
                    "1e3",
                    "1.2.3",
                    "-.inf",
                    ".NaN",
                    "12345678901234567890123",
                    "2026-01-02",
                    "'on'",
                    "'010'",
                    "!!str 5",
                    "!!int '5'",
                    "!!float 5",
                    "[]",
                    "{}",
                    "[a, [1, ~], {k: v}]",
                    "{x: {}, k: z}",
                    "a # comment",
                    "a#b",
                    "\"\\t\\u00e9\\x41\\N\"",
                    "'it''s'",
                    "订单 😀",
                    "http://h:1/p?q",
                    "|\n   one\n    two",
                    ">-\n   one\n   two",
                    "a@b.c@d",
                    "'{cipher}abc'");
    private static final List<String> KEYS =
            List.of(
                    "plain",
                    "camelCase",
                    "dotted.key",
                    "404",
                    "'500'",
                    "on",
                    "1.5",
                    "~",
                    "'[/a/**]'",
                    "with space",
                    "键");
    private static final List<String> PROPERTY_LINES =
            List.of(
                    "a=1",
                    " b : two ",
                    "c three",
                    "d",
                    "e=",
                    "=f",
                    "g==x",
                    "h\\ i\\:=j",
                    "k=\\u00e9\\t\\q",
                    "l=one\\\n   two",
                    "m=\\\\",
                    "n[]=a, b\\,c,",
                    "o[]=",
                    "p[0]=x",
                    "a=again",
                    "#---",
                    "!---",
                    "# comment",
                    "! comment \\",
                    "",
                    "q=#x",
                    "r=\\ x");

    @TempDir static Path directory;
    private static NodeProcess node;
    private static ConfiguredPrograms programs;
    private static int ourPort;
    private static int theirPort;

    private final ExpectedDifferences differences = ExpectedDifferences.load("config-server");

    @BeforeAll
    static void start() throws Exception {
        ourPort = ReservedPorts.reserve();
        theirPort = ReservedPorts.reserve();
        programs = new ConfiguredPrograms(directory);
        SpringProgram server =
                programs.launch(
                        ExamplePaths.configPeer(),
                        "io.mainstay.peer.config.ConfigServerPeer",
                        "--server.address=127.0.0.1",
                        "--server.port=" + theirPort,
                        "--spring.profiles.active=native",
                        "--spring.cloud.config.server.encrypt.enabled=false",
                        "--spring.cloud.config.server.native.search-locations=file:"
                                + Files.createDirectories(directory.resolve("files"))
                                + "/");
        node =
                NodeProcess.start(
                        directory.resolve("node"),
                        "spring-config.enabled=true",
                        "spring-config.port=" + ourPort);
        write("application.yml", "shared: all");
        write("application-dev.properties", "shared=dev");
        server.awaitReady();
    }

    @AfterAll
    static void stop() {
        programs.close();
        node.close();
    }

    @Test
    @Timeout(900)
    void responsesDifferOnlyAsListed() throws Exception {
        compareYaml();
        compareProperties();
        comparePrecedence();
        compareMergedFormatsAndPlainFiles();
        differences.verify();
    }

    private static void write(String name, String content) throws IOException {
        Files.writeString(directory.resolve("files").resolve(name), content);
        new DocumentPublisher(node).publish(name, content);
    }

    private static JsonNode fetch(int port, String path) throws Exception {
        TestHttp.Response response =
                TestHttp.call(
                        "GET",
                        "http://127.0.0.1:" + port + path,
                        "",
                        path.contains(".") ? "*/*" : "application/json");
        ObjectNode result =
                JSON.createObjectNode()
                        .put("status", response.status())
                        .put("type", response.contentType());
        if (response.status() != 200) {
            return result.put("error", response.body());
        }
        if (path.endsWith(".yml")) {
            // A node quotes more strings, which does not change what a YAML parser reads.
            return result.put("yaml", JSON.writeValueAsString(new Yaml().load(response.body())));
        }
        if (path.contains(".")) {
            return result.put("text", response.body());
        }
        JsonNode environment = JSON.readTree(response.body());
        for (JsonNode source : environment.get("propertySources")) {
            // Config Server's names contain its directory. As text, the properties are compared in
            // order.
            ((ObjectNode) source)
                    .put(
                            "name",
                            source.get("name")
                                    .asString()
                                    .replaceFirst(".*?([\\w-]+\\.(ya?ml|properties)).*", "$1"))
                    .put("source", source.get("source").toString());
        }
        return result.set("environment", environment);
    }

    private void compare(String description, String... paths) throws Exception {
        for (String path : paths) {
            JsonNode expected = fetch(theirPort, path);
            for (String difference : JsonComparison.differences(expected, fetch(ourPort, path))) {
                differences.record(
                        "%s %s %s".formatted(path, expected.get("status"), difference),
                        description);
            }
        }
    }

    private void compareYaml() throws Exception {
        List<String> files =
                new ArrayList<>(
                        List.of(
                                "base: &b {x: 1, y: 2}\nmore: &m {y: 3, z: 4}\nuse:\n  z: 0\n  <<: [*b, *m]\n  x: 5",
                                "\uFEFFa: 1\r\nb: |\r\n  x\r\n",
                                "---\n---\na: 1\n...\n---\n# nothing",
                                "# nothing",
                                "- a\n- b",
                                "text",
                                "a: 1\na: 2",
                                "a: [",
                                "a:\n\tb: 1",
                                "a: !tag x",
                                "a: *missing",
                                "a: @version@"));
        SCALARS.forEach(
                scalar ->
                        files.add("first: 1\nvalue: %s\nlist:\n- %s\n".formatted(scalar, scalar)));
        for (String file : files) {
            write("flat.yml", file);
            compare(
                    file,
                    "/flat/default",
                    "/flat-default.json",
                    "/flat-default.yml",
                    "/flat-default.properties");
        }
        for (String key : KEYS) {
            write("flat.yml", "%s: 1\nmap:\n  %s:\n    x: 2".formatted(key, key));
            compare(key, "/flat/default");
        }
    }

    private void compareProperties() throws Exception {
        Random random = new Random(1);
        for (int round = 0; round < 100; round++) {
            String file =
                    random.ints(6, 0, PROPERTY_LINES.size())
                            .mapToObj(PROPERTY_LINES::get)
                            .collect(Collectors.joining(round % 2 == 0 ? "\n" : "\r\n"));
            write("lines.properties", file);
            compare(file, "/lines/default");
        }
    }

    private void comparePrecedence() throws Exception {
        for (String name :
                List.of(
                        "my-shop",
                        "my-shop-dev",
                        "my-shop-eu",
                        "my-shop-default",
                        "my-shop-extra",
                        "other",
                        "other-eu",
                        "db-dev",
                        "pool",
                        "pool-eu",
                        "mq",
                        "mq-dev",
                        "late",
                        "late-dev")) {
            for (String extension : List.of(".yml", ".yaml", ".properties")) {
                write(name + extension, "from: " + name + extension);
            }
        }
        write("db.yml", "spring.config.import: [pool.yml]");
        write(
                "my-shop.yml",
                """
                spring:
                  config.import: [db.yml, "optional:absent.yml", mq.properties]
                  profiles:
                    include: extra
                    group.prod: [eu, dev]
                ---
                spring.config.activate.on-profile: dev & !eu
                spring.config.import: [late.yml]
                ---
                spring.config.activate.onProfile: [eu, default]
                """);
        for (String profiles :
                List.of(
                        "default",
                        "dev",
                        "eu",
                        "dev,eu",
                        "eu,dev",
                        "prod",
                        "default,prod",
                        "unknown")) {
            compare(
                    "profiles",
                    "/my-shop/" + profiles,
                    "/other,my-shop/" + profiles + "/main",
                    "/my-shop-" + profiles + ".properties",
                    "/absent/" + profiles,
                    "/application/" + profiles);
        }
    }

    private void compareMergedFormatsAndPlainFiles() throws Exception {
        write(
                "web.yml",
                """
                host: example
                which: host
                texts: ['${host}:${port:80}', '${absent}', '${${which}}', '${absent:${host}}', '\\${host}', '${absent:}']
                logging.level: {org: info, org.x: debug}
                servers: [{name: a, ports: [1, 2]}, {name: b}]
                """);
        write("web-dev.yml", "servers: [{name: c}]");
        write("nginx.conf", "server { name ${host}; keep \\${host} ${absent}; }\r\n");
        write("nginx-dev.conf", "dev ${shared}");
        write("loop.yml", "a: ${b}\nb: ${a}");
        compare(
                "formats",
                "/web-default.yml",
                "/web-dev.yml",
                "/main/web-dev.json",
                "/web-dev.properties",
                "/web-dev.json?resolvePlaceholders=false",
                "/web/default/main/nginx.conf",
                "/web/eu,dev/main/nginx.conf",
                "/web/default,dev/main/nginx.conf",
                "/web/dev/nginx.conf?useDefaultLabel",
                "/web/dev/main/nginx.conf?resolvePlaceholders=false",
                "/web/dev/main/absent.conf",
                "/loop-dev.json",
                "/web",
                "/web.yml");
    }
}
