package io.mainstay.messaging.queue.command;

import io.mainstay.kernel.group.FormatLevel;

import java.util.Arrays;

/// Asks the full targets of a publish command to park the message instead of rejecting it. A
/// [QueueCommand.Handoff] is parked without a marker, and dropped with one.
///
/// The marker is a last pair among the targets, with an id that no queue has.
public final class ParkingMarker {
    public static final int LEVEL = FormatLevel.V0_4;

    private static final long ID = Long.MIN_VALUE;

    private ParkingMarker() {}

    public static long[] append(long[] targets) {
        long[] marked = Arrays.copyOf(targets, targets.length + 2);
        marked[targets.length] = ID;
        return marked;
    }

    public static boolean isIn(long[] targets) {
        return targets.length > 2 && targets[targets.length - 2] == ID;
    }
}
