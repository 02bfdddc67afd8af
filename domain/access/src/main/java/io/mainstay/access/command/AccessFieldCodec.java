package io.mainstay.access.command;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.Role;
import io.mainstay.common.Check;
import io.mainstay.common.NumberedEnum;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Encodes and decodes the fields of access commands and snapshots. Numbers are big-endian. A
/// string is a 2-byte length followed by UTF-8. A list is a 1-byte count followed by at most 255
/// strings. A set of ports is a 1-byte bit mask. Quotas are a 1-byte count followed by pairs of
/// a 1-byte kind and an 8-byte limit, in the order of the kinds.
public final class AccessFieldCodec {

    private AccessFieldCodec() {}

    public static void string(ByteArrayOutputStream out, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        Check.that(
                bytes.length <= 0xffff,
                "String of %d bytes exceeds the limit of 65535",
                bytes.length);
        out.write(bytes.length >>> 8);
        out.write(bytes.length);
        out.writeBytes(bytes);
    }

    public static void number(ByteArrayOutputStream out, long value) {
        out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    public static String string(ByteBuffer in) {
        int length = in.getShort() & 0xffff;
        Check.that(
                length <= in.remaining(),
                "Truncated string: length is %d bytes, remaining %d",
                length,
                in.remaining());
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    public static void strings(ByteArrayOutputStream out, List<String> values) {
        Check.that(
                values.size() <= 0xff,
                "List of %d strings exceeds the limit of 255",
                values.size());
        out.write(values.size());
        values.forEach(value -> string(out, value));
    }

    public static List<String> strings(ByteBuffer in) {
        int count = in.get() & 0xff;
        List<String> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(string(in));
        }
        return List.copyOf(values);
    }

    public static void ports(ByteArrayOutputStream out, Set<AuthPort> ports) {
        out.write(ports.stream().mapToInt(AuthPort::bit).sum());
    }

    public static Set<AuthPort> ports(ByteBuffer in) {
        int bits = in.get() & 0xff;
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

    public static void quotas(ByteArrayOutputStream out, Map<Quota, Long> quotas) {
        out.write(quotas.size());
        quotas.entrySet().stream()
                .sorted(Comparator.comparingInt(quota -> quota.getKey().number()))
                .forEach(
                        quota -> {
                            out.write(quota.getKey().number());
                            number(out, quota.getValue());
                        });
    }

    public static Map<Quota, Long> quotas(ByteBuffer in) {
        Map<Quota, Long> quotas = new EnumMap<>(Quota.class);
        for (int count = in.get() & 0xff; count > 0; count--) {
            int number = in.get() & 0xff;
            quotas.put(
                    Check.present(Quota.ofNumber(number), "Unknown quota number %d", number),
                    in.getLong());
        }
        return Map.copyOf(quotas);
    }

    /// Writes a 1-byte count, then `protocol (1 byte), network, role (1 byte), namespace` for each.
    public static void rules(ByteArrayOutputStream out, List<NetworkRule> rules) {
        Check.that(
                rules.size() <= AccessLimits.MAX_NETWORK_RULES,
                "Too many network rules: %d",
                rules.size());
        out.write(rules.size());
        for (NetworkRule rule : rules) {
            out.write(rule.protocol().number());
            string(out, rule.network());
            out.write(rule.role().number());
            string(out, rule.namespace());
        }
    }

    public static List<NetworkRule> rules(ByteBuffer in) {
        List<NetworkRule> rules = new ArrayList<>();
        for (int count = in.get() & 0xff; count > 0; count--) {
            rules.add(
                    new NetworkRule(
                            NumberedEnum.of(ClientProtocol.class, in.get()),
                            string(in),
                            role(in),
                            string(in)));
        }
        return rules;
    }

    static void protocols(ByteArrayOutputStream out, List<ClientProtocol> protocols) {
        out.write(protocols.size());
        protocols.forEach(protocol -> out.write(protocol.number()));
    }

    static List<ClientProtocol> protocols(ByteBuffer in) {
        List<ClientProtocol> protocols = new ArrayList<>();
        for (int count = in.get() & 0xff; count > 0; count--) {
            protocols.add(NumberedEnum.of(ClientProtocol.class, in.get()));
        }
        return protocols;
    }

    public static Role role(ByteBuffer in) {
        int number = in.get() & 0xff;
        return Check.present(Role.ofNumber(number), "Unknown role number %d", number);
    }
}
