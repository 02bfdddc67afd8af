package io.mainstay.server.backup;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameWriter;
import io.mainstay.server.config.DataDirectory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The files of a data directory that a backup holds as they are: all but the journal, whose records it holds, and what belongs to the process that runs.
final class NodeFiles {

    private static final int PIECE_BYTES = 1 << 20;

    /// Addresses and keys of a cluster's nodes are nothing for another cluster.
    private static final Set<String> NOT_COPIED =
            Set.of(
                    "journal",
                    "history",
                    "lock",
                    "peers",
                    "peer.pem",
                    "authority",
                    "joining",
                    Restore.UNFINISHED);

    private final Path directory;
    private final Set<String> copied = new HashSet<>();

    NodeFiles(Path directory) {
        this.directory = directory;
    }

    /// Names with `/`, sorted, without those that are being written.
    private List<String> names() throws IOException {
        while (true) {
            try {
                return listed();
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException)) {
                    throw e.getCause();
                }
                // A file went while they were listed.
            }
        }
    }

    private List<String> listed() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file).toString().replace('\\', '/'))
                    .filter(name -> !NOT_COPIED.contains(name.split("/")[0]))
                    .filter(name -> !name.startsWith(DataDirectory.DISCARDED))
                    .filter(name -> !name.endsWith(".tmp"))
                    .sorted()
                    .toList();
        }
    }

    boolean hasNew() throws IOException {
        return !copied.containsAll(names());
    }

    /// Copies what was not there before. What goes away meanwhile is not needed any more: something new has taken its place.
    void copyNew(BackupFrameWriter to) throws IOException {
        for (String name : names()) {
            if (copied.add(name)) {
                copy(name, to);
            }
        }
    }

    private void copy(String name, BackupFrameWriter to) throws IOException {
        byte[] encoded = name.getBytes(StandardCharsets.UTF_8);
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        try (FileChannel file = FileChannel.open(directory.resolve(name))) {
            long position = 0;
            do {
                piece.clear();
                while (piece.hasRemaining() && file.read(piece, position + piece.position()) > 0) {}
                piece.flip();
                ByteBuffer head =
                        ByteBuffer.allocate(Short.BYTES + encoded.length + Long.BYTES)
                                .putShort((short) encoded.length)
                                .put(encoded)
                                .putLong(position)
                                .flip();
                to.write(BackupFrame.Type.FILE, head, piece);
                position += piece.limit();
            } while (piece.limit() == PIECE_BYTES);
        } catch (NoSuchFileException gone) {
            return;
        }
    }
}
