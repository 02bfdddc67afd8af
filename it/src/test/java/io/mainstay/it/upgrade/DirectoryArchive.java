package io.mainstay.it.upgrade;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// Packs a directory into one small file. Journal segments are mostly zeros, and only a second
/// compression pass makes them small.
final class DirectoryArchive {

    private DirectoryArchive() {}

    static void write(Path directory, Path archive) throws IOException {
        try (OutputStream file = Files.newOutputStream(archive);
                ZipOutputStream out = new ZipOutputStream(new GZIPOutputStream(file));
                Stream<Path> all = Files.walk(directory)) {
            List<Path> files = all.filter(Files::isRegularFile).sorted().toList();
            for (Path one : files) {
                out.putNextEntry(new ZipEntry(directory.relativize(one).toString()));
                Files.copy(one, out);
            }
        }
    }

    static void read(InputStream archive, Path directory) throws IOException {
        try (ZipInputStream in = new ZipInputStream(new GZIPInputStream(archive))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(in, file);
            }
        }
    }
}
