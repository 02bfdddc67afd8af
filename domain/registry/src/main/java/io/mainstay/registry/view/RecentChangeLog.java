package io.mainstay.registry.view;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegistryView.Change;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;

/// The service instance changes of one namespace within the delta window: the time for which a
/// change stays in the delta that clients poll.
///
/// All views share one append-only array. A view records its start and end index, and drops
/// superseded entries when it is first read, so the cost of a publish is proportional to what it
/// adds. A full array is copied without its expired and superseded entries. There is one writer at
/// a time (under the lock of [NamespaceViewPublisher]), and slots below a view's end are never
/// overwritten.
final class RecentChangeLog {
    private static final int INITIAL_CAPACITY = 64;

    private final long windowMs;
    private Change[] log = new Change[INITIAL_CAPACITY];
    private int start;
    private int end;

    RecentChangeLog(long windowMs) {
        this.windowMs = windowMs;
    }

    void add(Change change) {
        if (end == log.length) {
            compact();
        }
        log[end++] = change;
    }

    /// Drops the changes before `nowMs` minus the window. Returns whether there were any.
    boolean prune(long nowMs) {
        int before = start;
        while (start < end && log[start].atMs() < nowMs - windowMs) {
            start++;
        }
        if (start == end && start > 0) {
            log = new Change[INITIAL_CAPACITY];
            start = 0;
            end = 0;
            return true;
        }
        return start != before;
    }

    List<Change> view() {
        return start == end ? List.of() : new Window(log, start, end);
    }

    private void compact() {
        List<Change> kept = latestOfEach(log, start, end);
        Change[] next = new Change[Math.max(INITIAL_CAPACITY, kept.size() * 2)];
        for (int i = 0; i < kept.size(); i++) {
            next[i] = kept.get(i);
        }
        log = next;
        start = 0;
        end = kept.size();
    }

    /// Returns the last change of each instance, oldest first.
    private static List<Change> latestOfEach(Change[] log, int start, int end) {
        HashSet<InstanceKey> seen = new HashSet<>();
        List<Change> latest = new ArrayList<>();
        for (int i = end - 1; i >= start; i--) {
            if (seen.add(log[i].instance().key())) {
                latest.add(log[i]);
            }
        }
        Collections.reverse(latest);
        return latest;
    }

    private static final class Window extends AbstractList<Change> {
        private final int start;
        private final int end;
        private Change[] log;
        private volatile List<Change> latest = List.of();

        Window(Change[] log, int start, int end) {
            this.log = log;
            this.start = start;
            this.end = end;
        }

        private List<Change> latest() {
            List<Change> read = latest;
            return read.isEmpty() ? firstRead() : read;
        }

        private synchronized List<Change> firstRead() {
            if (latest.isEmpty()) {
                latest = List.copyOf(latestOfEach(log, start, end));
                log = new Change[0];
            }
            return latest;
        }

        @Override
        public Change get(int index) {
            return latest().get(index);
        }

        @Override
        public int size() {
            return latest().size();
        }
    }
}
