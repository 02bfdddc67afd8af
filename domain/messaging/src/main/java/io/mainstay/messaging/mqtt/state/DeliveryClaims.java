package io.mainstay.messaging.mqtt.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.messaging.mqtt.command.SessionChange;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/// Remembers which messages of a queue were staged, so that a redelivery after a lost ack is not sent again. A queue has a sparse bitmap of its latest sequences.
///
/// From format level 6, a shared subscription has a bitmap for each node, and the largest one forgets
/// first. So the last claims of a failed node stay, however far the other members advance.
final class DeliveryClaims {
    /// Covers the acks of one consumer that a failed queue leader had not logged.
    private static final int SESSION_WORDS = 64;

    /// For all bitmaps of a shared subscription together.
    private static final int SHARED_WORDS = 8_192;

    private static final int WORD_HEAP_BYTES = 80;

    private static final int NODE_BITS = 20;
    private static final int NODE_MASK = (1 << NODE_BITS) - 1;

    /// @param words in the order in which they are forgotten: a node's by their last claim, others by index
    private record Bitmap(long queue, SequencedMap<Long, Long> words) {}

    /// The bitmaps of nodes have [negative keys][#keyOf].
    private final TreeMap<Long, Bitmap> byOwner = new TreeMap<>();

    private long wordCount;

    /// The words beyond [#SESSION_WORDS] of all owners. The limit on subscriptions bounds the rest.
    private long extraWordCount;

    /// Whether a shared subscription may claim more messages. If its bitmap cannot grow, they must
    /// wait, because forgetting a claim early could deliver a message twice.
    boolean hasRoom(long share, long limitBytes) {
        int words = wordsOf(share);
        return words < SESSION_WORDS
                || words >= SHARED_WORDS
                || extraWordCount * WORD_HEAP_BYTES < limitBytes;
    }

    /// @return false if the message was claimed before
    boolean claim(SessionChange.FromQueue source, boolean isShared) {
        return claim(source, source.owner(), isShared ? SHARED_WORDS : SESSION_WORDS);
    }

    /// Like [#claim], for the member of a shared subscription that is connected to `node`.
    boolean claimAt(int node, SessionChange.FromQueue source) {
        return claim(source, keyOf(source.owner(), node), SHARED_WORDS);
    }

    private boolean claim(SessionChange.FromQueue source, long key, int maxWords) {
        List<Bitmap> all = bitmapsOf(source.owner());
        if (!all.isEmpty() && all.getFirst().queue != source.queue()) {
            remove(source.owner());
            all = List.of();
        }
        long index = source.sequence() / Long.SIZE;
        long bit = 1L << source.sequence();
        int words = 0;
        boolean isNew = true;
        for (Bitmap each : all) {
            words += each.words.size();
            isNew &= (each.words.getOrDefault(index, 0L) & bit) == 0;
        }
        Bitmap own = byOwner.computeIfAbsent(key, _ -> newBitmap(key, source.queue()));
        Long word = own.words.remove(index);
        if (word == null && words >= maxWords) {
            Collections.max(all, Comparator.comparingInt(each -> each.words.size()))
                    .words
                    .pollFirstEntry();
        } else if (word == null) {
            count(words, -1);
            count(words + 1, 1);
        }
        own.words.put(index, word == null ? bit : word | bit);
        return isNew;
    }

    private static long keyOf(long share, int node) {
        return ~(share << NODE_BITS | (node & NODE_MASK));
    }

    private static long ownerOf(long key) {
        return key < 0 ? ~key >> NODE_BITS : key;
    }

    private static Bitmap newBitmap(long key, long queue) {
        return new Bitmap(queue, key < 0 ? new LinkedHashMap<>() : new TreeMap<>());
    }

    private Map<Long, Bitmap> nodeBitmapsOf(long owner) {
        return byOwner.subMap(keyOf(owner, NODE_MASK), true, keyOf(owner, 0), true);
    }

    private List<Bitmap> bitmapsOf(long owner) {
        List<Bitmap> all = new ArrayList<>(nodeBitmapsOf(owner).values());
        if (byOwner.get(owner) instanceof Bitmap common) {
            all.add(common);
        }
        return all;
    }

    private int wordsOf(long owner) {
        return bitmapsOf(owner).stream().mapToInt(each -> each.words.size()).sum();
    }

    void remove(long owner) {
        count(wordsOf(owner), -1);
        byOwner.remove(owner);
        nodeBitmapsOf(owner).clear();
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
            long key = in.number();
            Bitmap bitmap = newBitmap(key, in.number());
            byOwner.put(key, bitmap);
            for (int left = in.count(1); left > 0; left--) {
                bitmap.words.put(in.number(), in.number());
            }
        }
        byOwner.keySet().stream()
                .map(DeliveryClaims::ownerOf)
                .distinct()
                .forEach(owner -> count(wordsOf(owner), 1));
    }
}
