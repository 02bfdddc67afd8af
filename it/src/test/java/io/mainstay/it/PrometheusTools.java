package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Runs Prometheus and `promtool`.
public final class PrometheusTools {

    public static final Path ALERTS = Path.of("../ops/mainstay-alerts.yml").toAbsolutePath();
    public static final Path DASHBOARD = Path.of("../ops/mainstay-dashboard.json");

    private PrometheusTools() {}

    private static Process start(ProcessBuilder program) throws IOException {
        return program.redirectErrorStream(true).start();
    }

    /// Returns the output of `promtool`.
    public static String promtool(String input, String... arguments) throws Exception {
        Process process =
                start(
                        new ProcessBuilder(
                                Stream.concat(
                                                Stream.of(TestTools.require("promtool")),
                                                Stream.of(arguments))
                                        .toList()));
        try (var in = process.outputWriter()) {
            in.write(input);
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        // 3 reports style findings only.
        assertThat(process.waitFor()).as(output).isIn(0, 3);
        return output;
    }

    public static List<String> dashboardQueries() throws IOException {
        return CliJson.list(CliJson.parse(Files.readString(DASHBOARD)), "panels").stream()
                .flatMap(panel -> CliJson.list(panel, "targets").stream())
                .map(target -> String.valueOf(CliJson.member(target, "expr")))
                .map(query -> query.replace("$instance", ".*").replace("$__rate_interval", "1m"))
                .toList();
    }

    /// Scrapes the nodes as the manual describes, until each query has a result.
    public static void awaitData(Path directory, List<String> targets, List<String> queries)
            throws Exception {
        Path config =
                Files.writeString(
                        directory.resolve("prometheus.yml"),
                        """
                        scrape_configs:
                          - job_name: mainstay
                            scrape_interval: 2s
                            static_configs: [{targets: %s}]
                            metric_relabel_configs:
                              - {source_labels: [__name__], regex: "kafka_.*", target_label: instance, replacement: mainstay}
                        """
                                .formatted(CliJson.write(targets)));
        String address = "127.0.0.1:" + ReservedPorts.reserve();
        Process prometheus =
                start(
                        new ProcessBuilder(
                                        TestTools.require("prometheus"),
                                        "--config.file=" + config,
                                        "--storage.tsdb.path=" + directory.resolve("tsdb"),
                                        "--web.listen-address=" + address)
                                .redirectOutput(directory.resolve("prometheus.log").toFile()));
        try {
            for (String query : queries) {
                String url =
                        "http://"
                                + address
                                + "/api/v1/query?query="
                                + URLEncoder.encode(query, StandardCharsets.UTF_8);
                Conditions.await(
                        query,
                        Duration.ofMinutes(1),
                        () -> TestHttp.get(url).body().contains("\"value\":"));
            }
        } finally {
            prometheus.destroyForcibly().waitFor();
        }
    }
}
