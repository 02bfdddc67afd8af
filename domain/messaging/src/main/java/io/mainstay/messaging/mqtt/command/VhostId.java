package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// One incarnation of a virtual host.
@Encoded
@CodedBy(VhostId.class)
public record VhostId(String name, long incarnation) implements Comparable<VhostId> {

    public static final FieldCodec<VhostId> CODEC = FieldCodec.of(VhostId.class);

    @Override
    public int compareTo(VhostId other) {
        int byName = name.compareTo(other.name);
        return byName != 0 ? byName : Long.compare(incarnation, other.incarnation);
    }

    /// Returns the namespace that the virtual host belongs to.
    public String namespace() {
        return NamespaceName.ofVhost(name);
    }

    public static void write(FieldWriter out, VhostId vhost) {
        out.text(vhost.name).number(vhost.incarnation);
    }

    /// Interns the name, which every session and retained message refers to.
    public static VhostId read(FieldReader in) {
        return new VhostId(in.text().intern(), in.number());
    }
}
