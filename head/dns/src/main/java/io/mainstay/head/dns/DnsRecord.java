package io.mainstay.head.dns;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/// The type and the encoded data of a resource record.
record DnsRecord(int type, ByteBuffer data) {
    static final int A = 1;
    static final int NS = 2;
    static final int CNAME = 5;
    static final int SOA = 6;
    static final int AAAA = 28;
    static final int SRV = 33;
    static final int OPT = 41;
    static final int IXFR = 251;
    static final int AXFR = 252;
    static final int ANY = 255;

    /// The size of the priority, weight and port, which precede the target of an SRV record.
    static final int SRV_NUMBERS_BYTES = 6;

    private static final Pattern HOST_NAME = Pattern.compile("[\\w-]{1,63}(\\.[\\w-]{1,63})*\\.?");

    static boolean isHostName(String name) {
        return name.length() <= DnsQuery.MAX_NAME_BYTES - 2 && HOST_NAME.matcher(name).matches();
    }

    static DnsRecord address(byte[] ip) {
        return new DnsRecord(ip.length == 4 ? A : AAAA, ByteBuffer.wrap(ip));
    }

    static DnsRecord name(int type, String host) {
        return new DnsRecord(type, ByteBuffer.wrap(encodeName(host)));
    }

    static DnsRecord service(int weight, int port, String host) {
        byte[] target = encodeName(host);
        return new DnsRecord(
                SRV,
                ByteBuffer.allocate(SRV_NUMBERS_BYTES + target.length)
                        .putChar((char) 1)
                        .putChar((char) Math.min(weight, Character.MAX_VALUE))
                        .putChar((char) port)
                        .put(target)
                        .flip());
    }

    /// Has a constant serial, because the zone is never transferred. Negative responses are not cached.
    static DnsRecord startOfAuthority(String domain) {
        byte[] server = encodeName("ns." + domain);
        byte[] mailbox = encodeName("hostmaster." + domain);
        ByteBuffer data =
                ByteBuffer.allocate(server.length + mailbox.length + 5 * Integer.BYTES)
                        .put(server)
                        .put(mailbox);
        return new DnsRecord(
                SOA, data.putInt(1).putInt(3_600).putInt(600).putInt(86_400).putInt(0).flip());
    }

    static byte[] encodeName(String host) {
        return encodeName(List.of(host.split("\\.")));
    }

    static byte[] encodeName(List<String> labels) {
        StringBuilder name = new StringBuilder();
        labels.forEach(label -> name.append((char) label.length()).append(label));
        return name.append((char) 0).toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
