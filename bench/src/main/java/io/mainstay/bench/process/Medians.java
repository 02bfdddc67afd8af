package io.mainstay.bench.process;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Sums up rounds in which servers had their turns. A shared machine changes its speed within a minute, so each server is compared with the first one round by round.
public final class Medians {

    /// By what was measured, then by server, each in the order in which they came.
    private final Map<String, Map<String, List<Double>>> figures = new LinkedHashMap<>();

    /// The figure of a server's next round.
    public void add(String what, String server, double figure) {
        figures.computeIfAbsent(what, _ -> new LinkedHashMap<>())
                .computeIfAbsent(server, _ -> new ArrayList<>())
                .add(figure);
    }

    /// Writes a line for each measurement and server to standard output.
    public void print(String unit) {
        System.out.printf("%nmedians of the rounds, %s%n", unit);
        lines().forEach(System.out::println);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        figures.forEach(
                (what, servers) -> {
                    List<Double> first = servers.values().iterator().next();
                    servers.forEach((server, own) -> lines.add(line(what, server, own, first)));
                });
        return lines;
    }

    private static String line(String what, String server, List<Double> own, List<Double> first) {
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < Math.min(own.size(), first.size()); i++) {
            ratios.add(own.get(i) / first.get(i));
        }
        ratios.sort(null);
        return "%-24s %-16s %10.3f  %5.2f times the first (%.2f to %.2f)"
                .formatted(
                        what,
                        server,
                        median(own),
                        median(ratios),
                        ratios.getFirst(),
                        ratios.getLast());
    }

    private static double median(List<Double> all) {
        List<Double> sorted = all.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
