package io.mainstay.messaging.queue.command;

import io.mainstay.kernel.group.FormatLevel;

import java.util.Arrays;

/// Asks the targets of a [QueueCommand.Once] to remember its publisher for as long as they exist.
///
/// The marker is a pair after the targets and before a [ParkingMarker], with an id that no queue has.
public final class PinningMarker {
    public static final int LEVEL = FormatLevel.V0_4;

    private static final long ID = Long.MIN_VALUE + 1;

    private PinningMarker() {}

    public static long[] append(long[] targets) {
        long[] marked = Arrays.copyOf(targets, targets.length + 2);
        marked[targets.length] = ID;
        return marked;
    }

    public static boolean isIn(long[] targets) {
        int at = targets.length - (ParkingMarker.isIn(targets) ? 4 : 2);
        return at > 0 && targets[at] == ID;
    }
}
