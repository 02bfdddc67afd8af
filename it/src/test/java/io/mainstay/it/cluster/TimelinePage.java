package io.mainstay.it.cluster;

import io.mainstay.it.cluster.FaultTimeline.FaultEvent;
import io.mainstay.it.cluster.ProgressTracker.Gap;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Renders a [FaultTimeline] as an HTML page: a chart with one bar per gap, taller for longer gaps,
/// and a table of the gaps by fault.
record TimelinePage(
        String title, long lengthMs, List<FaultEvent> faults, List<ProgressTracker> lanes) {

    private static final int LABELS = 210;
    private static final int WIDTH = 1_000;
    private static final int LANE = 38;

    /// Room for two rows of labels, because faults are close together.
    private static final int HEADER_HEIGHT = 44;

    private static final int NAME = 13;

    /// The possible time spans of one chart row, in minutes.
    private static final int[] MINUTES = {1, 2, 3, 5, 10, 15, 30, 60};

    private static final int MAX_LINES = 6;

    private static final String STYLE =
            """
            body { font: 15px/1.5 system-ui, sans-serif; color: #1c2733; background: #fff; margin: 32px auto; max-width: 1240px; padding: 0 16px }
            h1 { font-size: 22px; margin: 0 0 4px } p { margin: 0 0 16px; max-width: 80ch }
            svg { display: block; width: 100%; height: auto; margin: 0 0 20px }
            svg text { font: 12px system-ui, sans-serif; fill: #44525f } svg .fault { fill: #9a3412; font-weight: 600 }
            .during { fill: #fbe3d3 } .gap { fill: #1f6fb5 } .line { stroke: #d5dce2 }
            table { border-collapse: collapse } th, td { padding: 4px 14px 4px 0; border-bottom: 1px solid #d5dce2; text-align: right }
            th:first-child, td:first-child { text-align: left }
            """;

    String html() {
        StringBuilder page = new StringBuilder();
        page.append("<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>")
                .append(text(title))
                .append("</title><style>")
                .append(STYLE)
                .append("</style><h1>")
                .append(text(title))
                .append(
                        "</h1><p>Bars are times in which clients were not served: the higher the longer, from 0.1 s to 100 s, each line ten times as much. Behind them stands"
                                + " what was wrong, until all nodes were whole again. Point at either for its length.</p>");
        long lineMs = lineMs();
        for (long from = 0; from == 0 || from < lengthMs; from += lineMs) {
            line(page, from, from + lineMs);
        }
        table(page);
        return page.append("</html>\n").toString();
    }

    private long lineMs() {
        for (int minutes : MINUTES) {
            if (minutes * 60_000L * MAX_LINES >= lengthMs
                    && (minutes * 60_000L >= lengthMs || lengthMs > 5 * 60_000L)) {
                return minutes * 60_000L;
            }
        }
        return (lengthMs + MAX_LINES - 1) / MAX_LINES;
    }

    private void line(StringBuilder page, long fromMs, long toMs) {
        int height = HEADER_HEIGHT + lanes.size() * LANE + 20;
        page.append(
                "<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">"
                        .formatted(LABELS + WIDTH + 10, height, text(title)));
        Scale scale = new Scale(fromMs, toMs);
        for (int i = 0; i < faults.size(); i++) {
            FaultEvent fault = faults.get(i);
            if (scale.has(fault.fromMs(), fault.toMs())) {
                String what = fault.description().toLowerCase(Locale.ROOT).replace('_', ' ');
                page.append("<g><title>%s, %s</title>".formatted(text(what), seconds(fault)))
                        .append(
                                rectangle(
                                        "during",
                                        scale.x(fault.fromMs()),
                                        HEADER_HEIGHT - 6,
                                        scale.width(fault.fromMs(), fault.toMs()),
                                        lanes.size() * LANE + 6))
                        .append(
                                label(
                                        "fault",
                                        scale.x(fault.fromMs()),
                                        HEADER_HEIGHT - 10 - i % 2 * NAME,
                                        shortName(what)))
                        .append("</g>");
            }
        }
        for (int i = 0; i < lanes.size(); i++) {
            int floor = HEADER_HEIGHT + (i + 1) * LANE - 4;
            page.append(label("", 0, floor - 6, lanes.get(i).name()));
            page.append(
                    "<line class=\"line\" x1=\"%d\" x2=\"%d\" y1=\"%d\" y2=\"%d\"/>"
                            .formatted(LABELS, LABELS + WIDTH, floor, floor));
            for (Gap gap : lanes.get(i).gaps()) {
                if (scale.has(gap.fromMs(), gap.toMs())) {
                    double high = height(gap.ms());
                    page.append("<g><title>%s</title>".formatted(seconds(gap.ms())))
                            .append(
                                    rectangle(
                                            "gap",
                                            scale.x(gap.fromMs()),
                                            floor - high,
                                            scale.width(gap.fromMs(), gap.toMs()),
                                            high))
                            .append("</g>");
                }
            }
        }
        for (int part = 0; part <= 5; part++) {
            long at = fromMs + (toMs - fromMs) * part / 5;
            page.append(
                    "<text x=\"%.1f\" y=\"%d\" text-anchor=\"%s\">%d:%02d</text>"
                            .formatted(
                                    scale.x(at),
                                    height - 4,
                                    part == 0 ? "start" : part == 5 ? "end" : "middle",
                                    at / 60_000,
                                    at / 1_000 % 60));
        }
        page.append("</svg>");
    }

    /// Maps times to x coordinates in one chart row.
    private record Scale(long fromMs, long toMs) {
        boolean has(long from, long to) {
            return from < toMs && to > fromMs;
        }

        double x(long ms) {
            long inside = Math.clamp(ms, fromMs, toMs);
            return LABELS + (double) WIDTH * (inside - fromMs) / (toMs - fromMs);
        }

        /// Has a minimum, so that every bar is visible.
        double width(long from, long to) {
            return Math.max(1.5, x(to) - x(from));
        }
    }

    /// Uses a logarithmic scale from 0.1 s to 100 s, which fills the lane.
    private static double height(long ms) {
        double tens = Math.log10(Math.max(100, ms) / 100.0);
        return 4 + Math.min(3, tens) / 3 * (LANE - 12);
    }

    private static String rectangle(String kind, double x, double y, double width, double height) {
        return String.format(
                Locale.ROOT,
                "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"/>",
                kind,
                x,
                y,
                width,
                height);
    }

    private static String label(String kind, double x, double y, String words) {
        return String.format(
                Locale.ROOT,
                "<text class=\"%s\" x=\"%.1f\" y=\"%.1f\">%s</text>",
                kind,
                x,
                y,
                text(words));
    }

    /// Returns the initials, because there is no room for more.
    private static String shortName(String what) {
        StringBuilder letters = new StringBuilder();
        for (String word : what.split(" ")) {
            letters.append(word.charAt(0));
        }
        return letters.toString().toUpperCase(Locale.ROOT);
    }

    private void table(StringBuilder page) {
        Map<String, List<Integer>> kinds = new TreeMap<>();
        for (int i = 0; i < faults.size(); i++) {
            kinds.computeIfAbsent(faults.get(i).description(), first -> new ArrayList<>()).add(i);
        }
        page.append("<table><tr><th>fault</th><th>times</th>");
        lanes.forEach(lane -> page.append("<th>").append(text(lane.name())).append("</th>"));
        page.append("</tr>");
        kinds.forEach(
                (kind, its) -> {
                    String what = kind.toLowerCase(Locale.ROOT).replace('_', ' ');
                    page.append("<tr><td>%s (%s)</td>".formatted(text(what), shortName(what)))
                            .append("<td>%d</td>".formatted(its.size()));
                    for (ProgressTracker lane : lanes) {
                        List<Long> longest = new ArrayList<>();
                        its.forEach(fault -> longest.add(longest(lane, fault)));
                        longest.sort(null);
                        page.append(
                                "<td>%s, %s</td>"
                                        .formatted(
                                                seconds(longest.get((longest.size() - 1) / 2)),
                                                seconds(longest.getLast())));
                    }
                    page.append("</tr>");
                });
        page.append(
                "</table><p>The longest gap that began with a fault or before the next one: median and most, over all faults of a kind. 0 s: none was longer than usual.</p>");
    }

    /// Returns a lane's longest gap between the start of a fault and the start of the next.
    private long longest(ProgressTracker lane, int fault) {
        long from = faults.get(fault).fromMs();
        long to = fault + 1 < faults.size() ? faults.get(fault + 1).fromMs() : Long.MAX_VALUE;
        // Select gaps by their end: a gap starts at the last success, just before the fault.
        return lane.gaps().stream()
                .filter(gap -> gap.toMs() > from && gap.toMs() <= to)
                .mapToLong(Gap::ms)
                .max()
                .orElse(0);
    }

    private static String seconds(FaultEvent fault) {
        return seconds(fault.toMs() - fault.fromMs());
    }

    private static String seconds(long ms) {
        return ms == 0 ? "0 s" : String.format(Locale.ROOT, "%.1f s", ms / 1_000.0);
    }

    private static String text(String words) {
        return words.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
    }
}
