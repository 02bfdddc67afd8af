package io.mainstay.messaging.topology.rules;

/// The size limits of the topology. The whole topology is held in memory and in each snapshot; a
/// queue or a binding takes about 0.5 KiB.
public final class TopologyLimits {

    /// The maximum size of a name, key or owner: the capacity of an AMQP short string.
    public static final int MAX_NAME_BYTES = 255;

    /// The maximum size of one declaration's arguments, or of one policy's definition.
    public static final int MAX_TABLE_BYTES = 64 << 10;

    /// The maximum length of a virtual host's description, in characters.
    public static final int MAX_DESCRIPTION_LENGTH = 1024;

    /// Per virtual host.
    public static final int MAX_TAGS = 100;

    public static final int MAX_VHOSTS = 1_000;

    /// Across all virtual hosts.
    public static final int MAX_QUEUES = 200_000;

    /// Across all virtual hosts.
    public static final int MAX_EXCHANGES = 100_000;

    /// Across all virtual hosts.
    public static final int MAX_BINDINGS = 1_000_000;

    /// Per virtual host; operator policies are counted separately.
    public static final int MAX_POLICIES = 1_000;

    /// Applies separately to permissions and to topic permissions.
    public static final int MAX_PERMISSIONS = 10_000;

    /// The maximum number of users that have limits.
    public static final int MAX_LIMITED_USERS = 10_000;

    private TopologyLimits() {}
}
