package io.mainstay.keyspace.rules.family;

import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.view.StreamId;

import org.jspecify.annotations.Nullable;

/// Parses the IDs in the arguments of stream commands.
final class StreamIds {

    private static final int MAX_CHARACTERS = 127;

    private StreamIds() {}

    /// Parses `ms-sequence` or `ms`, or returns null.
    static @Nullable StreamId tryParse(String text, long defaultSequence) {
        if (text.length() > MAX_CHARACTERS) {
            return null;
        }
        int dash = text.indexOf('-');
        try {
            return dash < 0
                    ? new StreamId(Long.parseUnsignedLong(text), defaultSequence)
                    : new StreamId(
                            Long.parseUnsignedLong(text.substring(0, dash)),
                            Long.parseUnsignedLong(text.substring(dash + 1)));
        } catch (NumberFormatException _) {
            return null;
        }
    }

    static StreamId parse(String text) {
        return parse(text, 0);
    }

    private static StreamId parse(String text, long defaultSequence) {
        StreamId id = tryParse(text, defaultSequence);
        if (id == null) {
            throw CommandException.of("Invalid stream ID specified as stream command argument");
        }
        return id;
    }

    /// Also accepts `-` and `+`.
    static StreamId parseBound(String text, long defaultSequence) {
        return switch (text) {
            case "-" -> StreamId.MIN;
            case "+" -> StreamId.MAX;
            default -> parse(text, defaultSequence);
        };
    }

    /// Returns the first ID of an interval whose start may be exclusive.
    static StreamId parseStart(String text) {
        if (!text.startsWith("(")) {
            return parseBound(text, 0);
        }
        StreamId id = parse(text.substring(1), 0);
        if (id.equals(StreamId.MAX)) {
            throw CommandException.of("invalid start ID for the interval");
        }
        return id.next();
    }

    /// Returns the last ID of an interval whose end may be exclusive.
    static StreamId parseEnd(String text) {
        if (!text.startsWith("(")) {
            return parseBound(text, StreamId.MAX.sequence());
        }
        StreamId id = parse(text.substring(1), StreamId.MAX.sequence());
        if (id.equals(StreamId.MIN)) {
            throw CommandException.of("invalid end ID for the interval");
        }
        return id.previous();
    }

    static Reply reply(StreamId id) {
        return Reply.bulk(id.toString());
    }
}
