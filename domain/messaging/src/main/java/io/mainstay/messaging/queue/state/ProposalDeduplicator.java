package io.mainstay.messaging.queue.state;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.StoredInput;
import io.mainstay.common.StoredLength;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// Deduplicates numbered log entries and caches their replies. An entry that its sender retries is
/// applied once, and never before the sender's earlier entries.
///
/// Replicated state. A sender is evicted after [#IDLE_TIMEOUT_MS] of log time without an entry; no
/// sender retries that late. If there are too many senders, the least recently used one is evicted.
final class ProposalDeduplicator {

    static final int MAX_SENDERS = 4_096;
    static final long IDLE_TIMEOUT_MS = 60L * 60 * 1_000;

    /// The number of entries that a sender may have in flight. The replies of this many entries are
    /// cached.
    static final int MAX_IN_FLIGHT = 4;

    /// The least recently used sender first.
    private final LinkedHashMap<Long, Sender> senders = new LinkedHashMap<>();

    /// The offset of the latest numbered entry. `missing` and `originalReplies` determine how its
    /// other commands are handled.
    private long offset = -1;

    private boolean missing;

    /// The cached replies if the current entry is a duplicate; `null` if it is new.
    private long @Nullable [] originalReplies;

    /// The current entry's replies, recorded for a later duplicate.
    private final List<Long> recordedReplies = new ArrayList<>();

    /// The current entry's sender, and the number of its commands so far.
    private @Nullable Sender currentSender;

    private int commandCount;

    private static final class Sender {
        long usedMs;
        long last;

        /// The replies of the latest entries, by number modulo [#MAX_IN_FLIGHT]. Holds pairs of
        /// command index and reply, only for replies other than `STORED`.
        final long[][] replies = new long[MAX_IN_FLIGHT][0];
    }

    /// Starts the numbered entry at this offset.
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
                && (senders.size() >= MAX_SENDERS
                        || timeMs - senders.firstEntry().getValue().usedMs >= IDLE_TIMEOUT_MS)) {
            senders.pollFirstEntry();
        }
    }

    /// Returns whether the entry at this offset is numbered.
    boolean isNumbered(long entryOffset) {
        return entryOffset == offset;
    }

    /// Returns the reply for the current entry's next command if it must be skipped; `null` if it
    /// must be applied.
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

    /// Records the reply of the current entry's next command, which was applied.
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
    /// count | for each sender, least recently used first: sender, usedMs, last, and a length-prefixed list for each of its latest entries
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

    void read(StoredInput in) {
        clear();
        for (long left = in.getLong(); left > 0; left--) {
            long id = in.getLong();
            Sender sender = new Sender();
            sender.usedMs = in.getLong();
            sender.last = in.getLong();
            for (int i = 0; i < MAX_IN_FLIGHT; i++) {
                sender.replies[i] = new long[StoredLength.readLongCount(in)];
                for (int entryOffset = 0; entryOffset < sender.replies[i].length; entryOffset++) {
                    sender.replies[i][entryOffset] = in.getLong();
                }
            }
            senders.put(id, sender);
        }
    }
}
