package io.mainstay.rocketmq.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/// An immutable file with the keys of all messages in a span of offsets.
///
/// ```
/// file   pages of up to 255 ascending entries, each followed by a checksum (8 bytes)
/// entry  hash of the key (40 bits) | offset - from (24 bits)
/// ```
/// A checksum also covers the file's name and the page's number. Another format needs another name.
///
/// @param partition its id
record KeyIndexFile(long partition, long from, long to, int entries) {
    static final String DIRECTORY = "rocketmq-index";
    static final long MAX_OFFSETS = 1 << 24;

    private static final int PAGE_ENTRIES = 255;
    private static final Pattern NAME =
            Pattern.compile("(\\d{1,18})-(\\d{1,18})-(\\d{1,18})-(\\d{1,7})\\.keys");

    /// FNV-1a, with the bits of the offset cleared.
    static long hash(String key) {
        long hash = 0xCBF29CE484222325L;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ key.charAt(i)) * 0x100000001B3L;
        }
        return (hash ^ (hash << 32)) & -MAX_OFFSETS;
    }

    static @Nullable KeyIndexFile parse(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? new KeyIndexFile(
                        Long.parseLong(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        Integer.parseInt(parts.group(4)))
                : null;
    }

    String path() {
        return DIRECTORY + "/" + partition + "-" + from + "-" + to + "-" + entries + ".keys";
    }

    private int pages() {
        return Math.ceilDiv(entries, PAGE_ENTRIES);
    }

    private int entriesOf(int page) {
        return Math.min(PAGE_ENTRIES, entries - page * PAGE_ENTRIES);
    }

    private long checksum(int page, ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update((path() + page).getBytes(UTF_8));
        crc.update(content);
        return crc.getValue();
    }

    void write(Disk disk, long[] sorted) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((entries + pages()) * Long.BYTES);
        for (int page = 0; page < pages(); page++) {
            ByteBuffer content = bytes.slice(bytes.position(), entriesOf(page) * Long.BYTES);
            content.asLongBuffer().put(sorted, page * PAGE_ENTRIES, entriesOf(page));
            bytes.position(bytes.position() + content.remaining()).putLong(checksum(page, content));
        }
        try (Disk.File file = disk.open(path(), true)) {
            file.write(bytes.flip(), 0);
        }
    }

    private long[] readPage(Disk.File file, int page) throws IOException {
        long[] found = new long[entriesOf(page)];
        int length = found.length * Long.BYTES;
        ByteBuffer bytes = ByteBuffer.allocate(length + Long.BYTES);
        if (file.read(bytes, page * (PAGE_ENTRIES + 1L) * Long.BYTES) < bytes.capacity()
                || bytes.getLong(length) != checksum(page, bytes.slice(0, length))) {
            throw new IOException("page " + page + " is incomplete or corrupt");
        }
        bytes.flip().asLongBuffer().get(found);
        return found;
    }

    /// Returns the entries from `min` up to and including `max`.
    long[] read(Disk disk, long min, long max) throws IOException {
        LongStream.Builder found = LongStream.builder();
        try (Disk.File file = disk.open(path(), false)) {
            int low = 0;
            for (int high = pages() - 1; low < high; ) {
                int middle = (low + high) >>> 1;
                if (readPage(file, middle)[PAGE_ENTRIES - 1] < min) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            for (int page = low; page < pages(); page++) {
                for (long entry : readPage(file, page)) {
                    if (entry > max) {
                        return found.build().toArray();
                    }
                    if (entry >= min) {
                        found.add(entry);
                    }
                }
            }
        }
        return found.build().toArray();
    }
}
