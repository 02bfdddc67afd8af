package io.mainstay.messaging.queue.state;

import io.mainstay.common.NumberedEnum;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// Which entries of senders that number them have happened, and with which replies: what a sender
/// sends again happens once, and nothing happens before what it sent earlier.
///
/// Part of the state. A sender that was not heard of for [#IDLE_TIMEOUT_MS] is forgotten, by the
/// time of the log, and so is the one that was not heard of for longest if there are too many;
/// nobody sends anything again after so long.
final class ProposalDeduplicator {

    static final int MAX_SENDERS = 4_096;
    static final long IDLE_TIMEOUT_MS = 60L * 60 * 1_000;

    /// Entries that a sender may have under way together: the replies of so many are kept.
    static final int MAX_IN_FLIGHT = 4;

    /// The longest unused first.
    private final LinkedHashMap<Long, Sender> senders = new LinkedHashMap<>();

    /// The offset of the entry that began with a number last; its other commands are judged by
    /// `missing` and `originalReplies`.
    private long offset = -1;

    private boolean missing;

    /// Replies to a command that happened before; `null` if it happens now.
    private long @Nullable [] originalReplies;

    /// Replies that are noted for a later time.
    private final List<Long> recordedReplies = new ArrayList<>();

    /// Of the present entry: its sender, and how many commands there were.
    private @Nullable Sender currentSender;

    private int commandCount;

    private static final class Sender {
        long usedMs;
        long last;

        /// Of the last entries, by number modulo [#MAX_IN_FLIGHT]: place among the commands and
        /// reply of each that is not the usual one, in turn.
        final long[][] replies = new long[MAX_IN_FLIGHT][0];
    }

    /// An entry of that offset begins with its number.
    PublishReply beginEntry(long entryOffset, long timeMs, Numbered numbered) {
        offset = entryOffset;
        commandCount = 0;
        recordedReplies.clear();
        originalReplies = null;
        Sender sender = senders.get(numbered.sender());
        long last = sender == null ? 0 : sender.last;
        missing = numbered.number() > last + 1;
        if (missing) {
            currentSender = null;
            return PublishReply.MISSING;
        }
        if (sender == null) {
            evict(timeMs);
            sender = new Sender();
            senders.put(numbered.sender(), sender);
        } else {
            senders.putLast(numbered.sender(), sender);
        }
        sender.usedMs = timeMs;
        currentSender = sender;
        if (numbered.number() <= last) {
            originalReplies =
                    last - numbered.number() < MAX_IN_FLIGHT
                            ? sender.replies[slot(numbered.number())]
                            : new long[0];
        } else {
            sender.last = numbered.number();
            sender.replies[slot(numbered.number())] = new long[0];
        }
        return PublishReply.STORED;
    }

    private static int slot(long number) {
        return (int) (number % MAX_IN_FLIGHT);
    }

    private void evict(long timeMs) {
        while (!senders.isEmpty()
                && (senders.size() >= MAX_SENDERS || timeMs - senders.firstEntry().getValue().usedMs >= IDLE_TIMEOUT_MS)) {
            senders.pollFirstEntry();
        }
    }

    /// Whether the entry of that offset began with a number.
    boolean isNumbered(long entryOffset) {
        return entryOffset == offset;
    }

    /// The reply to the next command of the present entry if it does not happen; `null` if it does.
    @Nullable PublishReply replyIfSkipped() {
        if (missing) {
            return PublishReply.MISSING;
        }
        long[] original = originalReplies;
        if (original == null) {
            return null;
        }
        int commandIndex = commandCount++;
        for (int i = 0; i < original.length; i += 2) {
            if (original[i] == commandIndex) {
                return NumberedEnum.of(PublishReply.class, original[i + 1]);
            }
        }
        return PublishReply.STORED;
    }

    /// The next command of the present entry has happened.
    void recordReply(PublishReply reply) {
        int commandIndex = commandCount++;
        Sender sender = currentSender;
        if (reply != PublishReply.STORED && sender != null) {
            recordedReplies.add((long) commandIndex);
            recordedReplies.add((long) reply.number());
            sender.replies[slot(sender.last)] =
                    recordedReplies.stream().mapToLong(Long::longValue).toArray();
        }
    }

    void clear() {
        senders.clear();
        offset = -1;
        currentSender = null;
    }

    /// ```
    /// count | for each sender, the longest unused first: sender, usedMs, last, and for each of its last entries a list with its length in front
    /// ```
    void write(QueueSnapshot.Writer out) {
        out.put(senders.size());
        senders.forEach(
                (id, sender) -> {
                    out.put(id);
                    out.put(sender.usedMs);
                    out.put(sender.last);
                    for (long[] replies : sender.replies) {
                        out.put(replies.length);
                        for (long value : replies) {
                            out.put(value);
                        }
                    }
                });
    }

    void read(ByteBuffer in) {
        clear();
        for (long left = in.getLong(); left > 0; left--) {
            long id = in.getLong();
            Sender sender = new Sender();
            sender.usedMs = in.getLong();
            sender.last = in.getLong();
            for (int i = 0; i < MAX_IN_FLIGHT; i++) {
                sender.replies[i] = new long[(int) in.getLong()];
                for (int entryOffset = 0; entryOffset < sender.replies[i].length; entryOffset++) {
                    sender.replies[i][entryOffset] = in.getLong();
                }
            }
            senders.put(id, sender);
        }
    }
}
