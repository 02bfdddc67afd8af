package io.mainstay.access.command;

import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.Role;
import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.FieldOrder;
import io.mainstay.common.codec.Leveled;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.group.FormatLevel;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// A change to users, tokens, namespaces or ports. Secrets are hashed beforehand, so the raft log never
/// contains a password or token. It does contain the secrets of access keys.
@Encoded
@Since(AccessCommand.LEVEL)
public sealed interface AccessCommand {

    /// The format level of the first of these commands.
    int LEVEL = FormatLevel.FIRST;

    Codec<AccessCommand> CODEC =
            FieldCodec.of(AccessCommand.class)
                    .using(AccessFieldWriter::new, AccessFieldReader::new);

    /// A command that writes one user, token, access key or namespace, and can be [Conditional].
    sealed interface Put extends AccessCommand {}

    /// A [Put] of the user with this name.
    sealed interface UserPut extends Put {
        String name();
    }

    /// Applies a command if the condition holds for the resource that it writes.
    @Tag(22)
    @Since(FormatLevel.V0_4)
    record Conditional(WriteCondition condition, Put put) implements AccessCommand {}

    /// Creates or updates a user. An existing user keeps its namespaces; a new user is
    /// unrestricted.
    ///
    /// @param passwordHash Argon2id in its standard string format; if empty, the user must exist
    ///     and keeps its password
    @Tag(1)
    @FieldOrder({"role", "name", "passwordHash"})
    record PutUser(String name, Role role, String passwordHash) implements UserPut {}

    /// Creates or updates a user and sets its namespaces.
    ///
    /// @param namespaces the namespaces that the user is restricted to, sorted and distinct; empty
    ///     if unrestricted
    /// @param passwordHash as in [PutUser]
    @Tag(6)
    @FieldOrder({"role", "name", "namespaces", "passwordHash"})
    record PutRestrictedUser(String name, Role role, List<String> namespaces, String passwordHash)
            implements UserPut {
        public PutRestrictedUser {
            namespaces = List.copyOf(namespaces);
        }
    }

    /// Sets the namespaces of an existing user. Role and password are unchanged.
    ///
    /// @param namespaces as in [PutRestrictedUser]
    @Tag(7)
    record PutNamespaces(String name, List<String> namespaces) implements UserPut {
        public PutNamespaces {
            namespaces = List.copyOf(namespaces);
        }
    }

    /// Sets the password of an existing user. The role is unchanged.
    ///
    /// @param passwordHash as in [PutUser]
    @Tag(5)
    record PutPassword(String name, String passwordHash) implements UserPut {}

    /// Like [PutMessagingUser], but creating a user closes the whole node. Occurs only in logs
    /// written by older releases.
    ///
    /// @param tags distinct, in the order given
    /// @param passwordHash never empty
    @Tag(8)
    record PutTaggedUser(String name, List<String> tags, String passwordHash)
            implements AccessCommand {
        public PutTaggedUser {
            tags = List.copyOf(tags);
        }
    }

    /// Creates or replaces a user with tags. The role is derived from the tags, unless the current
    /// role already maps to the same tags.
    ///
    /// @param tags distinct, in the order given
    /// @param passwordHash never empty
    @Tag(10)
    record PutMessagingUser(String name, List<String> tags, String passwordHash)
            implements AccessCommand {
        public PutMessagingUser {
            tags = List.copyOf(tags);
        }
    }

    /// Like [PutMessagingUser], but the role is CLIENT whatever the tags are, unless the current
    /// role already maps to the same tags.
    @Tag(13)
    @Since(FormatLevel.V0_3)
    record PutVhostUser(String name, List<String> tags, String passwordHash)
            implements AccessCommand {
        public PutVhostUser {
            tags = List.copyOf(tags);
        }
    }

    /// Like [PutVhostUser], with the role MONITOR.
    @Tag(23)
    @Since(FormatLevel.V0_5)
    record PutMonitoringUser(String name, List<String> tags, String passwordHash)
            implements AccessCommand {
        public PutMonitoringUser {
            tags = List.copyOf(tags);
        }
    }

    /// Gives each VIEWER that got its role from tags the role that those tags give today.
    @Tag(24)
    @Since(FormatLevel.V0_5)
    record DemoteTaggedViewers() implements AccessCommand {}

    /// Like [PutRestrictedUser] followed by [PutHome], as one change.
    @Tag(14)
    @Since(FormatLevel.V0_3)
    @FieldOrder({"role", "name", "namespaces", "home", "passwordHash"})
    record PutUserWithHome(
            String name, Role role, List<String> namespaces, String home, String passwordHash)
            implements UserPut {
        public PutUserWithHome {
            namespaces = List.copyOf(namespaces);
        }
    }

    /// Sets the home of an existing user, and creates that namespace if it is missing.
    @Tag(15)
    @Since(FormatLevel.V0_3)
    record PutHome(String name, String home) implements UserPut {}

    /// Creates a namespace if it is missing, and sets some of its quotas.
    ///
    /// @param quotas [Quota#UNLIMITED] removes a quota
    @Tag(16)
    @Since(FormatLevel.V0_3)
    record CreateOrUpdateNamespace(String name, @CodedBy(QuotasCodec.class) Map<Quota, Long> quotas)
            implements Put, Leveled {
        public CreateOrUpdateNamespace {
            quotas = Map.copyOf(quotas);
        }

        @Override
        public int requiredLevel() {
            if (quotas.containsKey(Quota.DISK_BYTES)) {
                return FormatLevel.V0_5;
            }
            return quotas.containsKey(Quota.KV_BYTES) ? FormatLevel.V0_4 : 0;
        }
    }

    @Tag(17)
    @Since(FormatLevel.V0_3)
    record RemoveNamespace(String name) implements AccessCommand {}

    /// Adds or replaces network rules.
    @Tag(18)
    @Since(FormatLevel.V0_3)
    record PutNetworkRules(List<NetworkRule> rules) implements AccessCommand {
        public PutNetworkRules {
            rules = List.copyOf(rules);
        }
    }

    /// @param networks empty to remove all rules of the protocols
    @Tag(19)
    @Since(FormatLevel.V0_3)
    record RemoveNetworkRules(List<ClientProtocol> protocols, List<String> networks)
            implements AccessCommand {
        public RemoveNetworkRules {
            protocols = List.copyOf(protocols);
            networks = List.copyOf(networks);
        }
    }

    /// Makes the ports require credentials.
    @Tag(11)
    record ClosePorts(@CodedBy(PortsCodec.class) Set<AuthPort> ports) implements AccessCommand {
        public ClosePorts {
            ports = Set.copyOf(ports);
        }
    }

    /// Allows anonymous access on the ports, even after more users are created.
    @Tag(12)
    record OpenPorts(@CodedBy(PortsCodec.class) Set<AuthPort> ports) implements AccessCommand {
        public OpenPorts {
            ports = Set.copyOf(ports);
        }
    }

    /// Replaces `oldHash` with a stronger hash of the same password. Has no effect if the user's
    /// hash has changed in the meantime.
    @Tag(9)
    record UpgradeHash(String name, String oldHash, String newHash) implements AccessCommand {}

    @Tag(2)
    record RemoveUser(String name) implements AccessCommand {}

    /// @param digest SHA-256 of the token, 64 hexadecimal digits
    @Tag(3)
    record PutToken(String user, String label, String digest) implements Put {}

    @Tag(4)
    record RemoveToken(String user, String label) implements AccessCommand {}

    /// Creates an access key, or replaces its secret.
    @Tag(20)
    @Since(FormatLevel.V0_3)
    record PutAccessKey(String id, String user, String secret) implements Put {
        /// Omits the secret.
        @Override
        public String toString() {
            return "PutAccessKey " + id + " of " + user;
        }
    }

    @Tag(21)
    @Since(FormatLevel.V0_3)
    record RemoveAccessKey(String id) implements AccessCommand {}

    /// Whether the command is accepted while the disk is full.
    default boolean freesSpace() {
        return switch (this) {
            case RemoveUser _,
                    RemoveToken _,
                    RemoveNamespace _,
                    RemoveNetworkRules _,
                    RemoveAccessKey _ ->
                    true;
            default -> false;
        };
    }
}
