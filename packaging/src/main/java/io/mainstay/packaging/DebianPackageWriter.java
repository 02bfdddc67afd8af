package io.mainstay.packaging;

import io.mainstay.packaging.PackageFileTree.LocalFile;
import io.mainstay.packaging.PackageFileTree.Text;

import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveOutputStream;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Writes a `.deb`: an ar archive with the format version, the control archive and the data
/// archive.
///
/// Source: the deb(5) man page.
final class DebianPackageWriter {

    private static final List<String> SCRIPTS = List.of("postinst", "prerm", "postrm");

    private final Path sources;
    private final String version;
    private final String architecture;

    /// @param sources the directory with the maintainer scripts, the systemd unit and the
    ///     configuration
    /// @param version in dpkg's ordering, where `0.2.0~…` precedes `0.2.0`
    /// @param architecture the Debian name, such as `amd64`
    DebianPackageWriter(Path sources, String version, String architecture) {
        this.sources = sources;
        this.version = version;
        this.architecture = architecture;
    }

    /// @param program the directory with `bin`, `lib` and `runtime`
    /// @param docs files for `/usr/share/doc/mainstay`
    void write(Path program, List<Path> docs, Path to) throws IOException {
        PackageFileTree files =
                new PackageFileTree()
                        .addTree("usr/lib/mainstay", program)
                        .link("usr/bin/mainstay", "../lib/mainstay/bin/mainstay")
                        .file(
                                "usr/lib/systemd/system/mainstay.service",
                                PackageFileTree.REGULAR,
                                sources.resolve("mainstay.service"))
                        .file(
                                "etc/mainstay/mainstay.yaml",
                                PackageFileTree.CONFIDENTIAL,
                                sources.resolve("mainstay.yaml"));
        for (Path doc : docs) {
            String name = doc.getFileName().toString();
            files.file(
                    "usr/share/doc/mainstay/" + (name.equals("LICENSE") ? "copyright" : name),
                    PackageFileTree.REGULAR,
                    doc);
        }
        PackageFileTree control =
                new PackageFileTree()
                        .text("control", controlFile(files.totalBytes()))
                        .text("conffiles", "/etc/mainstay/mainstay.yaml\n")
                        .text("md5sums", md5sums(files));
        for (String script : SCRIPTS) {
            control.file(script, PackageFileTree.EXECUTABLE, sources.resolve(script));
        }
        ByteArrayOutputStream controlArchive = new ByteArrayOutputStream();
        try (OutputStream out = TarWriter.gzip(controlArchive)) {
            TarWriter.write(control, "./", out);
        }
        Path data = to.resolveSibling(to.getFileName() + ".data");
        try (OutputStream out = TarWriter.gzip(Files.newOutputStream(data))) {
            TarWriter.write(files, "./", out);
        }
        try (ArArchiveOutputStream archive = new ArArchiveOutputStream(Files.newOutputStream(to))) {
            byte[] format = "2.0\n".getBytes(StandardCharsets.US_ASCII);
            archive.putArchiveEntry(member("debian-binary", format.length));
            archive.write(format);
            archive.closeArchiveEntry();
            archive.putArchiveEntry(member("control.tar.gz", controlArchive.size()));
            controlArchive.writeTo(archive);
            archive.closeArchiveEntry();
            archive.putArchiveEntry(member("data.tar.gz", Files.size(data)));
            Files.copy(data, archive);
            archive.closeArchiveEntry();
        }
        Files.delete(data);
    }

    private static ArArchiveEntry member(String name, long bytes) {
        return new ArArchiveEntry(
                name, bytes, 0, 0, 0100644, TarWriter.MODIFIED_TIME.getEpochSecond());
    }

    private String controlFile(long bytes) {
        return """
        Package: mainstay
        Version: %s
        Architecture: %s
        Maintainer: Mainstay
        Installed-Size: %d
        Depends: libc6 (>= 2.28), passwd
        Section: net
        Priority: optional
        Description: backbone of a microservice system in one program
         Registry, message queue, topics, coordination, gateway and transactions for the
         clients of Eureka, RabbitMQ, Kafka, ZooKeeper and Seata, unchanged. It brings its
         own Java runtime and runs as the service mainstay.
        """
                .formatted(version, architecture, bytes / 1_024);
    }

    private static String md5sums(PackageFileTree files) throws IOException {
        StringBuilder sums = new StringBuilder();
        for (var entry : files.entries().entrySet()) {
            if (entry.getKey().startsWith("etc/")) {
                continue;
            }
            switch (entry.getValue()) {
                case LocalFile(int mode, Path file) ->
                        sums.append(PackageChecksums.ofFile("MD5", file))
                                .append("  ")
                                .append(entry.getKey())
                                .append('\n');
                case Text text ->
                        throw new IllegalStateException(
                                "In-memory text entries are not supported in the data archive");
                case PackageFileTree.Directory directory -> {}
                case PackageFileTree.Link link -> {}
            }
        }
        return sums.toString();
    }
}
