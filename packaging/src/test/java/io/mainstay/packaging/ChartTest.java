package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.cli.CliJson;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The chart only substitutes values, so the `kubectl` manifests must equal the chart rendered with
/// its defaults. `-Dmainstay.write-docs=true` regenerates them.
class ChartTest {

    private static final Path CHART = Path.of("helm/mainstay");
    private static final Path MANIFESTS = Path.of("kubernetes/mainstay.yaml");
    private static final Pattern PLACEHOLDER =
            Pattern.compile("\\{\\{ \\.(Release\\.Name|Values\\.(\\w+))( \\| quote)? }}");
    private static final Pattern MULTI_NODE_BLOCK =
            Pattern.compile(
                    "\\{\\{- if gt \\(int \\.Values\\.nodes\\) 1 }}.*?\\{\\{- end }}\n",
                    Pattern.DOTALL);
    private static final String HEADER =
            "# Generated from the chart in packaging/helm with its default values, and checked by a test. Set a password in the Secret before you apply it.\n";

    private static Map<?, ?> yaml(Path file) throws IOException {
        return (Map<?, ?>)
                new Load(LoadSettings.builder().build()).loadFromString(Files.readString(file));
    }

    private static String renderWithDefaults() throws IOException {
        Map<?, ?> values = yaml(CHART.resolve("values.yaml"));
        String template = Files.readString(CHART.resolve("templates/mainstay.yaml"));
        Matcher place = PLACEHOLDER.matcher(MULTI_NODE_BLOCK.matcher(template).replaceAll(""));
        return HEADER
                + place.replaceAll(
                        found -> {
                            String text =
                                    found.group(2) == null
                                            ? "mainstay"
                                            : String.valueOf(values.get(found.group(2)));
                            return Matcher.quoteReplacement(
                                    found.group(3) == null ? text : CliJson.write(text));
                        });
    }

    @Test
    void theManifestsAreTheChartWithItsDefaults() throws IOException {
        String filled = renderWithDefaults();
        assertThat(filled).doesNotContain("{{");
        if (Boolean.getBoolean("mainstay.write-docs")) {
            Files.writeString(MANIFESTS, filled);
        }
        assertThat(MANIFESTS).hasContent(filled);
    }

    @Test
    void everyManifestIsYamlWithItsKind() throws IOException {
        List<Object> kinds = new ArrayList<>();
        for (Object document :
                new Load(LoadSettings.builder().build()).loadAllFromString(renderWithDefaults())) {
            kinds.add(((Map<?, ?>) document).get("kind"));
        }
        assertThat(kinds)
                .containsExactly(
                        "Secret",
                        "ConfigMap",
                        "Service",
                        "Service",
                        "PodDisruptionBudget",
                        "StatefulSet");
    }

    /// TLS ports need a certificate, and the inter-node port needs an invitation. The operator who
    /// configures them also exposes them.
    @Test
    void everyDocumentedPortIsExposedInEveryContainer() throws IOException {
        Pattern row = Pattern.compile("\\| `([a-z0-9-]+)\\.port` \\| `(\\d+)` .*");
        List<String> ports =
                Files.readAllLines(Path.of("../docs/reference/configuration.md")).stream()
                        .map(row::matcher)
                        .filter(Matcher::matches)
                        .filter(port -> !port.group(1).matches("amqps|peer|.*-tls"))
                        .map(port -> port.group(2))
                        .toList();

        assertThat(ports).hasSizeGreaterThan(8);
        assertThat(Packager.PORTS).containsExactlyInAnyOrderElementsOf(ports);
        assertThat(Files.readString(Path.of("Dockerfile")))
                .contains("EXPOSE " + String.join(" ", Packager.PORTS));
        assertThat(renderWithDefaults())
                .contains(ports.stream().map(port -> "containerPort: " + port + "}").toList())
                .contains(ports.stream().map(port -> "port: " + port + ", target").toList());
    }

    /// Renders the chart with helm itself, as users do.
    @Test
    void threeNodesGetTheSeedListAndTheClusterSecret() throws IOException {
        boolean there = helm() != null;
        if (!there && "true".equals(System.getenv("MAINSTAY_CI"))) {
            throw new IllegalStateException("needed: helm");
        }
        assumeTrue(there, "helm");
        String made =
                ExternalCommandRunner.run(
                        String.valueOf(helm()),
                        "template",
                        "try",
                        CHART.toString(),
                        "--set",
                        "nodes=3,clusterSecret=0123456789abcdef0123");
        Map<?, ?> set = Map.of();
        Map<?, ?> secret = Map.of();
        for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(made)) {
            Map<?, ?> manifest = (Map<?, ?>) document;
            set = "StatefulSet".equals(manifest.get("kind")) ? manifest : set;
            secret = "Secret".equals(manifest.get("kind")) ? manifest : secret;
        }
        assertThat(at(secret, "stringData", "cluster")).isEqualTo("0123456789abcdef0123");
        assertThat(at(set, "spec", "replicas")).isEqualTo(3);
        assertThat(at(set, "spec", "podManagementPolicy")).isEqualTo("Parallel");
        List<?> containers = (List<?>) at(set, "spec", "template", "spec", "containers");
        Map<Object, Object> environment = new HashMap<>();
        for (Object variable : (List<?>) at((Map<?, ?>) containers.getFirst(), "env")) {
            Map<?, ?> each = (Map<?, ?>) variable;
            environment.put(each.get("name"), String.valueOf(each.get("value")));
        }
        assertThat(environment)
                .containsEntry(
                        "MAINSTAY_CLUSTER_NODES", "try-0.try-nodes,try-1.try-nodes,try-2.try-nodes")
                .containsEntry("MAINSTAY_CLUSTER_ADDRESS", "$(MAINSTAY_NODE_ID).try-nodes")
                .containsKeys("MAINSTAY_NODE_ID", "MAINSTAY_CLUSTER_SECRET");
    }

    private static @Nullable Path helm() {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, "helm"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
    }

    private static Object at(Map<?, ?> map, String... path) {
        Object found = map;
        for (String key : path) {
            found = ((Map<?, ?>) found).get(key);
        }
        return found;
    }

    @Test
    void theChartHasTheVersionOfTheProject() throws IOException {
        String version = yaml(CHART.resolve("Chart.yaml")).get("version").toString();
        assertThat(Files.readString(Path.of("pom.xml"))).contains("<version>" + version + "<");
        assertThat(Files.readString(CHART.resolve("values.yaml"))).contains("mainstay:" + version);
    }
}
