package io.mainstay.cli.document;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.TextTable;
import io.mainstay.common.Utf8Validator;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/// Reads and writes local files without changing a byte. A directory is an unpacked archive, so only
/// the node interprets the metadata.
final class DocumentFiles {

    static final int MAX_ARCHIVE_BYTES = 32 << 20;

    private static final int MAX_CONTENT_BYTES = 1 << 20;
    private static final Set<String> METADATA_FILES = Set.of(".metadata.yml", ".meta.yml");

    private DocumentFiles() {}

    /// @param file `-` for standard input
    static byte[] read(Path file, int maxBytes) {
        try (InputStream in =
                file.toString().equals("-") ? System.in : Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw tooLarge(file, maxBytes);
            }
            return bytes;
        } catch (IOException cause) {
            throw failure("cannot read " + file, cause);
        }
    }

    static String readText(Path file) {
        byte[] bytes = read(file, MAX_CONTENT_BYTES);
        // An empty input is usually a pipe whose first command failed.
        String error = bytes.length == 0 ? "is empty" : Utf8Validator.validate(bytes);
        if (error != null) {
            throw new CliException(ExitCode.USAGE, "file '" + file + "' " + error);
        }
        return new String(bytes, UTF_8);
    }

    /// @param group the group of the files at the top level
    /// @param onIgnored gets the hidden entries at the top level, such as `.git`
    static byte[] zipDirectory(Path directory, String group, Consumer<Path> onIgnored) {
        ByteArrayOutputStream zip = new ByteArrayOutputStream();
        long totalBytes = 0;
        try (ZipOutputStream out = new ZipOutputStream(zip)) {
            for (Path top : children(directory)) {
                String name = top.getFileName().toString();
                boolean isMetadata = METADATA_FILES.contains(name);
                if (name.startsWith(".") && !isMetadata) {
                    onIgnored.accept(top);
                    continue;
                }
                boolean isGroup = Files.isDirectory(top);
                for (Path file : isGroup ? children(top) : List.of(top)) {
                    if (!Files.isRegularFile(file)) {
                        throw new CliException(
                                ExitCode.USAGE,
                                file + " is not a file: expected GROUP/NAME below " + directory);
                    }
                    byte[] bytes = read(file, MAX_ARCHIVE_BYTES);
                    totalBytes += bytes.length;
                    if (totalBytes > MAX_ARCHIVE_BYTES) {
                        throw tooLarge(directory, MAX_ARCHIVE_BYTES);
                    }
                    out.putNextEntry(
                            new ZipEntry(
                                    isMetadata
                                            ? name
                                            : (isGroup ? name : group) + "/" + file.getFileName()));
                    out.write(bytes);
                }
            }
        } catch (IOException cause) {
            throw failure("cannot read " + directory, cause);
        }
        return zip.toByteArray();
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }

    /// Saves an archive as a zip file or a directory that only the owner can read. Returns the number of
    /// its documents.
    static long saveArchive(byte[] zip, Path target) throws IOException {
        boolean isZip = target.toString().toLowerCase(Locale.ROOT).endsWith(".zip");
        Path root = target.toAbsolutePath().normalize();
        if (isZip) {
            Files.write(Files.createFile(root, permissions("rw-------")), zip);
        } else {
            Files.createDirectory(root, permissions("rwx------"));
        }
        long documents = 0;
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(zip))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                documents += METADATA_FILES.contains(entry.getName()) ? 0 : 1;
                if (!isZip) {
                    extract(in, entry.getName(), root);
                }
            }
        }
        return documents;
    }

    private static void extract(InputStream content, String name, Path root) throws IOException {
        Path file = root.resolve(name).normalize();
        Path parent = file.getParent();
        if (parent == null || !parent.startsWith(root)) {
            throw new IOException("invalid path in the archive: " + name);
        }
        Files.createDirectories(parent);
        // Never replaces a file: on some file systems, names that differ in case collide.
        Files.copy(content, file);
    }

    private static FileAttribute<?>[] permissions(String mode) {
        return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
                }
                : new FileAttribute<?>[0];
    }

    private static CliException tooLarge(Path path, int maxBytes) {
        return new CliException(
                ExitCode.USAGE,
                path + " exceeds the limit of " + QuantityFormatter.bytes(maxBytes));
    }

    static CliException failure(String action, Exception cause) {
        String reason =
                switch (cause) {
                    case NoSuchFileException _ -> "no such file or directory";
                    case AccessDeniedException _ -> "permission denied";
                    case FileAlreadyExistsException exists -> exists.getFile() + " already exists";
                    case InvalidPathException _ ->
                            "a name is not valid in this locale or file system; export a zip file instead";
                    default -> TextTable.printableMessage(cause.getMessage());
                };
        return new CliException(ExitCode.FAILED, action + ": " + reason, cause);
    }
}
