package io.mainstay.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;

import org.jspecify.annotations.NullMarked;

import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/// The rules for dependencies between packages. They are derived from the existing packages, so a
/// new domain or head need not be listed here.
///
/// Every package directly below the root is one of the [#LAYERS] or a domain. Every package below
/// `head` is a head, except those that heads share.
final class DependencyRules {

    /// The top-level packages that are not domains.
    private static final Set<String> LAYERS =
            Set.of(
                    "common",
                    "codegen",
                    "lua",
                    "platform",
                    "kernel",
                    "head",
                    "server",
                    "cli",
                    "client",
                    "console",
                    "protocol");

    /// The packages that every head may depend on.
    private static final Set<String> SHARED_BY_HEADS =
            Set.of("base", "messaging", "rpc", "tcp", "web");

    /// The subpackages of a domain that only compute, without I/O.
    private static final Set<String> PURE = Set.of("state", "command", "view", "rules");

    private final JavaClasses classes;
    private final String root;

    /// @param root the package that contains the layers
    DependencyRules(JavaClasses classes, String root) {
        this.classes = classes;
        this.root = root;
    }

    SortedSet<String> domains() {
        SortedSet<String> found = subpackages(root);
        found.removeAll(LAYERS);
        return found;
    }

    SortedSet<String> heads() {
        SortedSet<String> found = subpackages(root + ".head");
        found.removeAll(SHARED_BY_HEADS);
        return found;
    }

    /// Returns the names of the direct subpackages of `parent`.
    private SortedSet<String> subpackages(String parent) {
        SortedSet<String> found = new TreeSet<>();
        for (JavaClass type : classes) {
            String name = type.getPackageName();
            if (name.startsWith(parent + ".")) {
                found.add(name.substring(parent.length() + 1).split("\\.")[0]);
            }
        }
        return found;
    }

    void check(ArchRule rule) {
        rule.check(classes);
    }

    boolean isViolated(ArchRule rule) {
        return rule.evaluate(classes).hasViolation();
    }

    /// Returns all rules by name. Each rule must match at least one class.
    Map<String, ArchRule> rules() {
        Map<String, ArchRule> rules = new LinkedHashMap<>();
        layers(rules);
        raftGroups(rules);
        cycles(rules);
        domains(rules);
        heads(rules);
        rules.put(
                "the journal knows no raft group",
                noClasses()
                        .that()
                        .resideInAPackage(root + ".kernel.journal..")
                        .should()
                        .dependOnClassesThat()
                        .resideInAPackage(root + ".kernel.group.."));
        rules.put(
                "domains use only the API of raft groups",
                noneOf(
                        inADomain(),
                        List.of(
                                root + ".kernel.group.*..",
                                root + ".kernel.directory..",
                                root + ".kernel.recovery..")));
        DescribedPredicate<JavaClass> kafka = resideInAPackage("org.apache.kafka..");
        rules.put(
                "only kernel.group and kernel.recovery see the raft engine",
                noClasses()
                        .that(
                                not(in(root + ".kernel.group.."))
                                        .and(not(in(root + ".kernel.recovery.."))))
                        .should()
                        .dependOnClassesThat(in("org.apache.kafka.raft..")));
        rules.put(
                "only the raft engine and five packages of topics see Kafka",
                noClasses()
                        .that(
                                not(in(root + ".kernel.group.."))
                                        .and(not(in(root + ".kernel.directory..")))
                                        .and(not(in(root + ".kernel.host..")))
                                        .and(not(in(root + ".kernel.recovery..")))
                                        .and(not(in(root + ".topics.batch..")))
                                        .and(not(in(root + ".topics.coordinator..")))
                                        .and(not(in(root + ".topics.compact..")))
                                        .and(not(in(root + ".topics.search..")))
                                        .and(not(in(root + ".topics.stream..")))
                                        .and(not(in(root + ".head.."))))
                        .should()
                        .dependOnClassesThat(kafka));
        rules.put(
                "heads see Kafka's messages at most",
                noClasses()
                        .that(in(root + ".head.."))
                        .should()
                        .dependOnClassesThat(kafka.and(not(in("org.apache.kafka.common..")))));
        rules.put(
                "only server.trace sees OpenTelemetry",
                noClasses()
                        .that()
                        .resideOutsideOfPackage(root + ".server.trace..")
                        .should()
                        .dependOnClassesThat()
                        .resideInAPackage("io.opentelemetry.."));
        rules.put(
                "clock, randomness, threads and files come from the platform",
                platformAccessRule());
        rules.put(
                "nothing is serialised by its class",
                noClasses()
                        .should()
                        .dependOnClassesThat()
                        .haveFullyQualifiedName("java.io.ObjectInputStream")
                        .orShould()
                        .dependOnClassesThat()
                        .haveFullyQualifiedName("java.io.ObjectOutputStream"));
        rules.put(
                "every package is null-marked",
                classes()
                        .that()
                        .haveSimpleName("package-info")
                        .should()
                        .beAnnotatedWith(NullMarked.class));
        return rules;
    }

    private void layers(Map<String, ArchRule> rules) {
        List<String> above = new ArrayList<>(List.of(root + ".server.."));
        rules.put("head knows no server", noneOf(in(root + ".head.."), above));
        above.add(root + ".head..");
        rules.put("domain knows no head", noneOf(inADomain(), above));
        domains().forEach(domain -> above.add(root + "." + domain + ".."));
        rules.put("kernel knows no domain", noneOf(in(root + ".kernel.."), above));
        above.add(root + ".kernel..");
        rules.put(
                "head knows no kernel", noneOf(in(root + ".head.."), List.of(root + ".kernel..")));
        rules.put("platform knows no kernel", noneOf(in(root + ".platform.."), above));
        above.add(root + ".platform..");
        rules.put("common knows the JDK only", noneOf(in(root + ".common.."), above));
    }

    private void raftGroups(Map<String, ArchRule> rules) {
        String engine = root + ".kernel.group.engine..";
        rules.put(
                "the other parts of a raft group do not depend on its engine",
                noneOf(in(root + ".kernel.group..").and(not(in(engine))), List.of(engine)));
    }

    private void cycles(Map<String, ArchRule> rules) {
        for (String module : List.of("kernel", "server", "cli")) {
            rules.put(
                    "the packages of " + module + " form no cycle",
                    slices().assignedFrom(new EveryPackage(root + "." + module))
                            .should()
                            .beFreeOfCycles());
        }
    }

    /// Makes a slice of `top` and of each package below it. A pattern would leave out `top`.
    private record EveryPackage(String top) implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            String name = type.getPackageName();
            return name.equals(top) || name.startsWith(top + ".")
                    ? SliceIdentifier.of(name)
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "the packages of " + top;
        }
    }

    private void domains(Map<String, ArchRule> rules) {
        for (String domain : domains()) {
            String own = root + "." + domain + "..";
            rules.put(
                    domain + " is known to other domains by its api",
                    noClasses()
                            .that(inADomain().and(not(resideInAPackage(own))))
                            .should()
                            .dependOnClassesThat(
                                    resideInAPackage(own)
                                            .and(
                                                    not(
                                                            resideInAnyPackage(
                                                                    root + "." + domain + ".api..",
                                                                    // The topics of a namespace,
                                                                    // and the codec of their
                                                                    // records.
                                                                    root + ".topics.namespace..",
                                                                    root + ".topics.stream..",
                                                                    // Stateless parsers.
                                                                    root
                                                                            + ".configuration.properties..",
                                                                    // The value types in the
                                                                    // signatures of its API.
                                                                    root
                                                                            + ".messaging.message..")))));
            rules.put(
                    domain + " shows heads no inner room",
                    noClasses()
                            .that()
                            .resideInAPackage(root + ".head..")
                            .should()
                            .dependOnClassesThat(
                                    resideInAPackage(own)
                                            .and(describe("of an inner room", this::isInternal))));
            rules.put(
                    "no room of " + domain + " leads back to itself",
                    slices().matching(root + "." + domain + ".(**)")
                            .should()
                            .beFreeOfCycles()
                            // The types that a domain exports may be in any of its subpackages.
                            .ignoreDependency(
                                    resideInAPackage(root + "." + domain + ".api.."),
                                    DescribedPredicate.alwaysTrue()));
            rules.put(
                    domain + " changes its state without the outside world",
                    noClasses()
                            .that(resideInAPackage(own).and(describe("that compute", this::isPure)))
                            .should()
                            .dependOnClassesThat(
                                    resideInAnyPackage(
                                                    root + ".platform..",
                                                    "java.net..",
                                                    "java.nio.channels..",
                                                    "java.nio.file..")
                                            .or(JavaClass.Predicates.assignableTo(Thread.class))
                                            .or(JavaClass.Predicates.assignableTo(Executor.class))
                                            .or(JavaClass.Predicates.assignableTo(Random.class)))
                            // A domain may store its state through another one.
                            .allowEmptyShould(true));
        }
    }

    /// A domain's entry points are `api`, `service` and its other direct subpackages that are not
    /// pure. The rest is internal.
    private boolean isInternal(JavaClass type) {
        String[] rooms = packagePath(type);
        return rooms.length > 2 || (rooms.length == 2 && PURE.contains(rooms[1]));
    }

    private boolean isPure(JavaClass type) {
        String[] rooms = packagePath(type);
        for (int i = 1; i < rooms.length; i++) {
            if (PURE.contains(rooms[i])) {
                return true;
            }
        }
        return false;
    }

    /// Returns the package segments, starting with the domain.
    private String[] packagePath(JavaClass type) {
        return type.getPackageName().substring(root.length() + 1).split("\\.");
    }

    private void heads(Map<String, ArchRule> rules) {
        for (String head : heads()) {
            String own = root + ".head." + head + "..";
            rules.put(
                    "no other head knows " + head,
                    noneOf(in(root + ".head..").and(not(resideInAPackage(own))), List.of(own)));
        }
    }

    private ArchRule platformAccessRule() {
        return noClasses()
                .that(
                        inADomain()
                                .or(
                                        resideInAnyPackage(
                                                root + ".common..",
                                                root + ".lua..",
                                                root + ".kernel..",
                                                root + ".head..",
                                                root + ".server.node..",
                                                root + ".server.controller..",
                                                root + ".server.health..")))
                // The raft engine's constructor takes a java.util.Random, which is derived from the
                // platform's random source.
                .and()
                .doNotHaveSimpleName("EngineAccess")
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(Instant.class, "now")
                .orShould()
                .callMethod(Math.class, "random")
                .orShould()
                .callMethod(UUID.class, "randomUUID")
                .orShould()
                .callMethod(Thread.class, "ofPlatform")
                .orShould()
                .callMethod(Thread.class, "ofVirtual")
                .orShould()
                .callConstructor(Thread.class, Runnable.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Executors.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Random.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(FileChannel.class)
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Files.class);
    }

    private DescribedPredicate<JavaClass> inADomain() {
        return resideInAnyPackage(
                        domains().stream()
                                .map(domain -> root + "." + domain + "..")
                                .toArray(String[]::new))
                .as("of a domain");
    }

    private static DescribedPredicate<JavaClass> in(String packages) {
        return resideInAPackage(packages);
    }

    private static ArchRule noneOf(DescribedPredicate<JavaClass> origins, List<String> targets) {
        return noClasses()
                .that(origins)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(targets.toArray(String[]::new));
    }
}
