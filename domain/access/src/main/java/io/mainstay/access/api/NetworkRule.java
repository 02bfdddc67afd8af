package io.mainstay.access.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.outbound.IpNetwork;

import java.util.List;

/// Admits the clients of a network to one protocol without credentials.
///
/// @param network a CIDR block, as [#normalize] returns it
/// @param namespace the home of these clients, and the only namespace that they may use
@Encoded
public record NetworkRule(ClientProtocol protocol, String network, Role role, String namespace) {

    /// Returns the one spelling of a CIDR block or address.
    ///
    /// @throws IllegalArgumentException with a user-facing message
    public static String normalize(String network) {
        IpNetwork parsed = IpNetwork.parse(network);
        byte[] address = parsed.address().getAddress();
        // A mistyped prefix length would otherwise admit far more clients than intended.
        for (int bit = parsed.bits(); bit < address.length * Byte.SIZE; bit++) {
            if ((address[bit / Byte.SIZE] & (0x80 >> (bit % Byte.SIZE))) != 0) {
                throw new IllegalArgumentException(
                        "'%s' is not a valid network: the address has bits set beyond the prefix length"
                                .formatted(network));
            }
        }
        return parsed.address().getHostAddress().replaceFirst("%.*", "") + "/" + parsed.bits();
    }

    /// Returns the roles that a rule can give. An ADMIN always needs credentials.
    public static List<Role> rolesFor(ClientProtocol protocol) {
        return switch (protocol) {
            // Messaging has no read-only access, because consuming removes messages.
            case AMQP, OPENWIRE, STOMP, MQTT -> List.of(Role.OPERATOR, Role.SERVICE, Role.CLIENT);
            case SEATA, ETCD, SPRING_CONFIG, APOLLO -> List.of(Role.OPERATOR, Role.SERVICE);
            case RABBITMQ, RABBITMQ_METRICS -> List.of(Role.OPERATOR, Role.VIEWER, Role.MONITOR);
            case HTTP, DTM -> List.of(Role.OPERATOR, Role.VIEWER, Role.SERVICE, Role.MONITOR);
            case EUREKA, GRPC, CONSUL, KAFKA, ROCKETMQ, ZOOKEEPER, NACOS, REDIS ->
                    List.of(Role.OPERATOR, Role.VIEWER, Role.SERVICE);
        };
    }

    /// Returns the rule in words, for logs and `doctor`.
    public String describe() {
        return "%s from %s as %s in namespace '%s'"
                .formatted(protocol.externalName(), network, role, namespace);
    }
}
