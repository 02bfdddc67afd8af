package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Runs `promtool test rules` on the cases in `alert-cases.txt`.
@LongTest
@Tag("cluster")
class AlertRulesTest {

    @Test
    void everyAlertFiresOnItsFailureAndOnNothingElse(@TempDir Path directory) throws Exception {
        Map<String, List<String[]>> cases =
                Files.readAllLines(Path.of("src/test/resources/alert-cases.txt")).stream()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> line.split(" +"))
                        .collect(Collectors.groupingBy(row -> row[0]));
        assertThat(
                        Pattern.compile("alert: (\\w+)")
                                .matcher(Files.readString(PrometheusTools.ALERTS))
                                .results()
                                .map(found -> found.group(1)))
                .containsExactlyInAnyOrderElementsOf(cases.keySet());
        List<Object> tests = new ArrayList<>();
        cases.forEach(
                (alert, rows) -> {
                    tests.add(test(alert, rows, false));
                    tests.add(test(alert, rows, true));
                });
        Path file = directory.resolve("tests.yml");
        Files.writeString(
                file,
                CliJson.write(
                        Map.of(
                                "rule_files",
                                List.of(PrometheusTools.ALERTS.toString()),
                                "evaluation_interval",
                                "5m",
                                "tests",
                                tests)));

        assertThat(PrometheusTools.promtool("", "test", "rules", file.toString()))
                .contains("SUCCESS");
    }

    private static Object test(String alert, List<String[]> rows, boolean fires) {
        int minutes = alert.equals("MainstayReleasesDiffer") ? 25 * 60 : 40;
        List<Object> input = new ArrayList<>();
        for (String[] row : rows) {
            String values = row[fires ? 3 : 2];
            String step = values.matches("\\d+") ? "+0" : "";
            input.add(Map.of("series", row[1], "values", values + step + "x" + minutes));
        }
        Object firing = Map.of("labels", "{alertname='" + alert + "'}", "value", 1);
        Object check =
                Map.of(
                        "expr",
                        "count by (alertname) (ALERTS{alertstate='firing'})",
                        "eval_time",
                        minutes + "m",
                        "exp_samples",
                        fires ? List.of(firing) : List.of());
        return Map.of(
                "name",
                alert,
                "interval",
                "1m",
                "input_series",
                input,
                "promql_expr_test",
                List.of(check));
    }
}
