package io.mainstay.server.backup;

import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.tier.DeletionHolds;
import io.mainstay.kernel.timer.RetentionClock;
import io.mainstay.platform.Clock;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.Threads;
import io.mainstay.server.objectstore.ObjectStoreSettings;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.OutputStream;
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
import java.util.SortedSet;
import java.util.TreeSet;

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
    private static final Duration HOLD_RENEWAL = Duration.ofHours(1);
    public static final Duration HOLD_DURATION = Duration.ofDays(30);
    private static final Duration MAX_DELAY = Duration.ofHours(6);
    public static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmssX");

    /// @param holds protects the remote segments that backups refer to; null without an object store
    /// @param hours the hours of the day at which a backup is due, 0 to 23, in `zone`
    /// @param keep the number of backups to retain, at least 1
    public record Plan(
            BackupTarget target,
            @Nullable DeletionHolds holds,
            SortedSet<Integer> hours,
            int keep,
            ZoneId zone) {

        /// Reads the plan from the settings; empty if scheduled backups are off.
        public static Optional<Plan> of(
                SettingValues settings, @Nullable ObjectStore store, String cluster) {
            SortedSet<Integer> hours = new TreeSet<>();
            settings.list("backup.hours").forEach(hour -> hours.add(Integer.valueOf(hour)));
            Optional<BackupTarget> target =
                    store != null && settings.isOn(ObjectStoreSettings.BACKUPS)
                            ? Optional.of(new ObjectStoreBackups(store, cluster))
                            : settings.path("backup.folder")
                                    .map(
                                            directory ->
                                                    new DirectoryBackups(
                                                            directory.toAbsolutePath(), cluster));
            DeletionHolds holds = store == null ? null : new DeletionHolds(store, cluster);
            return target.map(
                    place ->
                            new Plan(
                                    place,
                                    holds,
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
    private volatile @Nullable Instant newest;
    private final long startNanos;
    private Instant nextAttempt = Instant.MIN;
    private Instant nextHoldRenewal = Instant.MIN;
    private Threads.Handle task = () -> {};

    /// @param node the node name, used in the prefix of the file names
    BackupScheduler(Plan plan, String node, Source source, Clock clock) {
        this.plan = plan;
        this.source = source;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.prefix = "mainstay-" + node.replaceAll("[^\\p{L}\\p{N}._-]", "_") + "-";
    }

    /// Starts the periodic check.
    public static BackupScheduler start(
            Plan plan, String node, NodeBackupWriter writer, Clock clock, Threads threads) {
        BackupScheduler schedule =
                new BackupScheduler(plan, node, to -> writer.write(to, false, false), clock);
        schedule.task = threads.every("mainstay-backups", CHECK_INTERVAL, schedule::runIfDue);
        return schedule;
    }

    /// Returns the reason why the last due backup failed, as a message fragment; empty if it
    /// succeeded.
    public String failure() {
        return failure;
    }

    /// Describes the newest backup if a later one is long overdue, whether it fails or hangs. Any thread.
    public List<String> overdue() {
        Instant last = newest;
        boolean isOverdue =
                clock.nanoTime() - startNanos > MAX_DELAY.toNanos()
                        && (last == null
                                || last.isBefore(
                                        lastDue(
                                                Instant.ofEpochMilli(clock.wallMs())
                                                        .minus(MAX_DELAY))));
        return isOverdue
                ? List.of(
                        last == null
                                ? "none is known"
                                : "the newest is from " + last.truncatedTo(ChronoUnit.SECONDS))
                : List.of();
    }

    void runIfDue() {
        Instant now = Instant.ofEpochMilli(clock.wallMs());
        renewHold(now);
        if (!clock.isTrusted() || isWaiting(now, nextAttempt)) {
            return;
        }
        try {

            List<String> backups = listUntil(now);
            newest = backups.isEmpty() ? null : createdAt(backups.getLast());
            if (backups.isEmpty() || createdAt(backups.getLast()).isBefore(lastDue(now))) {
                String name =
                        prefix + TIMESTAMP_FORMAT.format(now.atZone(ZoneOffset.UTC)) + ".backup";
                long bytes = plan.target().create(prefix, name, source);
                newest = now;
                LOG.info("Created backup {}/{} ({} bytes)", plan.target(), name, bytes);
                if (clock.retentionMs() > now.toEpochMilli() - RetentionClock.MIN_GAP_MS) {
                    removeOld(now);
                }
                renewHold(now);
            }

            failure = "";
        } catch (IOException | RuntimeException e) {
            failure = String.valueOf(e.getMessage());
            nextAttempt = now.plus(RETRY_DELAY);
            LOG.warn("Scheduled backup to {} failed: {}", plan.target(), failure);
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

    /// Keeps the remote segments that were in use when the oldest backup was created.
    private void renewHold(Instant now) {
        DeletionHolds holds = plan.holds();
        if (holds == null || !clock.isTrusted() || isWaiting(now, nextHoldRenewal)) {
            return;
        }
        try {
            List<String> backups = listBackups();
            if (!backups.isEmpty()) {
                holds.place(
                        prefix + "backups",
                        createdAt(backups.getFirst()).minus(MAX_CLOCK_SKEW).toEpochMilli(),
                        now.plus(HOLD_DURATION).toEpochMilli());
                nextHoldRenewal = now.plus(HOLD_RENEWAL);
            }
        } catch (IOException e) {
            nextHoldRenewal = now.plus(RETRY_DELAY);
            LOG.warn(
                    "Cannot protect the remote segments of backups from deletion: {}",
                    e.getMessage());
        }
    }

    /// No wait is longer than an hour, unless the clock has stepped back.
    private static boolean isWaiting(Instant now, Instant until) {
        return now.isBefore(until) && !now.plus(HOLD_RENEWAL).isBefore(until);
    }

    /// Omits backups that are dated in the future. Either their clock was wrong or this one is, so they
    /// neither replace a backup nor are deleted.
    private List<String> listUntil(Instant now) throws IOException {
        return listBackups().stream()
                .filter(name -> createdAt(name).isBefore(now.plus(MAX_CLOCK_SKEW)))
                .toList();
    }

    private void removeOld(Instant now) throws IOException {
        List<String> backups = listUntil(now);
        for (String old : backups.subList(0, Math.max(0, backups.size() - plan.keep()))) {
            plan.target().delete(old);
        }
    }

    /// Lists this node's backups, oldest first. Ignores other files in the directory.
    private List<String> listBackups() throws IOException {
        return plan.target().names().stream()
                .filter(name -> parseTime(prefix, name).isPresent())
                .sorted(Comparator.comparing(this::createdAt))
                .toList();
    }

    private Instant createdAt(String name) {
        return parseTime(prefix, name).orElseThrow();
    }

    static Optional<Instant> parseTime(String prefix, String name) {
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
