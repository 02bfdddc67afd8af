package io.mainstay.kernel.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Which of the others are asked, and when, whether this node was taken out. A question costs a node that has just started as much as all its connections. One thread.
final class Doubts {

    /// What the link knows of another node.
    enum Talk {
        TALKS,
        SILENT,
        REFUSES
    }

    private static final int LOOKS_BETWEEN = 5;

    /// For a silent one while this node hears a leader, and so is hardly the one that was taken out.
    private static final int LOOKS_BETWEEN_IF_HEARD = 30;

    /// @param looks in a row at which it was so
    private record Since(Talk talk, int looks) {}

    private final Map<Integer, Since> known = new HashMap<>();
    private boolean hasLooked;

    /// Once a second: who is asked now.
    ///
    /// Who refuses is asked at once, whoever leads: nodes that were given up for lost may be a majority of the cluster that was, and what they take is lost when they hear it.
    ///
    /// @param others by node
    List<Integer> look(Map<Integer, Talk> others, boolean hearsLeader) {
        boolean first = !hasLooked;
        hasLooked = true;
        known.keySet().retainAll(others.keySet());
        others.forEach(
                (node, talk) -> {
                    Since before = known.get(node);
                    int looks = before != null && before.talk == talk ? before.looks : 0;
                    known.put(node, new Since(talk, looks + 1));
                });
        int between = hearsLeader ? LOOKS_BETWEEN_IF_HEARD : LOOKS_BETWEEN;
        return known.entrySet().stream()
                .filter(each -> isDue(each.getValue(), first, between))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static boolean isDue(Since since, boolean first, int betweenIfSilent) {
        return switch (since.talk) {
            case TALKS -> false;
            case SILENT -> first || since.looks % betweenIfSilent == 0;
            case REFUSES -> since.looks % LOOKS_BETWEEN == 1;
        };
    }
}
