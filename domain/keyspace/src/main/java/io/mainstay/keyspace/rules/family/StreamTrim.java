package io.mainstay.keyspace.rules.family;

import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.StreamId;
import io.mainstay.keyspace.view.StreamValue;

import org.jspecify.annotations.Nullable;

/// The options that XADD and XTRIM share.
final class StreamTrim {

    /// Redis stores entries in nodes with these limits, and an approximate trim removes whole nodes.
    static final int NODE_ENTRIES = 100;

    private static final int NODE_BYTES = 4096;

    /// The heap of an entry with one field beyond its size in Redis.
    private static final int ENTRY_OVERHEAD_BYTES = 128;

    private static final int DEFAULT_LIMIT = 100 * NODE_ENTRIES;

    private long maxLength = -1;
    private @Nullable StreamId minId;
    private boolean isApproximate;
    private long limit = -1;

    /// Parses the option at `at` if it is about trimming, and returns the index after it.
    int parseOption(Arguments args, int at) {
        String option = args.has(at + 1) ? args.option(at) : "";
        if (option.equals("LIMIT")) {
            limit = nonNegative(args, at + 1, option);
            return at + 2;
        }
        if (!option.equals("MAXLEN") && !option.equals("MINID")) {
            return at;
        }
        if (hasThreshold()) {
            throw CommandException.of(
                    "syntax error, MAXLEN and MINID options at the same time are not compatible");
        }
        String operator = args.has(at + 2) ? args.option(at + 1) : "";
        isApproximate = operator.equals("~");
        int thresholdAt = isApproximate || operator.equals("=") ? at + 2 : at + 1;
        if (option.equals("MAXLEN")) {
            maxLength = nonNegative(args, thresholdAt, option);
        } else {
            minId = StreamIds.parse(args.text(thresholdAt));
        }
        return thresholdAt + 1;
    }

    void validate(boolean requiresThreshold) {
        if (limit > 0 && !hasThreshold()) {
            throw CommandException.of(
                    "syntax error, LIMIT cannot be used without specifying a trimming strategy");
        }
        if (requiresThreshold && !hasThreshold()) {
            throw CommandException.of(
                    "syntax error, XTRIM must be called with a trimming strategy");
        }
        if (limit >= 0 && !isApproximate) {
            throw CommandException.of(
                    "syntax error, LIMIT cannot be used without the special ~ option");
        }
    }

    /// Trims the stream of a key, and returns the number of removed entries.
    int apply(Execution execution, byte[] key, StreamValue stream) {
        if (!hasThreshold()) {
            return 0;
        }
        long count =
                minId != null ? stream.countBefore(minId) : Math.max(0, stream.size() - maxLength);
        if (isApproximate && limit != 0) {
            count = Math.min(count, limit < 0 ? DEFAULT_LIMIT : limit);
        }
        if (isApproximate && count < stream.size()) {
            long removedBefore = stream.entriesAdded() - stream.size();
            count =
                    Math.max(
                            0,
                            count - Math.floorMod(removedBefore + count, entriesPerNode(stream)));
        }
        if (count > 0) {
            execution.update(key, stream.withoutOldest((int) count), "xtrim");
        }
        return (int) count;
    }

    private static int entriesPerNode(StreamValue stream) {
        long averageBytes = stream.entries().usedBytes() / stream.size() - ENTRY_OVERHEAD_BYTES;
        return Math.clamp(NODE_BYTES / Math.max(1, averageBytes), 1, NODE_ENTRIES);
    }

    private boolean hasThreshold() {
        return maxLength >= 0 || minId != null;
    }

    private static long nonNegative(Arguments args, int at, String option) {
        long value = args.integer(at);
        if (value < 0) {
            throw CommandException.of("The " + option + " argument must be >= 0.");
        }
        return value;
    }
}
