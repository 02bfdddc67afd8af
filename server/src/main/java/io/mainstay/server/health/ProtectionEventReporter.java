package io.mainstay.server.health;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Reports history events when registry self-preservation suspends and resumes evictions. An
/// incident produces two events, however many services it affects. In between, at most one event
/// per minute lists newly affected services. Confined to one thread; the caller supplies the time.
final class ProtectionEventReporter {

    private static final long REPORT_INTERVAL_MS = 60_000;
    private static final int MAX_LISTED = 5;

    private final Consumer<String> sink;

    /// The scopes suspended since the incident began, in order.
    private final Set<String> suspended = new LinkedHashSet<>();

    private final List<String> unreported = new ArrayList<>();
    private boolean reported;
    private long startMs;
    private long lastReportMs;

    ProtectionEventReporter(Consumer<String> sink) {
        this.sink = sink;
    }

    /// Must be called every second.
    ///
    /// @param current the currently suspended scopes, each with its explanation, the broadest first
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
            // Instances that fail together are all detected within a second, so by now the broadest
            // rule is the one to report.
            suspended.clear();
            suspended.addAll(current.keySet());
            report(nowMs, current.values().iterator().next());
        } else if (reported
                && !unreported.isEmpty()
                && nowMs - lastReportMs >= REPORT_INTERVAL_MS) {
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
        return names.size() <= MAX_LISTED
                ? first
                : first + " and " + (names.size() - MAX_LISTED) + " more";
    }
}
