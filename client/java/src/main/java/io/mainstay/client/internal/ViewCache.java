package io.mainstay.client.internal;

import com.google.protobuf.InvalidProtocolBufferException;

import io.mainstay.client.Selector;
import io.mainstay.registry.v1.Update;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// Stores the latest views (snapshots of a service's instances) on disk, one file per service and
/// [Selector]. A client that starts while no node is reachable uses them to find its services.
///
/// A file is replaced atomically by a rename. A corrupt file, or one in another format version, is
/// ignored. Writes are delayed by one second and run on the callback thread, so heartbeats never
/// wait for the disk.
final class ViewCache {
    private static final Logger LOG = LoggerFactory.getLogger(ViewCache.class);

    private static final int MAGIC = 0x4d53_5631;
    private static final int HEADER_BYTES = 4 + 4 + 8 + 2;
    private static final long MAX_BYTES = 64L << 20;
    private static final long WRITE_DELAY_MS = 1_000;

    private final Loop loop;
    private final Callbacks callbacks;
    private final @Nullable Path directory;
    private final String namespace;
    private final Map<Path, Snapshot> pendingWrites = new HashMap<>();

    /// @param savedAtMs the time at which a node last confirmed the view, in Unix ms
    /// @param update a full update
    record Snapshot(String clusterId, long savedAtMs, Update update) {}

    ViewCache(Loop loop, Callbacks callbacks, @Nullable Path directory, String namespace) {
        this.loop = loop;
        this.callbacks = callbacks;
        this.directory = directory;
        this.namespace = namespace;
    }

    void save(String service, Selector selector, Snapshot snapshot) {
        if (directory == null) {
            return;
        }
        if (pendingWrites.isEmpty()) {
            loop.schedule(WRITE_DELAY_MS, this::flush);
        }
        pendingWrites.put(file(directory, service, selector), snapshot);
    }

    /// Starts writing the pending snapshots.
    void flush() {
        Map<Path, Snapshot> now = Map.copyOf(pendingWrites);
        pendingWrites.clear();
        if (!now.isEmpty()) {
            callbacks.run(() -> now.forEach(ViewCache::write));
        }
    }

    Optional<Snapshot> load(String service, Selector selector) {
        if (directory == null) {
            return Optional.empty();
        }
        Path file = file(directory, service, selector);
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new IOException("the file exceeds the max size of a view");
            }
            return Optional.of(parse(ByteBuffer.wrap(Files.readAllBytes(file)), service));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn("Ignoring the cached view of {} in {}: {}", service, file, e.getMessage());
            return Optional.empty();
        }
    }

    private static Snapshot parse(ByteBuffer file, String service) throws IOException {
        if (file.remaining() < HEADER_BYTES || file.getInt() != MAGIC) {
            throw new IOException("not a view cache file");
        }
        int crc = file.getInt();
        if (crc != checksum(file)) {
            throw new IOException("the file is corrupt (checksum mismatch)");
        }
        long savedAtMs = file.getLong();
        byte[] cluster = new byte[file.getShort()];
        file.get(cluster);
        try {
            Update update = Update.parseFrom(file);
            if (!update.getService().equals(ProtoConverter.service(service))) {
                throw new IOException("the file belongs to service " + update.getService());
            }
            return new Snapshot(new String(cluster, StandardCharsets.UTF_8), savedAtMs, update);
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("the file is corrupt (malformed update)", e);
        }
    }

    private static void write(Path file, Snapshot snapshot) {
        byte[] cluster = snapshot.clusterId().getBytes(StandardCharsets.UTF_8);
        byte[] update = snapshot.update().toByteArray();
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + cluster.length + update.length);
        bytes.putInt(MAGIC).putInt(0).putLong(snapshot.savedAtMs());
        bytes.putShort((short) cluster.length).put(cluster).put(update).flip();
        bytes.putInt(4, checksum(bytes.duplicate().position(8)));
        try {
            Path directory = file.toAbsolutePath().getParent();
            if (directory == null) {
                throw new IOException("the file has no parent directory");
            }
            Files.createDirectories(directory);
            Path tempFile = Files.createTempFile(directory, "view", ".new");
            try {
                Files.write(tempFile, bytes.array());
                Files.move(
                        tempFile,
                        file,
                        StandardCopyOption.REPLACE_EXISTING,
                        StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(tempFile);
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Cannot write the view cache file {}: {}", file, e.toString());
        }
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    private Path file(Path directory, String service, Selector selector) {
        // Earlier releases named the home namespace `default`, and their files stay usable.
        String name = (namespace.isEmpty() ? "default" : namespace) + "~" + service;
        if (!selector.equals(Selector.ALL)) {
            String all =
                    new java.util.TreeSet<>(selector.zones())
                            + " "
                            + new TreeMap<>(selector.labels());
            name += "~" + shortDigest(all);
        }
        String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8);
        // Stay below the file system's limit on name length.
        return directory.resolve(
                (encoded.length() > 180 ? encoded.substring(0, 160) + shortDigest(name) : encoded)
                        + ".view");
    }

    private static String shortDigest(String text) {
        try {
            byte[] digest =
                    java.security.MessageDigest.getInstance("SHA-256")
                            .digest(text.getBytes(StandardCharsets.UTF_8));
            return java.util.HexFormat.of().formatHex(digest, 0, 8);
        } catch (java.security.NoSuchAlgorithmException e) {
            throw new AssertionError("Every JVM supports SHA-256", e);
        }
    }
}
