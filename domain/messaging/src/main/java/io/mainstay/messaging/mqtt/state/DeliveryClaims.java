package io.mainstay.messaging.mqtt.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.messaging.mqtt.command.SessionChange;

import java.util.TreeMap;

/// Remembers which messages of a queue were staged, so that a redelivery after a lost ack is not sent again. A queue has a sparse bitmap of its latest sequences.
final class DeliveryClaims {
    /// Covers the acks of one consumer that a failed queue leader had not logged.
    private static final int SESSION_WORDS = 64;

    /// Covers the progress of the other members until the messages of a failed node are requeued.
    private static final int SHARED_WORDS = 8_192;

    private static final int WORD_HEAP_BYTES = 80;

    private record Bitmap(long queue, TreeMap<Long, Long> words) {}

    private final TreeMap<Long, Bitmap> byOwner = new TreeMap<>();
    private long wordCount;

    /// The words beyond [#SESSION_WORDS] of all bitmaps. The limit on subscriptions bounds the rest.
    private long extraWordCount;

    /// Whether a shared subscription may claim more messages. If its bitmap cannot grow, they must
    /// wait, because forgetting a claim early could deliver a message twice.
    boolean hasRoom(long share, long limitBytes) {
        Bitmap bitmap = byOwner.get(share);
        return bitmap == null
                || bitmap.words.size() < SESSION_WORDS
                || bitmap.words.size() >= SHARED_WORDS
                || extraWordCount * WORD_HEAP_BYTES < limitBytes;
    }

    /// @return false if the message was claimed before
    boolean claim(SessionChange.FromQueue source, boolean isShared) {
        Bitmap bitmap = byOwner.get(source.owner());
        if (bitmap == null || bitmap.queue != source.queue()) {
            remove(source.owner());
            bitmap = new Bitmap(source.queue(), new TreeMap<>());
            byOwner.put(source.owner(), bitmap);
        }
        long index = source.sequence() / Long.SIZE;
        long bit = 1L << source.sequence();
        long word = bitmap.words.getOrDefault(index, 0L);
        if (word == 0) {
            int maxWords = isShared ? SHARED_WORDS : SESSION_WORDS;
            if (bitmap.words.size() >= maxWords) {
                bitmap.words.pollFirstEntry();
            } else {
                wordCount++;
                extraWordCount += bitmap.words.size() >= SESSION_WORDS ? 1 : 0;
            }
        }
        bitmap.words.put(index, word | bit);
        return (word & bit) == 0;
    }

    void remove(long owner) {
        Bitmap removed = byOwner.remove(owner);
        if (removed != null) {
            count(removed.words.size(), -1);
        }
    }

    private void count(int words, int sign) {
        wordCount += (long) sign * words;
        extraWordCount += (long) sign * Math.max(0, words - SESSION_WORDS);
    }

    void clear() {
        byOwner.clear();
        wordCount = 0;
        extraWordCount = 0;
    }

    long bytes() {
        return wordCount * WORD_HEAP_BYTES;
    }

    void write(FieldWriter out, Runnable endOfItem) {
        out.number(byOwner.size());
        byOwner.forEach(
                (owner, bitmap) -> {
                    out.number(owner).number(bitmap.queue).number(bitmap.words.size());
                    bitmap.words.forEach((index, word) -> out.number(index).number(word));
                    endOfItem.run();
                });
    }

    void read(FieldReader in) {
        for (int owners = in.count(1); owners > 0; owners--) {
            TreeMap<Long, Long> words = new TreeMap<>();
            byOwner.put(in.number(), new Bitmap(in.number(), words));
            for (int left = in.count(1); left > 0; left--) {
                words.put(in.number(), in.number());
            }
            count(words.size(), 1);
        }
    }
}
