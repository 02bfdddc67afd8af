package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/// Checks the package dependencies that Maven's module dependencies cannot enforce.
class ArrowsTest {

    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .withImportOption(location -> !location.contains("-tests.jar"))
                    .importPackages("io.mainstay");

    private static final DependencyRules RULES = new DependencyRules(CLASSES, "io.mainstay");

    /// Sources that violate every rule.
    private static final Map<String, String> VIOLATIONS =
            Map.ofEntries(
                    Map.entry("common.Bytes", "planted.platform.Disk disk;"),
                    Map.entry("platform.Disk", "planted.kernel.journal.Log log;"),
                    Map.entry("kernel.journal.Log", "planted.kernel.group.Raft raft;"),
                    Map.entry("kernel.group.Raft", "planted.stock.api.Stock stock;"),
                    Map.entry(
                            "kernel.group.engine.Engine",
                            "planted.kernel.group.payload.Payloads payloads;"),
                    Map.entry(
                            "kernel.group.payload.Payloads",
                            "planted.kernel.group.engine.Engine engine;"),
                    Map.entry(
                            "stock.api.Stock",
                            "planted.head.soap.Soap head; planted.kernel.group.engine.Engine engine;"),
                    Map.entry(
                            "stock.service.Shelves",
                            "planted.money.service.Till till; planted.stock.state.Rows rows;"),
                    Map.entry(
                            "stock.state.Rows",
                            "long now = System.nanoTime(); Thread thread; planted.stock.service.Shelves shelves;"),
                    Map.entry(
                            "money.service.Till",
                            "planted.stock.service.Shelves shelves;"
                                    + " planted.money.book.service.Book book;"),
                    Map.entry("money.book.state.Page", "java.nio.file.Path file;"),
                    Map.entry("money.book.service.Book", "planted.money.service.Till till;"),
                    Map.entry(
                            "head.soap.Soap",
                            "planted.stock.state.Rows rows; planted.money.book.service.Book book;"
                                    + " planted.kernel.group.Raft raft; planted.server.Main main;"
                                    + " org.apache.kafka.raft.RaftClient<?> client;"
                                    + " planted.head.mail.Mail other;"),
                    Map.entry("head.mail.Mail", "planted.head.soap.Soap other;"),
                    Map.entry("cli.Client", "planted.cli.queue.ListQueues command;"),
                    Map.entry("cli.queue.ListQueues", "planted.cli.Client client;"),
                    Map.entry("server.node.Node", "planted.server.Main main;"),
                    Map.entry(
                            "server.Main",
                            "planted.server.node.Node node;"
                                    + " org.apache.kafka.raft.RaftClient<?> client;"
                                    + " io.opentelemetry.api.trace.Span span;"
                                    + " java.io.ObjectInputStream in;"));

    @TestFactory
    Stream<DynamicTest> serverFollowsDependencyRules() {
        return RULES.rules().entrySet().stream()
                .map(
                        rule ->
                                DynamicTest.dynamicTest(
                                        rule.getKey(), () -> RULES.check(rule.getValue())));
    }

    @Test
    void onlyTheRootOfTheMemoryTreeReadsTheLimitsOfTheJvm() {
        assertThat(
                        CLASSES.stream()
                                .filter(
                                        type ->
                                                type.getCodeUnitAccessesFromSelf().stream()
                                                        .anyMatch(
                                                                access ->
                                                                        Set.of(
                                                                                                "maxMemory",
                                                                                                "maxDirectMemory")
                                                                                        .contains(
                                                                                                access
                                                                                                        .getName())
                                                                                && !access.getTargetOwner()
                                                                                        .getPackageName()
                                                                                        .startsWith(
                                                                                                "io.mainstay")))
                                .map(JavaClass::getSimpleName))
                .containsExactly("JvmMemory");
    }

    @Test
    void domainsAndHeadsAreDiscovered() {
        assertThat(RULES.domains()).contains("access", "messaging", "registry");
        assertThat(RULES.heads()).contains("amqp", "eureka", "grpc", "http", "rabbitmq");
    }

    @Test
    void everyRuleDetectsAViolation(@TempDir Path directory) throws IOException {
        DependencyRules planted = new DependencyRules(compileViolations(directory), "planted");

        assertThat(planted.domains()).containsExactly("money", "stock");
        assertThat(planted.heads()).containsExactly("mail", "soap");
        List<String> blind = new ArrayList<>();
        for (Map.Entry<String, ArchRule> rule : planted.rules().entrySet()) {
            if (!planted.isViolated(rule.getValue())) {
                blind.add(rule.getKey());
            }
        }
        assertThat(blind).isEmpty();
    }

    private static JavaClasses compileViolations(Path directory) throws IOException {
        List<String> files = new ArrayList<>(List.of("-proc:none", "-d", directory.toString()));
        for (Map.Entry<String, String> one : VIOLATIONS.entrySet()) {
            int dot = one.getKey().lastIndexOf('.');
            String name = one.getKey().substring(dot + 1);
            Path file = directory.resolve("sources").resolve(one.getKey()).resolve(name + ".java");
            Files.createDirectories(file.getParent());
            Files.writeString(
                    file,
                    "package planted.%s; public class %s { %s }"
                            .formatted(one.getKey().substring(0, dot), name, one.getValue()));
            files.add(file.toString());
        }
        Path marked = directory.resolve("package-info.java");
        Files.writeString(marked, "@Deprecated package planted.common;");
        files.add(marked.toString());
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(null, null, null, files.toArray(String[]::new)))
                .isZero();
        return new ClassFileImporter().importPath(directory);
    }
}
