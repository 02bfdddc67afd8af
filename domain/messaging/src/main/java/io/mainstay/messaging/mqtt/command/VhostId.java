package io.mainstay.messaging.mqtt.command;

/// One incarnation of a virtual host.
public record VhostId(String name, long incarnation) implements Comparable<VhostId> {
    @Override
    public int compareTo(VhostId other) {
        int byName = name.compareTo(other.name);
        return byName != 0 ? byName : Long.compare(incarnation, other.incarnation);
    }
}
