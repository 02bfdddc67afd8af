package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.placement.ClusterUsage;

import java.util.Locale;
import java.util.Set;

/// The part of the memory limit that a raft group may use beside the others on its nodes. Immutable.
///
/// A command gets its limit when it is proposed, so each group sees the same memory as free. Two rules keep
/// the groups from all taking it. A group that grows has the shares computed again. Commands that can create
/// far more data than they carry get only a fraction of it; the request buffers bound the others.
///
/// @param staleAboveBytes the group's size at which the shares are outdated
/// @param burstBytes how much the group may grow while such a command is in flight
record MemoryShare(long limitBytes, long staleAboveBytes, long burstBytes) {

    static final MemoryShare ALL = new MemoryShare(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    private static final long MIN_STEP_BYTES = 256 << 10;
    private static final long MIN_BURST_BYTES = 1 << 20;
    private static final int STEPS = 256;

    /// Those whose name ends in `store` are too.
    private static final Set<String> EXPANDING_COMMANDS =
            Set.of(
                    "bitfield",
                    "bitop",
                    "copy",
                    "eval",
                    "evalsha",
                    "fcall",
                    "setbit",
                    "setrange",
                    "sort");

    static MemoryShare of(ClusterUsage usage, int group, long usedBytes, long nodeLimitBytes) {
        long others = usage.bytesBeside(group, nodeLimitBytes);
        long groups = 1 + usage.groupsBeside(group);
        if (groups == 1) {
            return ALL;
        }
        long left = Math.max(0, nodeLimitBytes - others);
        // The extra quarter lets a group use the last free memory without a rejection.
        long burst = Math.max(0, left - usedBytes) / groups + nodeLimitBytes / 4 / groups;
        return new MemoryShare(
                others == 0 ? Long.MAX_VALUE : left,
                usedBytes + Math.max(MIN_STEP_BYTES, nodeLimitBytes / STEPS),
                Math.max(MIN_BURST_BYTES, burst));
    }

    long limitFor(KeyspaceCommand.Execute command, long usedBytes) {
        return burstBytes < limitBytes - usedBytes
                        && command.invocations().stream().anyMatch(MemoryShare::isExpanding)
                ? usedBytes + burstBytes
                : limitBytes;
    }

    private static boolean isExpanding(KeyspaceCommand.Invocation invocation) {
        String name = Bytes.latin1(invocation.arguments().getFirst()).toLowerCase(Locale.ROOT);
        return EXPANDING_COMMANDS.contains(name) || name.endsWith("store");
    }
}
