package io.mainstay.kernel.group;

/// Version numbers of the formats in logs and snapshots. Each command and each snapshot section
/// records the level that introduced its encoding, so any release that supports that level can read
/// it. `meta` stores the cluster's level, which all nodes support; no node writes above it.
///
/// | level | since | additions |
/// |---|---|---|
/// | 1 | 0.1.0 | |
/// | 2 | 0.2.0 | slot tables in `meta`; node ids in declarations and start commands; the forwarding node in entry headers; znode trees; tags and a default queue type for virtual hosts |
/// | 3 | 0.2.0 | replacement of the cluster CA; a starting node reports whether other nodes exist |
/// | 4 | 0.2.0 | single-replica queues, jobs, ACLs and quotas of topics, share groups, consumer group settings, counters with a minimum, filters, message topics, unresolved findings from services' reports, workflows |
/// | 5 | 0.3.0 | the commands and snapshot versions that refer to [#V0_3] |
/// | 6 | 0.4.0 | the commands and snapshot versions that refer to [#V0_4] |
/// | 7 | 0.5.0 | see [Feature] |
public final class FormatLevel {

    public static final int FIRST = 1;

    /// Since 0.2.0.
    public static final int CLUSTERS = 2;

    /// Since 0.2.0.
    public static final int AUTHORITIES = 3;

    /// Since 0.2.0.
    public static final int TOOLS = 4;

    /// Since 0.3.0.
    public static final int V0_3 = 5;

    /// Since 0.4.0.
    public static final int V0_4 = 6;

    /// Since 0.5.0. For `@Since` and codecs; other code asks [FeatureGate#isEnabled].
    public static final int V0_5 = 7;

    /// The lowest level at which domains run. A node raises a lower one when it starts, so only
    /// decoders and state machines know about those.
    public static final int MINIMUM = V0_4;

    /// The highest level that this release reads and writes. Not a compile-time constant, which
    /// would be inlined into other classes: a test simulates the next release by replacing only
    /// this class.
    public static final int NEWEST = Integer.valueOf(V0_5);

    private FormatLevel() {}

    /// @throws NewerFormatException if this release does not support the level
    public static void requireSupported(int level) {
        if (level > NEWEST) {
            throw new NewerFormatException(level);
        }
    }
}
