package io.mainstay.bench.process;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Summarizes the rounds in which servers were measured alternately. A shared machine's speed
/// changes within a minute, so each server is compared with the first one round by round.
public final class RoundMedians {

    /// The values by measurement, then by server, both in insertion order.
    private final Map<String, Map<String, List<Double>>> samples = new LinkedHashMap<>();

    /// Adds the value of a server's next round.
    public void add(String measurement, String server, double value) {
        samples.computeIfAbsent(measurement, _ -> new LinkedHashMap<>())
                .computeIfAbsent(server, _ -> new ArrayList<>())
                .add(value);
    }

    /// Prints one line per measurement and server to standard output.
    public void print(String unit) {
        System.out.printf("%nmedians of the rounds, %s%n", unit);
        lines().forEach(System.out::println);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        samples.forEach(
                (measurement, servers) -> {
                    List<Double> reference = servers.values().iterator().next();
                    servers.forEach(
                            (server, values) ->
                                    lines.add(formatLine(measurement, server, values, reference)));
                });
        return lines;
    }

    private static String formatLine(
            String measurement, String server, List<Double> values, List<Double> reference) {
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < Math.min(values.size(), reference.size()); i++) {
            ratios.add(values.get(i) / reference.get(i));
        }
        ratios.sort(null);
        return "%-24s %-16s %10.3f  %5.2f times the first (%.2f to %.2f)"
                .formatted(
                        measurement,
                        server,
                        median(values),
                        median(ratios),
                        ratios.getFirst(),
                        ratios.getLast());
    }

    private static double median(List<Double> all) {
        List<Double> sorted = all.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
