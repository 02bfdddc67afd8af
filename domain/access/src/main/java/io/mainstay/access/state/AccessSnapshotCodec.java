package io.mainstay.access.state;

import io.mainstay.access.api.AccessKey;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.NetworkRules;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.Role;
import io.mainstay.access.command.AccessFieldReader;
import io.mainstay.access.command.AccessFieldWriter;
import io.mainstay.access.command.PortsCodec;
import io.mainstay.access.command.QuotasCodec;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.FieldCodec;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Encodes and decodes the snapshot of [AccessMachine]. Version 5 is the revision, then for each
/// user in name order `1, role, name, password hash, created, changed, token count (1 byte),
/// (label, digest)…, namespaces, tags`, then `0`, the closed ports (those that require credentials)
/// and the ports kept open.
///
/// Version 6 adds each user's home after its tags, and ends with `1, name, quotas` for each
/// namespace in name order, then `0`. It is written only if a namespace is stored, which every home
/// other than `default` is.
///
/// Version 7 ends with the network rules, and is written only if there are any.
///
/// Version 8 ends with `1, id, user, secret, changed` for each access key, then `0`. It is written
/// only if there are any.
///
/// Older versions are read but not written. Version 4 lacks [AuthPort#ZOOKEEPER], which is read as
/// closed if all other ports were. Version 3 lacks ports: all are closed if users exist. Version 2
/// also lacks tags, and version 1 also lacks namespaces.
final class AccessSnapshotCodec {

    static final int VERSION = 8;

    private static final int VERSION_WITHOUT_NAMESPACES = 5;
    private static final int VERSION_WITHOUT_RULES = 6;
    private static final int VERSION_WITHOUT_KEYS = 7;

    private static final FieldCodec<NetworkRule> RULE_CODEC = FieldCodec.of(NetworkRule.class);

    private AccessSnapshotCodec() {}

    /// Returns the lowest version that can represent the state.
    static int writtenVersion(
            SortedMap<String, Map<Quota, Long>> namespaces,
            NetworkRules rules,
            SortedMap<String, AccessKey> accessKeys) {
        if (!accessKeys.isEmpty()) {
            return VERSION;
        }
        if (!rules.all().isEmpty()) {
            return VERSION_WITHOUT_KEYS;
        }
        return namespaces.isEmpty() ? VERSION_WITHOUT_NAMESPACES : VERSION_WITHOUT_RULES;
    }

    static byte[] encode(
            long revision,
            SortedMap<String, UserRecord> users,
            PortAuthPolicy ports,
            SortedMap<String, Map<Quota, Long>> namespaces,
            NetworkRules rules,
            SortedMap<String, AccessKey> accessKeys) {
        int version = writtenVersion(namespaces, rules, accessKeys);
        boolean hasNamespaces = version > VERSION_WITHOUT_NAMESPACES;
        FieldWriter out = new AccessFieldWriter(FieldWriter.TYPICAL_BYTES);
        FieldCodec.FIXED_LONG.write(out, revision);
        for (UserRecord user : users.values()) {
            out.flag(true);
            out.number(user.role().number());
            out.text(user.name());
            out.text(user.passwordHash());
            FieldCodec.FIXED_LONG.write(out, user.createdMs());
            FieldCodec.FIXED_LONG.write(out, user.changedMs());
            out.count(user.tokens().size());
            user.tokens()
                    .forEach(
                            (label, digest) -> {
                                out.text(label);
                                out.text(digest);
                            });
            FieldCodec.TEXT.writeAll(out, user.namespaces());
            FieldCodec.TEXT.writeAll(out, user.tags());
            if (hasNamespaces) {
                out.text(user.home());
            }
        }
        out.flag(false);
        PortsCodec.write(out, ports.closed());
        PortsCodec.write(out, ports.keptOpen());
        if (hasNamespaces) {
            namespaces.forEach(
                    (name, quotas) -> {
                        out.flag(true);
                        out.text(name);
                        QuotasCodec.write(out, quotas);
                    });
            out.flag(false);
        }
        if (version > VERSION_WITHOUT_RULES) {
            RULE_CODEC.writeAll(out, rules.all());
        }
        if (version > VERSION_WITHOUT_KEYS) {
            for (AccessKey key : accessKeys.values()) {
                out.flag(true);
                out.text(key.id());
                out.text(key.user());
                out.text(key.secret());
                FieldCodec.FIXED_LONG.write(out, key.changedMs());
            }
            out.flag(false);
        }
        int size = out.bytesWritten();
        return Arrays.copyOf(out.finish().array(), size);
    }

    /// The contents of a snapshot other than the users, namespaces and access keys.
    record Metadata(long revision, PortAuthPolicy ports, NetworkRules rules) {}

    /// Decodes a snapshot into the three maps, which must be empty.
    static Metadata decode(
            int version,
            ByteBuffer bytes,
            SortedMap<String, UserRecord> users,
            SortedMap<String, Map<Quota, Long>> storedNamespaces,
            SortedMap<String, AccessKey> accessKeys) {
        Check.that(
                version >= 1 && version <= VERSION,
                "Unsupported access snapshot version %d",
                version);
        FieldReader in = new AccessFieldReader(bytes);
        long revision = FieldCodec.FIXED_LONG.read(in);
        while (in.flag()) {
            Role role = NumberedEnum.of(Role.class, in.number());
            String name = in.text();
            String hash = in.text();
            long createdMs = FieldCodec.FIXED_LONG.read(in);
            long changedMs = FieldCodec.FIXED_LONG.read(in);
            int count = in.count(1);
            SortedMap<String, String> tokens = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                tokens.put(in.text(), in.text());
            }
            List<String> namespaces = version == 1 ? List.of() : FieldCodec.TEXT.readAll(in);
            List<String> tags = version <= 2 ? List.of() : FieldCodec.TEXT.readAll(in);
            String home = version <= 5 ? NamespaceName.DEFAULT : in.text();
            users.put(
                    name,
                    new UserRecord(
                            name,
                            role,
                            namespaces,
                            tags,
                            hash,
                            tokens,
                            createdMs,
                            changedMs,
                            home));
        }
        if (version <= 3) {
            return new Metadata(
                    revision,
                    users.isEmpty() ? PortAuthPolicy.OPEN : PortAuthPolicy.OPEN.closeAll(),
                    NetworkRules.NONE);
        }
        PortAuthPolicy ports = new PortAuthPolicy(PortsCodec.read(in), PortsCodec.read(in));
        while (version > VERSION_WITHOUT_NAMESPACES && in.flag()) {
            storedNamespaces.put(in.text(), QuotasCodec.read(in));
        }
        NetworkRules rules =
                version > VERSION_WITHOUT_RULES
                        ? new NetworkRules(RULE_CODEC.readAll(in))
                        : NetworkRules.NONE;
        while (version > VERSION_WITHOUT_KEYS && in.flag()) {
            AccessKey key =
                    new AccessKey(in.text(), in.text(), in.text(), FieldCodec.FIXED_LONG.read(in));
            accessKeys.put(key.id(), key);
        }
        return new Metadata(revision, version == 4 ? withZooKeeper(ports) : ports, rules);
    }

    /// Adds the ZooKeeper port to a version 4 policy, so that a fully closed node stays fully
    /// closed.
    private static PortAuthPolicy withZooKeeper(PortAuthPolicy ports) {
        EnumSet<AuthPort> decided = EnumSet.of(AuthPort.ZOOKEEPER);
        decided.addAll(ports.closed());
        decided.addAll(ports.keptOpen());
        boolean wasFullyClosed =
                !ports.closed().isEmpty() && decided.containsAll(EnumSet.allOf(AuthPort.class));
        return wasFullyClosed ? ports.close(Set.of(AuthPort.ZOOKEEPER)) : ports;
    }
}
