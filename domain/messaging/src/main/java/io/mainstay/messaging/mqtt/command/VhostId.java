package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.NamespaceName;

/// One incarnation of a virtual host.
public record VhostId(String name, long incarnation) implements Comparable<VhostId> {
    @Override
    public int compareTo(VhostId other) {
        int byName = name.compareTo(other.name);
        return byName != 0 ? byName : Long.compare(incarnation, other.incarnation);
    }

    /// Returns the namespace that the virtual host belongs to.
    public String namespace() {
        return NamespaceName.ofVhost(name);
    }
}
