package io.mainstay.server.archive;

import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.platform.ObjectStore;
import io.mainstay.server.objectstore.ArchiveSettings;
import io.mainstay.server.objectstore.DirectoryObjectStore;
import io.mainstay.server.objectstore.ObjectStoreSettings;
import io.mainstay.server.objectstore.S3ObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The configured directory or bucket with the log archives of one or more clusters.
///
/// @param description names it in messages
public record ArchiveStore(ObjectStore objects, String description) implements AutoCloseable {

    /// Connects to nothing.
    ///
    /// @throws IOException with a user-facing message if no archive is configured
    public static ArchiveStore open(SettingValues settings) throws IOException {
        if (settings.isOn(ArchiveSettings.OBJECT_STORE)) {
            return new ArchiveStore(
                    ObjectStoreSettings.open(settings).orElseThrow(), "the object store");
        }
        return settings.path(ArchiveSettings.DIRECTORY)
                .map(path -> path.toAbsolutePath().normalize())
                .map(path -> new ArchiveStore(new DirectoryObjectStore(path), path.toString()))
                .orElseThrow(
                        () ->
                                new IOException(
                                        "No log archive is configured: set archive.directory or archive.object-store as on the cluster that writes it"));
    }

    public LogArchive of(String cluster) {
        return new LogArchive(objects, cluster);
    }

    /// Returns the ids of the clusters that have an archive here; at least one.
    public List<String> clusters() throws IOException {
        List<String> clusters = LogArchive.clusters(objects);
        if (clusters.isEmpty()) {
            throw new IOException("There is no log archive in " + description);
        }
        return clusters;
    }

    /// Returns the archive of the named cluster, or else of the only one that no standby has replaced.
    public LogArchive select(@Nullable String cluster) throws IOException {
        List<String> all = clusters();
        if (cluster != null) {
            if (!all.contains(cluster)) {
                throw new IOException(
                        "There is no log archive of cluster '%s' in %s (available: %s)"
                                .formatted(cluster, description, String.join(", ", all)));
            }
            return of(cluster);
        }
        List<String> current = new ArrayList<>();
        for (String each : all) {
            if (all.size() == 1 || new PromotionMarkers(of(each)).outcome() == null) {
                current.add(each);
            }
        }
        if (current.size() != 1) {
            throw new IOException(
                    "There are log archives of %d clusters in %s: choose one with --cluster; 'mainstay restore --list' shows them"
                            .formatted(all.size(), description));
        }
        return of(current.getFirst());
    }

    @Override
    public void close() {
        if (objects instanceof S3ObjectStore client) {
            client.close();
        }
    }
}
