package io.mainstay.server.archive;

import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.platform.Disk;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.config.DataDirectoryValidator;
import io.mainstay.server.objectstore.ArchiveSettings;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/// Stops a node whose cluster a standby replaces. At the request it freezes the node, so that the
/// last cut has every acknowledged write, and marks its directory, so that it never serves again even
/// without the archive. Once the standby has taken over, the node exits. Confined to one thread.
public final class PromotionWatch {
    private static final Logger LOG = LoggerFactory.getLogger(PromotionWatch.class);

    private static final String FILE = DataDirectoryValidator.SUPERSEDED;

    private final PromotionMarkers markers;
    private final RaftGroups groups;
    private final Disk disk;
    private final Consumer<String> stop;
    private boolean isMarked;

    /// @param stop receives the reason why the node must exit
    PromotionWatch(PromotionMarkers markers, RaftGroups groups, Disk disk, Consumer<String> stop) {
        this.markers = markers;
        this.groups = groups;
        this.disk = disk;
        this.stop = stop;
    }

    /// Checks a data directory before its node starts. An unreachable archive does not stop it.
    ///
    /// @throws IOException with a user-facing message if a standby has replaced its cluster
    public static void requireNotSuperseded(Path directory, SettingValues settings)
            throws IOException {
        if (!Files.exists(directory.resolve(NodeIdentity.FILE))) {
            return;
        }
        Disk disk = RealPlatform.at(directory).disk();
        String cluster = NodeIdentity.read(disk).clusterId();
        if (!disk.exists(FILE) && ArchiveSettings.isConfigured(settings)) {
            try (ArchiveStore store = ArchiveStore.open(settings)) {
                if (isRequested(new PromotionMarkers(store.of(cluster)))) {
                    mark(disk);
                }
            }
        }
        if (disk.exists(FILE)) {
            throw new IOException(describe(cluster, disk));
        }
    }

    private static boolean isRequested(PromotionMarkers markers) {
        try {
            return markers.requester() != null;
        } catch (IOException e) {
            LOG.warn("Cannot check the log archive for a promoted standby: {}", e.getMessage());
            return false;
        }
    }

    private static void mark(Disk disk) throws IOException {
        disk.open(FILE, true).close();
        disk.syncDirectory("");
    }

    private static String describe(String cluster, Disk disk) {
        return "A standby was promoted in place of cluster %s, so this node no longer serves. Make it a standby with 'mainstay restore --follow' on an empty directory. Only if the promotion was abandoned, delete archive/%s/promotion in the archive, and %s on every node"
                .formatted(cluster, cluster, disk.describe(FILE));
    }

    void poll() {
        try {
            if (!groups.isFrozen() && markers.requester() == null) {
                return;
            }
            groups.freeze();
            markOnce();
            if (markers.outcome() != null) {
                stop.accept(describe(groups.clusterId(), disk));
            }
        } catch (IOException e) {
            LOG.debug("Cannot check the log archive for a promoted standby", e);
        }
    }

    private void markOnce() {
        if (!isMarked) {
            LOG.warn("A standby is being promoted: this node has stopped serving clients");
            try {
                mark(disk);
                isMarked = true;
            } catch (IOException e) {
                LOG.warn("Cannot write {}: {}", disk.describe(FILE), e.toString());
            }
        }
    }
}
