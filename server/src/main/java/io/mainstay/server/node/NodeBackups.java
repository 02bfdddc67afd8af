package io.mainstay.server.node;

import io.mainstay.cli.VersionCommand;
import io.mainstay.common.HealthChecks;
import io.mainstay.platform.ObjectStore;
import io.mainstay.server.archive.NodeArchive;
import io.mainstay.server.backup.BackupScheduler;
import io.mainstay.server.backup.NodeBackupWriter;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.health.NodeMetrics;
import io.mainstay.server.objectstore.ArchiveSettings;
import io.mainstay.server.objectstore.RetryingObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Starts the parts of a node that copy its data: backups on request, scheduled backups and the log
/// archive. The node closes them with its other parts.
final class NodeBackups {

    private final NodeConfig config;
    private final NodeCore core;
    private final CloseableStack parts;
    private final NodeBackupWriter writer;

    NodeBackups(NodeConfig config, NodeCore core, CloseableStack parts) {
        this.config = config;
        this.core = core;
        this.parts = parts;
        this.writer =
                new NodeBackupWriter(
                        config.dataDir(),
                        core.cluster().name(),
                        VersionCommand.version(),
                        core.groups(),
                        core.journal(),
                        core.platform(),
                        core.services());
        parts.add(writer);
    }

    NodeBackupWriter writer() {
        return writer;
    }

    /// Returns null if no archive is configured.
    ///
    /// @param stop receives the reason why the node must exit
    @Nullable NodeArchive startArchive(NodeMetrics metrics, Consumer<String> stop)
            throws IOException {
        NodeArchive archive = null;
        if (ArchiveSettings.isConfigured(config.values())) {
            archive = new NodeArchive(config.values(), core, core.services(), writer, stop);
            parts.add(archive);
        }
        NodeArchive.register(archive, core.services().get(HealthChecks.class), metrics);
        return archive;
    }

    /// Starts scheduled backups if they are configured. Returns a supplier of the last failure
    /// reason.
    Supplier<String> startScheduler() {
        Optional<BackupScheduler.Plan> plan =
                BackupScheduler.Plan.of(
                        config.values(),
                        core.services()
                                .find(ObjectStore.class)
                                .map(store -> RetryingObjectStore.of(store, core.platform()))
                                .orElse(null),
                        core.groups().clusterId());
        Optional<BackupScheduler> scheduler =
                plan.map(
                        each ->
                                BackupScheduler.start(
                                        each,
                                        core.cluster().name(),
                                        writer,
                                        core.platform().clock(),
                                        core.platform().threads()));
        scheduler.ifPresent(parts::add);
        core.services()
                .get(HealthChecks.class)
                .addNodeCheck(
                        "backup-old",
                        "A scheduled backup is more than six hours overdue",
                        "Search the log for 'backup', and check the destination and the clock.",
                        () -> scheduler.map(BackupScheduler::overdue).orElse(List.of()));
        return () -> scheduler.map(BackupScheduler::failure).orElse("");
    }
}
