package io.mainstay.kernel.peer;

import java.util.Collections;
import java.util.Map;

/// Formats node names for logs and messages.
public final class NodeDisplayNames {

    private NodeDisplayNames() {}

    /// Returns the node's name. Its raft id is added only if the name is unknown or not unique.
    ///
    /// @param names the `node.id` of each node, by raft id
    public static String display(Map<Integer, String> names, int node) {
        String name = names.getOrDefault(node, "");
        if (name.isEmpty()) {
            return "node " + node;
        }
        return Collections.frequency(names.values(), name) > 1
                ? name + " (node " + node + ")"
                : name;
    }
}
