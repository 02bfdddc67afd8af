package io.mainstay.access.command;

import io.mainstay.access.api.AuthPort;
import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import java.util.EnumSet;
import java.util.Set;

/// Encodes a set of ports as a 1-byte bit mask.
public final class PortsCodec {

    private PortsCodec() {}

    public static void write(FieldWriter out, Set<AuthPort> ports) {
        out.raw(new byte[] {(byte) ports.stream().mapToInt(AuthPort::bit).sum()});
    }

    public static Set<AuthPort> read(FieldReader in) {
        int bits = in.raw(1).get() & 0xff;
        EnumSet<AuthPort> ports = EnumSet.noneOf(AuthPort.class);
        for (AuthPort port : AuthPort.values()) {
            if ((bits & port.bit()) != 0) {
                ports.add(port);
                bits -= port.bit();
            }
        }
        Check.that(bits == 0, "Unknown port bits: %d", bits);
        return ports;
    }
}
