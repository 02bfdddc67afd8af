package io.mainstay.server.backup;

import io.mainstay.platform.ObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Keeps backups in the object store, without a local file.
///
/// ```
/// CLUSTER/backup-parts/NAME/00000000 …   the backup file, in parts of 8 MiB
/// CLUSTER/backups/NAME                   its size (8 bytes); written last and deleted first
/// ```
public final class ObjectStoreBackups implements BackupTarget {

    private static final int PART_BYTES = 8 << 20;
    private static final String BACKUPS = "/backups/";
    private static final String PARTS = "/backup-parts/";

    private final ObjectStore store;
    private final String cluster;

    /// Cached until this node changes a backup, because listings are frequent and billed.
    private @Nullable List<String> names;

    /// @param cluster the prefix of the keys
    public ObjectStoreBackups(ObjectStore store, String cluster) {
        this.store = store;
        this.cluster = cluster;
    }

    /// Opens the backup with the key `CLUSTER/backups/NAME`.
    public static InputStream open(ObjectStore store, String key) throws IOException {
        return new PartInput(store, key, ByteBuffer.wrap(store.get(key, 0, Long.BYTES)).getLong());
    }

    private static String partKey(String key, long position) {
        return key.replace(BACKUPS, PARTS)
                + String.format(Locale.ROOT, "/%08d", position / PART_BYTES);
    }

    @Override
    public List<String> names() throws IOException {
        if (names == null) {
            names =
                    store.list(cluster + BACKUPS).stream()
                            .map(key -> key.substring(key.lastIndexOf('/') + 1))
                            .toList();
        }
        return names;
    }

    @Override
    public long create(String prefix, String name, BackupScheduler.Source source)
            throws IOException {
        deleteUnfinished(prefix);
        names = null;
        String key = cluster + BACKUPS + name;
        PartOutput out = new PartOutput(key);
        source.write(out);
        out.uploadPart();
        BackupRestorer.verify(new PartInput(store, key, out.size), key);
        byte[] size = ByteBuffer.allocate(Long.BYTES).putLong(out.size).array();
        store.put(key, size);
        return out.size;
    }

    private void deleteUnfinished(String prefix) throws IOException {
        names = null;
        Set<String> complete = Set.copyOf(names());
        for (String part : store.list(cluster + PARTS + prefix)) {
            String name = part.substring((cluster + PARTS).length()).split("/", -1)[0];
            // Another node's name can start with this one's.
            if (!complete.contains(name) && BackupScheduler.parseTime(prefix, name).isPresent()) {
                store.delete(part);
            }
        }
    }

    @Override
    public void delete(String name) throws IOException {
        names = null;
        store.delete(cluster + BACKUPS + name);
        for (String part : store.list(cluster + PARTS + name + "/")) {
            store.delete(part);
        }
    }

    @Override
    public String toString() {
        return cluster + "/backups";
    }

    private final class PartOutput extends OutputStream {
        private final String key;
        private final ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
        private long size;

        PartOutput(String key) {
            this.key = key;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            for (int done = 0; done < length; ) {
                if (!part.hasRemaining()) {
                    uploadPart();
                }
                int count = Math.min(length - done, part.remaining());
                part.put(bytes, from + done, count);
                done += count;
            }
        }

        void uploadPart() throws IOException {
            store.put(partKey(key, size), Arrays.copyOf(part.array(), part.position()));
            size += part.position();
            part.clear();
        }
    }

    private static final class PartInput extends InputStream {
        private final ObjectStore store;
        private final String key;
        private final long size;
        private InputStream part = InputStream.nullInputStream();
        private long loaded;

        PartInput(ObjectStore store, String key, long size) {
            this.store = store;
            this.key = key;
            this.size = size;
        }

        @Override
        public int read() throws IOException {
            return currentPart().read();
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            return length == 0 ? 0 : currentPart().read(target, from, length);
        }

        private InputStream currentPart() throws IOException {
            if (part.available() == 0 && loaded < size) {
                int length = (int) Math.min(PART_BYTES, size - loaded);
                part = new ByteArrayInputStream(store.get(partKey(key, loaded), 0, length));
                loaded += length;
            }
            return part;
        }
    }
}
