package io.mainstay.access.command;

import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.Role;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// A change to users, tokens, namespaces or ports. Secrets are hashed beforehand, so the raft log never
/// contains a password or token. It does contain the secrets of access keys.
public sealed interface AccessCommand {

    /// Creates or updates a user. An existing user keeps its namespaces; a new user is
    /// unrestricted.
    ///
    /// @param passwordHash Argon2id in its standard string format; if empty, the user must exist
    ///     and keeps its password
    record PutUser(String name, Role role, String passwordHash) implements AccessCommand {}

    /// Creates or updates a user and sets its namespaces.
    ///
    /// @param namespaces the namespaces that the user is restricted to, sorted and distinct; empty
    ///     if unrestricted
    /// @param passwordHash as in [PutUser]
    record PutRestrictedUser(String name, Role role, List<String> namespaces, String passwordHash)
            implements AccessCommand {
        public PutRestrictedUser {
            namespaces = List.copyOf(namespaces);
        }
    }

    /// Sets the namespaces of an existing user. Role and password are unchanged.
    ///
    /// @param namespaces as in [PutRestrictedUser]
    record PutNamespaces(String name, List<String> namespaces) implements AccessCommand {
        public PutNamespaces {
            namespaces = List.copyOf(namespaces);
        }
    }

    /// Sets the password of an existing user. The role is unchanged.
    ///
    /// @param passwordHash as in [PutUser]
    record PutPassword(String name, String passwordHash) implements AccessCommand {}

    /// Like [PutMessagingUser], but creating a user closes the whole node. Occurs only in logs
    /// written by older releases.
    ///
    /// @param tags distinct, in the order given
    /// @param passwordHash never empty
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
    record PutMessagingUser(String name, List<String> tags, String passwordHash)
            implements AccessCommand {
        public PutMessagingUser {
            tags = List.copyOf(tags);
        }
    }

    /// Like [PutMessagingUser], but the role is CLIENT whatever the tags are, unless the current
    /// role already maps to the same tags. Since 0.3.0.
    record PutVhostUser(String name, List<String> tags, String passwordHash)
            implements AccessCommand {
        public PutVhostUser {
            tags = List.copyOf(tags);
        }
    }

    /// Like [PutRestrictedUser] followed by [PutHome], as one change. Since 0.3.0.
    record PutUserWithHome(
            String name, Role role, List<String> namespaces, String home, String passwordHash)
            implements AccessCommand {
        public PutUserWithHome {
            namespaces = List.copyOf(namespaces);
        }
    }

    /// Sets the home of an existing user, and creates that namespace if it is missing. Since 0.3.0.
    record PutHome(String name, String home) implements AccessCommand {}

    /// Creates a namespace if it is missing, and sets some of its quotas. Since 0.3.0.
    ///
    /// @param quotas [Quota#UNLIMITED] removes a quota
    record CreateOrUpdateNamespace(String name, Map<Quota, Long> quotas) implements AccessCommand {
        public CreateOrUpdateNamespace {
            quotas = Map.copyOf(quotas);
        }
    }

    /// Since 0.3.0.
    record RemoveNamespace(String name) implements AccessCommand {}

    /// Adds or replaces network rules. Since 0.3.0.
    record PutNetworkRules(List<NetworkRule> rules) implements AccessCommand {
        public PutNetworkRules {
            rules = List.copyOf(rules);
        }
    }

    /// Since 0.3.0.
    ///
    /// @param networks empty to remove all rules of the protocols
    record RemoveNetworkRules(List<ClientProtocol> protocols, List<String> networks)
            implements AccessCommand {
        public RemoveNetworkRules {
            protocols = List.copyOf(protocols);
            networks = List.copyOf(networks);
        }
    }

    /// Makes the ports require credentials.
    record ClosePorts(Set<AuthPort> ports) implements AccessCommand {
        public ClosePorts {
            ports = Set.copyOf(ports);
        }
    }

    /// Allows anonymous access on the ports, even after more users are created.
    record OpenPorts(Set<AuthPort> ports) implements AccessCommand {
        public OpenPorts {
            ports = Set.copyOf(ports);
        }
    }

    /// Replaces `oldHash` with a stronger hash of the same password. Has no effect if the user's
    /// hash has changed in the meantime.
    record UpgradeHash(String name, String oldHash, String newHash) implements AccessCommand {}

    record RemoveUser(String name) implements AccessCommand {}

    /// @param digest SHA-256 of the token, 64 hexadecimal digits
    record PutToken(String user, String label, String digest) implements AccessCommand {}

    record RemoveToken(String user, String label) implements AccessCommand {}

    /// Creates an access key, or replaces its secret. Since 0.3.0.
    record PutAccessKey(String id, String user, String secret) implements AccessCommand {
        /// Omits the secret.
        @Override
        public String toString() {
            return "PutAccessKey " + id + " of " + user;
        }
    }

    /// Since 0.3.0.
    record RemoveAccessKey(String id) implements AccessCommand {}
}
