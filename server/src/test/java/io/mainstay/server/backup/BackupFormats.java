package io.mainstay.server.backup;

import io.mainstay.server.golden.GoldenFormat;

import java.util.List;

/// The header of a journal record in a backup, for the golden-byte tests.
public final class BackupFormats {

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                            "stored/backup-record",
                            BackupRecordHeader.class,
                            head ->
                                    BackupRecordHeader.encode(
                                            head.type(),
                                            head.group(),
                                            head.baseOffset(),
                                            head.lastOffset(),
                                            head.epoch()),
                            BackupRecordHeader::decode));

    private BackupFormats() {}
}
