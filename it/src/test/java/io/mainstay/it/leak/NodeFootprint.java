package io.mainstay.it.leak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The counts of a cluster at one moment, summed over its nodes.
///
/// @param objects the number of live objects by class
/// @param threads the number of threads by name, without digits
/// @param series the number of series by metric
record NodeFootprint(
        Map<String, Long> objects, Map<String, Long> threads, Map<String, Long> series) {

    private static final Pattern CLASS =
            Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +([^\\s/]+)");
    private static final Pattern THREAD = Pattern.compile("(?m)^\"([^\"]+)\" #");
    private static final Pattern SERIES = Pattern.compile("(?m)^(\\w+)");

    static NodeFootprint of(List<NodeProcess> nodes) throws Exception {
        NodeFootprint sum = new NodeFootprint(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        for (NodeProcess node : nodes) {
            count(
                    SERIES,
                    new Tenant(node, Map.of(), Tenant.ROOT, "default")
                            .http("http", "GET /metrics", ""),
                    sum.series);
            count(THREAD, jcmd(node, "Thread.print").replaceAll("\\d", ""), sum.threads);
            CLASS.matcher(jcmd(node, "GC.class_histogram"))
                    .results()
                    .forEach(
                            row ->
                                    sum.objects.merge(
                                            row.group(3), Long.parseLong(row.group(1)), Long::sum));
        }
        return sum;
    }

    private static void count(Pattern names, String text, Map<String, Long> counts) {
        names.matcher(text).results().forEach(name -> counts.merge(name.group(1), 1L, Long::sum));
    }

    private static String jcmd(NodeProcess node, String command) throws IOException {
        Process jcmd =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                                Long.toString(node.process().pid()),
                                command)
                        .start();
        return new String(jcmd.getInputStream().readAllBytes(), UTF_8);
    }

    /// Returns the counts that have grown by at least `min`, with their growth.
    static Map<String, Long> growth(Map<String, Long> before, Map<String, Long> after, long min) {
        Map<String, Long> growth = new TreeMap<>(after);
        growth.replaceAll((name, count) -> count - before.getOrDefault(name, 0L));
        growth.values().removeIf(count -> count < min);
        return growth;
    }
}
