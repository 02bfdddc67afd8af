package io.mainstay.server.backup;

import io.mainstay.common.setting.SettingValues;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;
import io.mainstay.platform.real.Directories;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Creates backups at configured hours of the day and keeps the newest ones. The file names record
/// when the last backup was created. So a node that was down at the hour catches up when it starts,
/// and the first backup is created immediately.
///
/// A file gets its final name only after it is written, synced and read back, so every file with
/// such a name is a complete backup.
public final class BackupScheduler implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(10);
    private static final String PARTIAL_SUFFIX = ".part";
    private static final int BUFFER_BYTES = 1 << 20;
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmssX");

    /// @param directory the backup directory; created if missing
    /// @param hours the hours of the day at which a backup is due, 0 to 23, in `zone`
    /// @param keep the number of backups to retain, at least 1
    public record Plan(Path directory, SortedSet<Integer> hours, int keep, ZoneId zone) {

        /// Reads the plan from the settings; empty if scheduled backups are off.
        public static Optional<Plan> of(SettingValues settings) {
            SortedSet<Integer> hours = new TreeSet<>();
            settings.list("backup.hours").forEach(hour -> hours.add(Integer.valueOf(hour)));
            return settings.path("backup.folder")
                    .map(
                            directory ->
                                    new Plan(
                                            directory.toAbsolutePath(),
                                            hours,
                                            settings.intValue("backup.keep"),
                                            ZoneId.systemDefault()));
        }
    }

    /// Writes one backup.
    @FunctionalInterface
    public interface Source {
        /// @throws IOException with a user-facing message
        void write(OutputStream to) throws IOException;
    }

    private final Plan plan;
    private final Source source;
    private final Clock clock;
    private final String prefix;
    private volatile String failure = "";
    private Instant nextAttempt = Instant.MIN;
    private Threads.Handle task = () -> {};

    /// @param node the node name, used in the prefix of the file names
    BackupScheduler(Plan plan, String node, Source source, Clock clock) {
        this.plan = plan;
        this.source = source;
        this.clock = clock;
        this.prefix = "mainstay-" + node.replaceAll("[^\\p{L}\\p{N}._-]", "_") + "-";
    }

    /// Starts the periodic check.
    public static BackupScheduler start(
            Plan plan, String node, NodeBackupWriter writer, Clock clock, Threads threads) {
        BackupScheduler schedule =
                new BackupScheduler(plan, node, to -> writer.write(to, false), clock);
        schedule.task = threads.every("mainstay-backups", CHECK_INTERVAL, schedule::runIfDue);
        return schedule;
    }

    /// Returns the reason why the last due backup failed, as a message fragment; empty if it
    /// succeeded.
    public String failure() {
        return failure;
    }

    void runIfDue() {
        Instant now = Instant.ofEpochMilli(clock.wallMs());
        if (now.isBefore(nextAttempt)) {
            return;
        }
        try {
            Directories.create(plan.directory());
            List<Path> backups = listBackups();
            if (backups.isEmpty() || createdAt(backups.getLast()).isBefore(lastDue(now))) {
                removePartialFiles();
                Path file = createBackup(now);
                LOG.info("Created backup {} ({} bytes)", file, Files.size(file));
                removeOld();
            }
            failure = "";
        } catch (IOException | RuntimeException e) {
            failure = String.valueOf(e.getMessage());
            nextAttempt = now.plus(RETRY_DELAY);
            LOG.warn("Scheduled backup to {} failed: {}", plan.directory(), failure);
        }
    }

    /// Returns the most recent scheduled time.
    private Instant lastDue(Instant now) {
        ZonedDateTime hour = now.atZone(plan.zone()).truncatedTo(ChronoUnit.HOURS);
        while (!plan.hours().contains(hour.getHour())) {
            hour = hour.minusHours(1);
        }
        return hour.toInstant();
    }

    private Path createBackup(Instant now) throws IOException {
        Path partial =
                Files.createTempFile(
                        plan.directory(),
                        prefix,
                        PARTIAL_SUFFIX,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
        try {
            try (FileChannel file = FileChannel.open(partial, Set.of(StandardOpenOption.WRITE));
                    OutputStream to =
                            new BufferedOutputStream(
                                    Channels.newOutputStream(file), BUFFER_BYTES)) {
                source.write(to);
                to.flush();
                file.force(true);
            }
            try (InputStream written =
                    new BufferedInputStream(Files.newInputStream(partial), BUFFER_BYTES)) {
                BackupRestorer.verify(written, partial.toString());
            }
            Path target =
                    plan.directory()
                            .resolve(
                                    prefix
                                            + TIMESTAMP_FORMAT.format(now.atZone(ZoneOffset.UTC))
                                            + ".backup");
            Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
            // The rename must be durable before older backups are deleted.
            Directories.syncParent(target);
            return target;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /// Deletes the incomplete backups that a killed process of this node left behind.
    private void removePartialFiles() throws IOException {
        // Another node's name can start with this one's, so match the whole file name.
        Pattern name =
                Pattern.compile(Pattern.quote(prefix) + "[0-9]+" + Pattern.quote(PARTIAL_SUFFIX));
        try (Stream<Path> files = Files.list(plan.directory())) {
            for (Path file : files.toList()) {
                if (name.matcher(file.getFileName().toString()).matches()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    private void removeOld() throws IOException {
        List<Path> backups = listBackups();
        for (Path old : backups.subList(0, Math.max(0, backups.size() - plan.keep()))) {
            Files.deleteIfExists(old);
        }
    }

    /// Lists this node's backups, oldest first. Ignores other files in the directory.
    private List<Path> listBackups() throws IOException {
        try (Stream<Path> files = Files.list(plan.directory())) {
            return files.filter(file -> parseTime(file).isPresent())
                    .sorted(Comparator.comparing(BackupScheduler.this::createdAt))
                    .toList();
        }
    }

    private Instant createdAt(Path file) {
        return parseTime(file).orElseThrow();
    }

    private Optional<Instant> parseTime(Path file) {
        String name = file.getFileName().toString();
        if (!name.startsWith(prefix) || !name.endsWith(".backup")) {
            return Optional.empty();
        }
        try {
            String time = name.substring(prefix.length(), name.length() - ".backup".length());
            return Optional.of(ZonedDateTime.parse(time, TIMESTAMP_FORMAT).toInstant());
        } catch (java.time.DateTimeException notATimestamp) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
