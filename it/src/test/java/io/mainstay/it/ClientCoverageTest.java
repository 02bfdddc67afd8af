package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Every public class of the client libraries is used by a test.
@Tag("cluster")
class ClientCoverageTest {

    private static final Path ROOT = Path.of(System.getProperty("mainstay.root", ".."));

    /// The classes that Spring instantiates or that only an application names, by the test that runs them.
    private static final Map<String, List<String>> INDIRECT =
            Map.of(
                    "StarterApplicationsTest",
                    List.of(
                            "MainstayHealthAutoConfiguration",
                            "MainstayApplicationHealthAutoConfiguration",
                            "MainstayLoadBalancerClientConfiguration",
                            "MainstayLoadBalancerProperties",
                            "MainstayServiceRegistry",
                            "GuardedFeignClients"),
                    "CallPolicyTest",
                    List.of(
                            "GuardedCall",
                            "MainstayCallsAutoConfiguration",
                            "MainstayCallsProperties"),
                    "ConfigClientsTest",
                    List.of("MainstayConfigProperties"),
                    "SpringLocksTest",
                    List.of("FencedLock", "MainstayLockRegistry", "MainstayLockProperties"),
                    "SpringSagaTest",
                    List.of("MainstayOutboxAutoConfiguration", "OutboxTemplate"),
                    "TransactionAnnotationsTest",
                    List.of("MainstayTransactionsAutoConfiguration"),
                    "LoadBalancerTest",
                    List.of("Member"),
                    "GlobalTransactionsTest",
                    List.of("Message", "Work"));

    private static Map<Path, String> sources(String module, String set) throws IOException {
        Map<Path, String> sources = new TreeMap<>();
        try (Stream<Path> files = Files.walk(ROOT.resolve(module))) {
            for (Path file :
                    files.filter(
                                    each ->
                                            each.toString().contains("/src/" + set + "/java/")
                                                    && each.toString().endsWith(".java"))
                            .toList()) {
                sources.put(file, Files.readString(file));
            }
        }
        return sources;
    }

    private static String nameOf(Path file) {
        return file.getFileName().toString().replace(".java", "");
    }

    @Test
    void everyPublicClassHasATest() throws IOException {
        Map<Path, String> tests = sources("client", "test");
        tests.putAll(sources("it/src", "test"));
        assertThat(tests.keySet().stream().map(ClientCoverageTest::nameOf))
                .containsAll(INDIRECT.keySet());

        Set<String> untested = new TreeSet<>();
        sources("client", "main")
                .forEach(
                        (file, source) -> {
                            String name = nameOf(file);
                            String declaration =
                                    source.lines()
                                            .filter(line -> line.startsWith("package "))
                                            .findFirst()
                                            .orElseThrow();
                            String imported =
                                    declaration
                                            .replace("package", "import")
                                            .replace(";", "." + name + ";");
                            Pattern word = Pattern.compile("\\b" + name + "\\b");
                            if (source.contains("\npublic ")
                                    && !declaration.endsWith(".internal;")
                                    && tests.values().stream()
                                            .noneMatch(
                                                    test ->
                                                            test.contains(imported)
                                                                    || (test.contains(declaration)
                                                                            && word.matcher(test)
                                                                                    .find()))) {
                                untested.add(name);
                            }
                        });
        INDIRECT.values().forEach(names -> names.forEach(untested::remove));
        assertThat(untested)
                .as("Test each at its limits, as ClientLimitsTest does, and through a failover")
                .isEmpty();
    }

    /// Such a pattern overflows the stack on long strings, and matches inside other fields.
    @Test
    void noPatternMatchesJson() throws IOException {
        Pattern quoteInPattern = Pattern.compile("Pattern\\.compile\\([^;]*\\\\\":");
        sources("client", "main")
                .forEach(
                        (file, source) ->
                                assertThat(quoteInPattern.matcher(source).find())
                                        .as("%s", file)
                                        .isFalse());
    }
}
