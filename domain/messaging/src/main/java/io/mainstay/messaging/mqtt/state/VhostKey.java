package io.mainstay.messaging.mqtt.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.messaging.api.MqttAdmin;
import io.mainstay.messaging.mqtt.command.VhostId;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// A client id, topic or filter within a virtual host.
record VhostKey(VhostId vhost, String name) implements Comparable<VhostKey> {
    @Override
    public int compareTo(VhostKey other) {
        int byVhost = vhost.compareTo(other.vhost);
        return byVhost != 0 ? byVhost : name.compareTo(other.name);
    }

    /// Returns the part of a map that belongs to one virtual host.
    static <V> SortedMap<VhostKey, V> within(TreeMap<VhostKey, V> map, VhostId vhost) {
        return map.subMap(new VhostKey(vhost, ""), after(vhost));
    }

    /// Returns the values in a range of names, in time proportional to their number.
    static <V> List<V> select(TreeMap<VhostKey, V> map, VhostId vhost, MqttAdmin.NameRange range) {
        String first = range.from().compareTo(range.prefix()) > 0 ? range.from() : range.prefix();
        List<V> found = new ArrayList<>();
        for (var entry : map.subMap(new VhostKey(vhost, first), after(vhost)).entrySet()) {
            if (found.size() >= range.limit() || !entry.getKey().name.startsWith(range.prefix())) {
                break;
            }
            found.add(entry.getValue());
        }
        return found;
    }

    static void collectVhosts(TreeMap<VhostKey, ?> map, Set<VhostId> into) {
        for (VhostKey key = map.isEmpty() ? null : map.firstKey();
                key != null;
                key = map.ceilingKey(after(key.vhost))) {
            into.add(key.vhost);
        }
    }

    private static VhostKey after(VhostId vhost) {
        return new VhostKey(new VhostId(vhost.name(), vhost.incarnation() + 1), "");
    }

    FieldWriter write(FieldWriter out) {
        VhostId.write(out, vhost);
        return out.text(name);
    }

    static VhostKey read(FieldReader in) {
        return new VhostKey(VhostId.read(in), in.text());
    }
}
