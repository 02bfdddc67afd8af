package io.mainstay.packaging;

import io.mainstay.packaging.PackageFileTree.Directory;
import io.mainstay.packaging.PackageFileTree.Entry;
import io.mainstay.packaging.PackageFileTree.Link;
import io.mainstay.packaging.PackageFileTree.LocalFile;
import io.mainstay.packaging.PackageFileTree.Text;

import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/// Writes a [PackageFileTree] as a reproducible tar archive: the same files give the same bytes.
final class TarWriter {

    /// The modification time of every file. An AOT cache is valid only if the jars have the time
    /// that they had when it was created.
    static final Instant MODIFIED_TIME = Instant.parse("2026-01-01T00:00:00Z");

    private TarWriter() {}

    static void gzip(PackageFileTree tree, Path archive) throws IOException {
        try (OutputStream out = gzip(Files.newOutputStream(archive))) {
            write(tree, "", out);
        }
    }

    /// The default level 6 is gzip's. A lower level speeds up test builds.
    static OutputStream gzip(OutputStream to) throws IOException {
        int level = Integer.getInteger("mainstay.package.compression", 6);
        return new BufferedOutputStream(
                new GZIPOutputStream(to, 1 << 16) {
                    {
                        def.setLevel(Math.clamp(level, 1, Deflater.BEST_COMPRESSION));
                    }
                },
                1 << 16);
    }

    /// @param prefix prepended to all names
    /// @param to left open
    static void write(PackageFileTree tree, String prefix, OutputStream to) throws IOException {
        TarArchiveOutputStream out = new TarArchiveOutputStream(to, StandardCharsets.UTF_8.name());
        out.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
        for (Map.Entry<String, Entry> entry : tree.entries().entrySet()) {
            writeEntry(prefix + entry.getKey(), entry.getValue(), out);
        }
        out.finish();
        out.flush();
    }

    private static void writeEntry(String path, Entry entry, TarArchiveOutputStream out)
            throws IOException {
        switch (entry) {
            case Directory(int mode, int owner) -> {
                TarArchiveEntry directory = header(new TarArchiveEntry(path + "/"), mode);
                directory.setIds(owner, owner);
                directory.setNames(owner == 0 ? "root" : "", owner == 0 ? "root" : "");
                out.putArchiveEntry(directory);
            }
            case Link(String target) -> {
                TarArchiveEntry link =
                        header(new TarArchiveEntry(path, TarConstants.LF_SYMLINK), 0777);
                link.setLinkName(target);
                out.putArchiveEntry(link);
            }
            case LocalFile(int mode, Path file) -> {
                TarArchiveEntry copy = header(new TarArchiveEntry(path), mode);
                copy.setSize(Files.size(file));
                out.putArchiveEntry(copy);
                Files.copy(file, out);
            }
            case Text(int mode, byte[] bytes) -> {
                TarArchiveEntry text = header(new TarArchiveEntry(path), mode);
                text.setSize(bytes.length);
                out.putArchiveEntry(text);
                out.write(bytes);
            }
        }
        out.closeArchiveEntry();
    }

    private static TarArchiveEntry header(TarArchiveEntry entry, int mode) {
        entry.setMode(mode);
        entry.setIds(0, 0);
        entry.setNames("root", "root");
        entry.setLastModifiedTime(FileTime.from(MODIFIED_TIME));
        return entry;
    }
}
