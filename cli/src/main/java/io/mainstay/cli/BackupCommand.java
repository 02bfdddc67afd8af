package io.mainstay.cli;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameReader;
import io.mainstay.common.backup.BackupHeader;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// `mainstay backup`
///
/// The file is renamed to its final name only after it is verified and synced, so a file with that
/// name is always a complete backup.
@Command(
        name = "backup",
        description =
                "Writes a point-in-time backup of all data of a node to one file, while the node keeps serving clients.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay backup --server prod",
            "  mainstay backup --force /backups/mainstay.backup       nightly; keeps only the latest",
            "",
            "The file contains messages and password hashes: protect it like the node itself. 'mainstay restore' creates a data directory from it."
        })
public final class BackupCommand extends AdminCommand {

    private static final String PARTIAL_SUFFIX = ".part";
    private static final int BUFFER_BYTES = 256 << 10;
    private static final long PROGRESS_INTERVAL_BYTES = 16L << 20;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "Output file (default: named after the node and the time, in the current directory).")
    private @Nullable Path file;

    @Option(names = "--force", description = "Overwrites an existing file.")
    private boolean force;

    @Option(
            names = "--allow-partial",
            description =
                    "Omits the raft groups that have no leader, instead of failing. Their queues and partitions are restored empty.")
    private boolean allowsPartial;

    @Override
    protected int run(AdminClient client) {
        Path chosen = file;
        if (chosen != null && Files.isDirectory(chosen)) {
            throw new CliException(
                    ExitCode.USAGE, chosen + " is a directory: specify a file in it");
        }
        rejectExisting(chosen);
        Path directory = chosen == null ? Path.of("") : chosen.toAbsolutePath().getParent();
        if (chosen != null && directory != null && Files.notExists(directory)) {
            throw new CliException(
                    ExitCode.FAILED, "backup failed: directory " + directory + " does not exist");
        }
        try (InputStream response =
                client.stream(allowsPartial ? "/backup?allow-partial=true" : "/backup")) {
            Path partialFile =
                    Files.createTempFile(
                            directory == null ? Path.of("/") : directory.toAbsolutePath(),
                            "mainstay-",
                            PARTIAL_SUFFIX,
                            PosixFilePermissions.asFileAttribute(
                                    PosixFilePermissions.fromString("rw-------")));
            try {
                Download download = download(response, partialFile);
                Path target = chosen == null ? defaultFileName(download.head) : chosen;
                rejectExisting(target);
                Files.move(
                        partialFile,
                        target,
                        StandardCopyOption.REPLACE_EXISTING,
                        StandardCopyOption.ATOMIC_MOVE);
                syncDirectory(partialFile.getParent());
                printSummary(download, target);
            } finally {
                Files.deleteIfExists(partialFile);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new CliException(ExitCode.FAILED, "backup failed: " + failureMessage(e), e);
        }
        return ExitCode.OK;
    }

    private static String failureMessage(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        return failure instanceof SocketException
                ? "connection to the node failed: " + message
                : message;
    }

    private void rejectExisting(@Nullable Path path) {
        if (path != null && !force && Files.exists(path)) {
            throw new CliException(
                    ExitCode.CONFLICT, path + " already exists: pass --force to overwrite it");
        }
    }

    private static Path defaultFileName(BackupHeader head) {
        return Path.of(
                "mainstay-%s-%s.backup"
                        .formatted(
                                head.node().replaceAll("[^\\p{L}\\p{N}._-]", "_"),
                                head.createdAt().replaceAll("[^0-9TZ]", "")));
    }

    private record Download(BackupHeader head, long bytes) {}

    /// Writes the response to a file while verifying it. The file is durable on return.
    private Download download(InputStream response, Path to) throws IOException {
        try (FileChannel file = FileChannel.open(to, Set.of(StandardOpenOption.WRITE))) {
            OutputStream copy = Channels.newOutputStream(file);
            InputStream buffered =
                    new BufferedInputStream(new TeeInputStream(response, copy), BUFFER_BYTES);
            BackupFrameReader frames =
                    new BackupFrameReader(buffered, "the backup stream from the node");
            BackupHeader head = BackupHeader.decode(frames.next());
            long reportedPosition = 0;
            while (frames.next().type() != BackupFrame.Type.END) {
                if (frames.position() - reportedPosition >= PROGRESS_INTERVAL_BYTES
                        && showsProgress()) {
                    reportedPosition = frames.position();
                    err().printf("\r%,d MB", reportedPosition / 1_000_000);
                    err().flush();
                }
            }
            if (reportedPosition > 0) {
                err().print("\r                    \r");
                err().flush();
            }
            file.force(true);
            return new Download(head, frames.position());
        }
    }

    private boolean showsProgress() {
        return !isQuiet() && TerminalInfo.isInteractive();
    }

    private void printSummary(Download download, Path target) {
        Map<String, Object> response = new LinkedHashMap<>();
        response.put("file", target.toString());
        response.put("bytes", download.bytes);
        response.put("node", download.head.node());
        response.put("made", download.head.createdAt());
        response.put("version", download.head.version());
        if (!download.head.warning().isEmpty()) {
            response.put("warning", download.head.warning());
            err().println("mainstay: " + download.head.warning());
            err().flush();
        }
        printResult(
                response,
                "Wrote %s: backup of %s as of %s (%,d KB)."
                        .formatted(
                                target,
                                download.head.node(),
                                download.head.createdAt(),
                                (download.bytes + 999) / 1000));
    }

    /// Copies every byte that is read to an output stream.
    private static final class TeeInputStream extends InputStream {

        private final InputStream from;
        private final OutputStream to;

        TeeInputStream(InputStream from, OutputStream to) {
            this.from = from;
            this.to = to;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int at, int count) throws IOException {
            int read = from.read(bytes, at, count);
            if (read > 0) {
                to.write(bytes, at, read);
            }
            return read;
        }
    }

    /// Makes the rename durable. Otherwise a power failure could lose the backup.
    private static void syncDirectory(@Nullable Path directory) throws IOException {
        if (directory != null && Files.isReadable(directory)) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }
}
