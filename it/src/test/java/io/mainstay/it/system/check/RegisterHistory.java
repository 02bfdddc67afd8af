package io.mainstay.it.system.check;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The increasing versions that one sequential writer gives to a value.
///
/// The age of a read is counted in acknowledged writes, so a slow machine does not add to it. A
/// write without a response may take effect late and replace a newer version. Thread-safe.
public final class RegisterHistory {

    /// The result of reading a value that does not exist. Versions start above it.
    public static final int ABSENT = 0;

    private final String subject;
    private final Consumer<Violation> onViolation;
    private final List<Integer> acknowledged = new ArrayList<>();

    /// For each write without a response that a read has returned, the latest version at that time.
    /// The write cannot replace any version after that.
    private final Map<Integer, Integer> appliedBy = new HashMap<>();

    private final Map<String, Integer> highestBySubscriber = new HashMap<>();
    private int latest = ABSENT;

    public RegisterHistory(String subject, Consumer<Violation> onViolation) {
        this.subject = subject;
        this.onViolation = onViolation;
    }

    public synchronized int begin() {
        return ++latest;
    }

    public synchronized void acknowledge(int version) {
        acknowledged.add(version);
    }

    public synchronized int acknowledgedCount() {
        return acknowledged.size();
    }

    /// Returns an action after which later writes may be lost.
    public synchronized Runnable mark() {
        int count = acknowledged.size();
        return () -> rewind(count);
    }

    private synchronized void rewind(int count) {
        acknowledged.subList(count, acknowledged.size()).clear();
        highestBySubscriber.clear();
    }

    /// Returns whether a version that was read includes the first `count` acknowledged writes.
    public synchronized boolean includes(int version, int count) {
        int rank = isUnknown(version) ? appliedBy.computeIfAbsent(version, _ -> latest) : version;
        return count <= 0 || rank >= acknowledged.get(count - 1);
    }

    /// @param count the number of acknowledged writes that the read must include
    public synchronized void checkRead(String reader, int version, int count, String circumstance) {
        if (version > latest) {
            report(Anomaly.PHANTOM, circumstance, reader, version, latest);
        } else if (!includes(version, count)) {
            report(Anomaly.STALENESS, circumstance, reader, version, acknowledged.get(count - 1));
        }
    }

    /// Checks that a subscriber never returns to an older version.
    public synchronized void checkNotification(String subscriber, int version) {
        int highest = highestBySubscriber.merge(subscriber, version, Math::max);
        if (version < highest && !isUnknown(version)) {
            report(Anomaly.ORDER, "acknowledged", subscriber, version, highest);
        }
    }

    /// Checks the version that a reader has settled on after the last write.
    public synchronized void checkFinal(String reader, int version) {
        if (!includes(version, acknowledged.size())) {
            report(Anomaly.LOSS, "acknowledged", reader, version, acknowledged.getLast());
        }
    }

    private boolean isUnknown(int version) {
        return version != ABSENT && Collections.binarySearch(acknowledged, version) < 0;
    }

    private void report(
            Anomaly anomaly, String circumstance, String reader, int version, int expected) {
        onViolation.accept(
                new Violation(
                        subject,
                        anomaly,
                        circumstance,
                        "%s has version %d, expected %d".formatted(reader, version, expected)));
    }
}
