package io.mainstay.it.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Gives one Git repository to a node and to Spring Cloud Config Server, with various search paths.
@LongTest
class GitLayoutDifferentialTest {

    private static final List<String> DIRECTORIES =
            List.of(
                    "",
                    "common/",
                    "config/",
                    "config/shop/",
                    "config/shop-eu/",
                    "config/shop/dev/",
                    "config/bank/",
                    "dev/",
                    "master/",
                    "shop/",
                    "shop-old/",
                    ".hidden/");

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "config/{application},common",
                "config/**,/common/,.hidden",
                "{application}*,{profile},config/{application}/{profile},{label},linked,c*mon"
            })
    void sameSourcesAndFiles(String searchPaths) throws Exception {
        int port = ReservedPorts.reserve();
        try (GitServer git = new GitServer(directory.resolve("repository"));
                ConfiguredPrograms programs = new ConfiguredPrograms(directory)) {
            commitFiles(git);
            var server =
                    programs.launch(
                            ExamplePaths.configPeer(),
                            "io.mainstay.peer.config.ConfigServerPeer",
                            "--server.address=127.0.0.1",
                            "--server.port=" + port,
                            "--spring.cloud.config.server.git.uri=" + git.directory.toUri(),
                            "--spring.cloud.config.server.git.default-label=master",
                            "--spring.cloud.config.server.git.search-paths=" + searchPaths);
            try (EmbeddedNode node =
                    EmbeddedNode.start(
                            directory, git.settings("documents.git.search-paths=" + searchPaths))) {
                String ours = node.addresses().get("spring-config");
                Conditions.await(
                        "the mirror",
                        Duration.ofMinutes(1),
                        () -> TestHttp.get(ours + "/shop/dev").status() == 200);
                server.awaitReady();
                SoftAssertions all = new SoftAssertions();
                for (String path : requests()) {
                    all.assertThat(fetch(ours, path))
                            .as(path)
                            .isEqualTo(fetch("http://127.0.0.1:" + port, path));
                }
                all.assertAll();
                assertThat(fetch(ours, "/shop/dev")).contains("common/application.yml");
            }
        }
    }

    private static void commitFiles(GitServer git) throws Exception {
        List<String> files = new ArrayList<>();
        for (String directory : DIRECTORIES) {
            for (String name :
                    List.of(
                            "application.yml",
                            "application-dev.yml",
                            "application-eu.yml",
                            "shop.yml",
                            "shop-dev.properties",
                            "db.yml",
                            "site.conf")) {
                files.addAll(List.of(directory + name, "from: " + directory + name));
            }
        }
        files.addAll(
                List.of(
                        "config/bank/bank.yml",
                        "spring.config.import: [db.yml, ../../common/db.yml]",
                        "config/shop-eu/shop-eu.yml",
                        "spring.config.import: [optional:../bank/, ../../dev/]",
                        "common/site-dev.conf",
                        "dev",
                        "common/only.conf",
                        "only",
                        "chart/values.yml",
                        "from: chart"));
        git.commit(files.toArray(String[]::new));
        Files.createSymbolicLink(
                git.directory.resolve("common/bank.yml"), Path.of("../chart/values.yml"));
        Files.createSymbolicLink(git.directory.resolve("linked"), Path.of("config/bank"));
        Files.createSymbolicLink(git.directory.resolve("chart/absent.yml"), Path.of("missing.yml"));

        git.commit();
    }

    private static List<String> requests() {
        List<String> paths = new ArrayList<>();
        for (String application :
                List.of(
                        "shop",
                        "bank",
                        "other",
                        "bank,shop",
                        "application",
                        "shop-eu",
                        "shop(_)dev")) {
            for (String profile : List.of("default", "dev", "dev,eu")) {
                String prefix = "/" + application + "/" + profile;
                paths.addAll(
                        List.of(
                                prefix,
                                prefix + "/master/site.conf",
                                prefix + "/master/only.conf",
                                prefix + "/master/shop/site.conf"));
            }
        }
        return paths;
    }

    /// Returns the status, and a file's text or the sources' properties, each of which names its file.
    private static String fetch(String server, String path) throws Exception {
        TestHttp.Response response = TestHttp.get(server + path);
        if (response.status() != 200) {
            return "status " + response.status();
        }
        return path.endsWith(".conf")
                ? response.body()
                : new JsonMapper().readTree(response.body()).findValues("source").toString();
    }
}
