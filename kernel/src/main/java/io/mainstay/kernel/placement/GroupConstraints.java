package io.mainstay.kernel.placement;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// The requirements of the stored data on the placement of its groups. They are derived from other
/// state in `meta`, and end when that data is deleted. Immutable.
///
/// @param pins by group: the nodes that a client has assigned, with the preferred leader first
/// @param listeners by group: the protocol whose clients connect directly to the leader
public record GroupConstraints(Map<Integer, List<Integer>> pins, Map<Integer, String> listeners) {
    public static final GroupConstraints NONE = new GroupConstraints(Map.of(), Map.of());

    public GroupConstraints {
        pins = Map.copyOf(pins);
        listeners = Map.copyOf(listeners);
    }

    /// Returns no nodes if the controller chooses them all.
    public List<Integer> pinOf(int group) {
        return pins.getOrDefault(group, List.of());
    }

    /// Whether the group's clients can reach a leader with these listeners. A node that has not
    /// announced any yet counts as reachable.
    public boolean isServedBy(int group, Set<String> nodeListeners) {
        String protocol = listeners.get(group);
        return protocol == null
                || nodeListeners.isEmpty()
                || nodeListeners.stream().anyMatch(name -> name.startsWith(protocol));
    }
}
