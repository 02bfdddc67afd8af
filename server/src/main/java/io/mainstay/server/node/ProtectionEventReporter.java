package io.mainstay.server.node;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Tells in sentences that evictions are held, and that they go on. A loss is two of them, whatever number of services it hits: in between one a minute says what
/// has come to it. One thread only, no clock.
final class ProtectionEventReporter {

    private static final long REPORT_INTERVAL_MS = 60_000;
    private static final int MAX_LISTED = 5;

    private final Consumer<String> sink;

    /// Held since the beginning, in this order.
    private final Set<String> suspended = new LinkedHashSet<>();

    private final List<String> unreported = new ArrayList<>();
    private boolean reported;
    private long startMs;
    private long lastReportMs;

    ProtectionEventReporter(Consumer<String> sink) {
        this.sink = sink;
    }

    /// To be called each second.
    ///
    /// @param current what is held at present, with a sentence that says why: the widest rule first
    void tick(long nowMs, Map<String, String> current) {
        boolean isNewIncident = suspended.isEmpty();
        if (isNewIncident && current.isEmpty()) {
            return;
        }
        if (isNewIncident) {
            startMs = nowMs;
        }
        current.keySet().stream().filter(suspended::add).forEach(unreported::add);
        if (current.isEmpty()) {
            sink.accept(
                    "Evictions resumed after %d s; they were suspended for %s"
                            .formatted((nowMs - startMs) / 1_000, abbreviate(suspended)));
            suspended.clear();
            unreported.clear();
            reported = false;
        } else if (!reported && !isNewIncident) {
            // What falls silent at once is noticed within a second: then the widest rule is the one
            // to tell.
            suspended.clear();
            suspended.addAll(current.keySet());
            report(nowMs, current.values().iterator().next());
        } else if (reported && !unreported.isEmpty() && nowMs - lastReportMs >= REPORT_INTERVAL_MS) {
            report(nowMs, "Evictions are also suspended for: " + abbreviate(unreported));
        }
    }

    private void report(long nowMs, String message) {
        sink.accept(message);
        reported = true;
        lastReportMs = nowMs;
        unreported.clear();
    }

    private static String abbreviate(Collection<String> names) {
        String first = names.stream().limit(MAX_LISTED).collect(Collectors.joining(", "));
        return names.size() <= MAX_LISTED ? first : first + " and " + (names.size() - MAX_LISTED) + " more";
    }
}
