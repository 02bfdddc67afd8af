package io.mainstay.it.system.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The known defects, which do not fail a run. See `system/expected-failures.txt` for the format.
public final class ExpectedFailures {

    private static final Pattern LINE =
            Pattern.compile("(\\S+) +([A-Z]+) +(\\S+) +(always|sometimes): \\S.*");

    private final Map<String, Boolean> isCertainByKey = new TreeMap<>();

    ExpectedFailures(String text) {
        text.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).forEach(this::add);
    }

    public static ExpectedFailures checkedIn() throws IOException {
        try (InputStream in =
                ExpectedFailures.class.getResourceAsStream("/system/expected-failures.txt")) {
            return new ExpectedFailures(new String(in.readAllBytes(), UTF_8));
        }
    }

    private void add(String line) {
        Matcher columns = LINE.matcher(line);
        if (!columns.matches()) {
            throw new IllegalArgumentException(
                    "Expected 'subjects ANOMALY circumstance always|sometimes: reason': " + line);
        }
        for (String subject : columns.group(1).split(",", -1)) {
            Violation listed =
                    new Violation(subject, Anomaly.valueOf(columns.group(2)), columns.group(3), "");
            isCertainByKey.put(listed.key(), columns.group(4).equals("always"));
        }
    }

    public boolean contains(Violation violation) {
        return isCertainByKey.containsKey(violation.key());
    }

    /// Returns the keys that every complete run must show, and that this one did not.
    public List<String> missingFrom(Collection<Violation> violations) {
        Set<String> seen = violations.stream().map(Violation::key).collect(Collectors.toSet());
        return isCertainByKey.keySet().stream()
                .filter(key -> isCertainByKey.get(key) && !seen.contains(key))
                .toList();
    }
}
