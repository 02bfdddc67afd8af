package io.mainstay.access.state;

import io.mainstay.access.api.AccessKey;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.NetworkRules;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.Role;
import io.mainstay.access.command.AccessFieldCodec;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.Check;
import io.mainstay.common.NamespaceName;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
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
        ByteArrayOutputStream out = new ByteArrayOutputStream(256);
        AccessFieldCodec.number(out, revision);
        for (UserRecord user : users.values()) {
            out.write(1);
            out.write(user.role().number());
            AccessFieldCodec.string(out, user.name());
            AccessFieldCodec.string(out, user.passwordHash());
            AccessFieldCodec.number(out, user.createdMs());
            AccessFieldCodec.number(out, user.changedMs());
            out.write(user.tokens().size());
            user.tokens()
                    .forEach(
                            (label, digest) -> {
                                AccessFieldCodec.string(out, label);
                                AccessFieldCodec.string(out, digest);
                            });
            AccessFieldCodec.strings(out, user.namespaces());
            AccessFieldCodec.strings(out, user.tags());
            if (hasNamespaces) {
                AccessFieldCodec.string(out, user.home());
            }
        }
        out.write(0);
        AccessFieldCodec.ports(out, ports.closed());
        AccessFieldCodec.ports(out, ports.keptOpen());
        if (hasNamespaces) {
            namespaces.forEach(
                    (name, quotas) -> {
                        out.write(1);
                        AccessFieldCodec.string(out, name);
                        AccessFieldCodec.quotas(out, quotas);
                    });
            out.write(0);
        }
        if (version > VERSION_WITHOUT_RULES) {
            AccessFieldCodec.rules(out, rules.all());
        }
        if (version > VERSION_WITHOUT_KEYS) {
            for (AccessKey key : accessKeys.values()) {
                out.write(1);
                AccessFieldCodec.string(out, key.id());
                AccessFieldCodec.string(out, key.user());
                AccessFieldCodec.string(out, key.secret());
                AccessFieldCodec.number(out, key.changedMs());
            }
            out.write(0);
        }
        return out.toByteArray();
    }

    /// The contents of a snapshot other than the users, namespaces and access keys.
    record Metadata(long revision, PortAuthPolicy ports, NetworkRules rules) {}

    /// Decodes a snapshot into the three maps, which must be empty.
    static Metadata decode(
            int version,
            ByteBuffer in,
            SortedMap<String, UserRecord> users,
            SortedMap<String, Map<Quota, Long>> storedNamespaces,
            SortedMap<String, AccessKey> accessKeys) {
        Check.that(
                version >= 1 && version <= VERSION,
                "Unsupported access snapshot version %d",
                version);
        long revision = in.getLong();
        while (in.get() != 0) {
            Role role = AccessFieldCodec.role(in);
            String name = AccessFieldCodec.string(in);
            String hash = AccessFieldCodec.string(in);
            long createdMs = in.getLong();
            long changedMs = in.getLong();
            int count = in.get() & 0xff;
            SortedMap<String, String> tokens = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                tokens.put(AccessFieldCodec.string(in), AccessFieldCodec.string(in));
            }
            List<String> namespaces = version == 1 ? List.of() : AccessFieldCodec.strings(in);
            List<String> tags = version <= 2 ? List.of() : AccessFieldCodec.strings(in);
            String home = version <= 5 ? NamespaceName.DEFAULT : AccessFieldCodec.string(in);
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
        PortAuthPolicy ports =
                new PortAuthPolicy(AccessFieldCodec.ports(in), AccessFieldCodec.ports(in));
        while (version > VERSION_WITHOUT_NAMESPACES && in.get() != 0) {
            storedNamespaces.put(AccessFieldCodec.string(in), AccessFieldCodec.quotas(in));
        }
        NetworkRules rules =
                version > VERSION_WITHOUT_RULES
                        ? new NetworkRules(AccessFieldCodec.rules(in))
                        : NetworkRules.NONE;
        while (version > VERSION_WITHOUT_KEYS && in.get() != 0) {
            AccessKey key =
                    new AccessKey(
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.string(in),
                            AccessFieldCodec.string(in),
                            in.getLong());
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
