package io.mainstay.it.zookeeper.differential;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Counts the requests, errors and events of all scripts, because a run that exercises little
/// proves little. Thread-safe.
final class ScriptCoverage {

    private static final Pattern REQUEST = Pattern.compile("^\\d: (\\d+) ");
    private static final Pattern ERROR = Pattern.compile("error (-\\d+)");
    private static final Pattern EVENT = Pattern.compile("^ +tells \\d (\\d) ");

    /// The wire codes of the requests, errors and events that must occur.
    private static final List<Integer> REQUESTS =
            List.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 12, 14, 15, 17, 18, 19, 21, 22, 103, 104, 106);

    private static final List<Integer> ERRORS =
            List.of(-2, -8, -101, -102, -103, -108, -110, -111, -114, -121);

    private static final List<Integer> EVENTS = List.of(1, 2, 3, 4);

    /// Patterns for the transcript lines that set a watch, by kind of watch.
    private static final Map<String, Pattern> WATCHES =
            Map.of(
                    "data", Pattern.compile("^\\d: (4) '[^']*,T "),
                    "exists", Pattern.compile("^\\d: (3) '[^']*,T "),
                    "children", Pattern.compile("^\\d: (8|12) '[^']*,T "),
                    "persistent", Pattern.compile("^\\d: (106) '[^']*,0 "),
                    "recursive", Pattern.compile("^\\d: (106) '[^']*,1 "));

    private final Map<String, Integer> counts = new ConcurrentHashMap<>();

    void add(List<String> transcript) {
        boolean inMulti = false;
        for (String line : transcript) {
            if (!EVENT.matcher(line).find()) {
                inMulti = line.startsWith(": 14 ", 1);
            } else if (inMulti) {
                count("multi event ", EVENT.matcher(line));
            }
            count("request ", REQUEST.matcher(line));
            count("error ", ERROR.matcher(line));
            count("event ", EVENT.matcher(line));
            WATCHES.forEach(
                    (kind, begun) -> {
                        if (begun.matcher(line).find() && !line.contains("-> error")) {
                            counts.merge("watch " + kind, 1, Integer::sum);
                        }
                    });
        }
    }

    private void count(String kind, Matcher found) {
        while (found.find()) {
            counts.merge(kind + found.group(1), 1, Integer::sum);
        }
    }

    @Override
    public String toString() {
        return new TreeMap<>(counts).toString();
    }

    /// Returns the items that occurred fewer than `min` times.
    Map<String, Integer> rarerThan(int min) {
        Map<String, Integer> rare = new TreeMap<>();
        Stream.of(
                        REQUESTS.stream().map(number -> "request " + number),
                        ERRORS.stream().map(number -> "error " + number),
                        EVENTS.stream().map(number -> "event " + number),
                        EVENTS.stream().map(number -> "multi event " + number),
                        WATCHES.keySet().stream().map(kind -> "watch " + kind))
                .flatMap(names -> names)
                .forEach(name -> rare.put(name, counts.getOrDefault(name, 0)));
        rare.values().removeIf(count -> count >= min);
        return rare;
    }
}
