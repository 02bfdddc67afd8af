package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.SourceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;

/// Copies the records of one partition to consecutive offsets from 0. It first compares those that
/// the target has, so it continues an interrupted copy, and never appends to other records.
final class PartitionCopier {

    private static final int BATCH_RECORDS = 1_000;
    private static final int BATCH_CHARS = 1 << 20;

    /// An estimate of the JSON around a header.
    private static final int HEADER_CHARS = 50;

    private static final List<String> CONTENT =
            List.of("partition", "timeMs", "key", "keyEncoding", "payload", "encoding", "headers");

    private final AdminClient target;
    private final String targetPath;
    private final int partition;
    private final List<Map<String, @Nullable Object>> batch = new ArrayList<>();
    private long batchChars;

    /// The target offset of the next record.
    private long nextOffset;

    private long copied;

    PartitionCopier(AdminClient target, String targetPath, int partition) {
        this.target = target;
        this.targetPath = targetPath;
        this.partition = partition;
    }

    /// @param mayAppend false to only compare
    /// @param offsets has offsets of the source as keys, and receives those of the target as values
    void copy(RecordPager source, boolean mayAppend, NavigableMap<Long, Long> offsets) {
        RecordPager existing = new RecordPager(target, targetPath, partition);
        Long untranslated = offsets.ceilingKey(Long.MIN_VALUE);
        while (SourceOption.read(source::next) instanceof Map<?, ?> record) {
            while (untranslated != null && untranslated <= CliJson.number(record, "offset")) {
                offsets.put(untranslated, nextOffset);
                untranslated = offsets.higherKey(untranslated);
            }
            Map<?, ?> present = existing.next();
            if (present == null && mayAppend) {
                append(record);
            } else if (present == null
                    || CliJson.number(present, "offset") != nextOffset
                    || !contentOf(present).equals(contentOf(record))) {
                throw foreignRecords(nextOffset);
            } else {
                nextOffset++;
            }
        }
        flush();
        if (untranslated != null) {
            offsets.tailMap(untranslated, true).replaceAll((_, _) -> nextOffset);
        }
    }

    private void append(Map<?, ?> record) {
        if (Objects.equals(record.get("truncated"), true)) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the record at offset %s of partition %d has a key, value or headers above 4 MiB, or more than 1,000 headers: copy this topic with MirrorMaker"
                            .formatted(record.get("offset"), partition));
        }
        long chars = length(record.get("key")) + length(record.get("payload"));
        for (Object header : CliJson.list(record, "headers")) {
            chars +=
                    HEADER_CHARS
                            + length(CliJson.member(header, "name"))
                            + length(CliJson.member(header, "value"));
        }
        if (batch.size() == BATCH_RECORDS || batchChars + chars > BATCH_CHARS) {
            flush();
        }
        batch.add(contentOf(record));
        batchChars += chars;
        nextOffset++;
    }

    private static int length(@Nullable Object field) {
        return field instanceof String text ? text.length() : 0;
    }

    private static Map<String, @Nullable Object> contentOf(Map<?, ?> record) {
        Map<String, @Nullable Object> content = new HashMap<>();
        CONTENT.forEach(field -> content.put(field, record.get(field)));
        return content;
    }

    private void flush() {
        if (batch.isEmpty()) {
            return;
        }
        long expected = nextOffset - batch.size();
        for (Object result :
                CliJson.list(
                        target.post(targetPath + "/records", Map.of("records", batch)), "items")) {
            if (CliJson.member(result, "error") instanceof String error) {
                throw new CliException(
                        ExitCode.FAILED,
                        "cannot write to partition " + partition + ": " + TextTable.text(error));
            }
            if (CliJson.number(result, "offset") != expected) {
                throw foreignRecords(expected);
            }
            expected++;
        }
        copied += batch.size();
        batch.clear();
        batchChars = 0;
    }

    private CliException foreignRecords(long offset) {
        return new CliException(
                ExitCode.CONFLICT,
                "the topic exists here, and differs from the source at offset %d of partition %d. Stop its clients and delete it, or choose another name with --as"
                        .formatted(offset, partition));
    }

    /// Returns the number of the source's records.
    long total() {
        return nextOffset;
    }

    long copied() {
        return copied;
    }
}
