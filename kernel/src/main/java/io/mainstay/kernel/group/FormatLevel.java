package io.mainstay.kernel.group;

/// Levels of what is written to logs and snapshots. Each command and each section of a snapshot says the level at which its form appeared, so whoever knows
/// that level can read it. `meta` holds the level of the cluster, which all members can read: nobody writes above it.
///
/// | level | since | what is new |
/// |---|---|---|
/// | 1 | 0.1.0 | |
/// | 2 | 0.2.0 | the slot tables in `meta`; declarations and starts name their node; entries have room for who forwarded them; trees of znodes; virtual hosts have tags and a default queue type |
/// | 3 | 0.2.0 | another authority for the nodes of a cluster; a node that starts says whether others are there |
/// | 4 | 0.2.0 | queues with one copy, jobs, rights and quotas of topics, share groups, settings of groups, counters with a least value, filters, topics of messages, what services' reports left open, workflows |
/// | 5 | 0.3.0 | the commands and snapshot versions that name [#V0_3] |
public final class FormatLevel {

    public static final int FIRST = 1;

    /// Since 0.2.0.
    public static final int CLUSTERS = 2;

    /// Since 0.2.0; raised in clusters that were founded before by `mainstay cluster finalize`.
    public static final int AUTHORITIES = 3;

    /// Since 0.2.0; likewise.
    public static final int TOOLS = 4;

    /// Since 0.3.0; likewise.
    public static final int V0_3 = 5;

    /// The highest that this program reads and writes. No constant of the language, which would be copied into other classes: a test makes a program of the next release by
    /// this class alone.
    public static final int NEWEST = Integer.valueOf(V0_3);

    private FormatLevel() {}

    /// @throws NewerFormatException if this program does not know the level
    public static void requireSupported(int level) {
        if (level > NEWEST) {
            throw new NewerFormatException(level);
        }
    }
}
