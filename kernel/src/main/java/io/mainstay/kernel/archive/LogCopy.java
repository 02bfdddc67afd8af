package io.mainstay.kernel.archive;

import io.mainstay.kernel.archive.ArchivePoint.LogObject;
import io.mainstay.kernel.archive.LogUploader.Range;
import io.mainstay.kernel.archive.LogUploader.Response;
import io.mainstay.kernel.group.engine.LogMarker.Mark;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tracks the uploads since the last point, and chooses the node for each group's next one: its
/// leader, or else any replica that has the entries. Progress outlives a failed cut. Not thread-safe.
final class LogCopy {
    private static final Mark EMPTY = new Mark(0, 0);

    /// No reachable replica can continue a group's archived log.
    static final class GapException extends IOException {
        private static final long serialVersionUID = 1;

        GapException(int group, Mark archived) {
            super(
                    "No replica of raft group %d has the entries after offset %d"
                            .formatted(group, archived.endOffset()));
        }
    }

    private final Map<Integer, Mark> reached;
    private final List<LogObject> objects = new ArrayList<>();

    /// The nodes that cannot continue each group from where it is.
    private final Map<Integer, Set<Integer>> lacking = new TreeMap<>();

    /// @param archived the ends of the last point
    LogCopy(Map<Integer, Mark> archived) {
        this.reached = new TreeMap<>(archived);
    }

    Mark reached(int group) {
        return reached.getOrDefault(group, EMPTY);
    }

    List<LogObject> objects() {
        return List.copyOf(objects);
    }

    /// Returns the ranges that are still missing, by the node to ask; none if the cut is complete.
    Map<Integer, List<Range>> plan(Map<Integer, Mark> cut, ArchiveSource source)
            throws IOException {
        Map<Integer, List<Range>> byNode = new TreeMap<>();
        for (var end : cut.entrySet()) {
            int group = end.getKey();
            Mark from = reached(group);
            if (from.equals(end.getValue())) {
                continue;
            }
            if (from.endOffset() >= end.getValue().endOffset()) {
                throw new GapException(group, from);
            }
            byNode.computeIfAbsent(chooseNode(group, source), _ -> new ArrayList<>())
                    .add(new Range(group, from, end.getValue().endOffset()));
        }
        return byNode;
    }

    private int chooseNode(int group, ArchiveSource source) throws IOException {
        Set<Integer> excluded = lacking.getOrDefault(group, Set.of());
        int leader = source.leader(group);
        if (leader >= 0 && !excluded.contains(leader)) {
            return leader;
        }
        for (int node : new TreeSet<>(source.nodes())) {
            if (!excluded.contains(node)) {
                return node;
            }
        }
        lacking.remove(group);
        throw leader < 0
                ? new IOException("Raft group %d has no leader".formatted(group))
                : new GapException(group, reached(group));
    }

    /// Returns whether the response has changed the plan.
    boolean onResponse(int node, Response response) {
        if (response.object() instanceof LogObject object) {
            objects.add(object);
        }
        reached.putAll(response.reached());
        lacking.keySet().removeAll(response.reached().keySet());
        response.lacking()
                .forEach(group -> lacking.computeIfAbsent(group, _ -> new TreeSet<>()).add(node));
        return !response.reached().isEmpty() || !response.lacking().isEmpty();
    }
}
