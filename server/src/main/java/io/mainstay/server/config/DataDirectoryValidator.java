package io.mainstay.server.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Checks whether a node can store its data in the configured directory.
public final class DataDirectoryValidator {

    /// The marker file that exists while a restore is unfinished.
    public static final String RESTORE_UNFINISHED = "restore-unfinished";

    /// The file with the addresses of the node that ran last.
    public static final String LISTENERS_FILE = "listeners.json";

    /// The prefix of the timestamped directories that hold discarded data. Nothing reads them.
    public static final String DISCARDED_PREFIX = "discarded-";

    /// The marker file of a node whose cluster a standby has replaced.
    public static final String SUPERSEDED = "superseded";

    /// The directory with the files of a standby.
    public static final String STANDBY = "standby";

    /// Exists until a standby's replicas belong to a new cluster.
    public static final String STANDBY_STATE = STANDBY + "/state";

    private DataDirectoryValidator() {}

    /// Returns an error message that names the key, the path and the problem; empty if the
    /// directory is usable. Creates nothing.
    public static Optional<String> findProblem(Path directory) {
        Path target = directory.toAbsolutePath().normalize();
        Path existing = target;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            return Optional.of("data.dir: %s is a file, not a directory".formatted(existing));
        }
        if (Files.exists(target.resolve(RESTORE_UNFINISHED))) {
            return Optional.of(
                    "data.dir: a restore into %s did not finish: repeat the same 'mainstay restore', or delete the directory"
                            .formatted(target));
        }
        if (Files.exists(target.resolve(STANDBY_STATE))) {
            return Optional.of(
                    "data.dir: %s is a standby: 'mainstay start' continues to follow its archive, and 'mainstay promote' makes it a node"
                            .formatted(target));
        }
        String user = System.getProperty("user.name");
        Path lock = target.resolve("lock");
        if (Files.exists(lock) && !Files.isWritable(lock)) {
            return Optional.of(
                    "data.dir: %s is not writable by user %s; another user has started a node there"
                            .formatted(lock, user));
        }
        if (Files.isWritable(existing) && Files.isExecutable(existing)) {
            return Optional.empty();
        }
        return Optional.of(
                existing.equals(target)
                        ? "data.dir: %s is not writable by user %s".formatted(target, user)
                        : "data.dir: cannot create %s: user %s has no write access to %s"
                                .formatted(target, user, existing));
    }
}
