package io.mainstay.server.backup;

import io.mainstay.kernel.archive.ArchivePoint;
import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.server.golden.GoldenFormat;
import io.mainstay.server.standby.StandbyState;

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
                            BackupRecordHeader::decode),
                    GoldenFormat.of(
                            "stored/archive-point",
                            ArchivePoint.class,
                            LogArchive.POINT::encode,
                            LogArchive.POINT::decode),
                    GoldenFormat.of(
                            "stored/standby-state",
                            StandbyState.class,
                            StandbyState.CODEC::encode,
                            StandbyState.CODEC::decode));

    private BackupFormats() {}
}
