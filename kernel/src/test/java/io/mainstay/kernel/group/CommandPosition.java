package io.mainstay.kernel.group;

/// Counts the commands of an entry, whichever machine they are for.
final class CommandPosition {
    private long lastOffset = -1;
    private int index;

    int next(long offset) {
        index = offset == lastOffset ? index + 1 : 0;
        lastOffset = offset;
        return index;
    }
}
