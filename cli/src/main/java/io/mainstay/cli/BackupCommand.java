package io.mainstay.cli;

import io.mainstay.common.backup.BackupHeader;
import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameReader;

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
/// The file gets its name when all of it is checked and on the disk, so whatever bears the name is a whole backup.
@Command(
        name = "backup",
        description =
                "Writes all that a node has into one file, as it is at one moment, while it serves its clients.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay backup --server prod",
            "  mainstay backup --force /backups/mainstay.backup       each night, the last one stays",
            "",
            "Messages and hashes of passwords are in it: keep it as safe as the node. 'mainstay restore' makes a data directory of it."
        })
public final class BackupCommand extends AdminCommand {

    private static final String UNFINISHED = ".part";
    private static final int PIECE_BYTES = 256 << 10;
    private static final long TELL_EACH_BYTES = 16L << 20;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "Where to (default: node and time, here).")
    private @Nullable Path file;

    @Option(names = "--force", description = "Replaces the file if there is one.")
    private boolean force;

    @Override
    protected int run(AdminClient client) {
        Path chosen = file;
        if (chosen != null && Files.isDirectory(chosen)) {
            throw new CliException(ExitCode.USAGE, chosen + " is a directory: name a file in it");
        }
        refuseOld(chosen);
        Path folder = chosen == null ? Path.of("") : chosen.toAbsolutePath().getParent();
        try (InputStream answer = client.stream("/backup")) {
            Path unfinished =
                    Files.createTempFile(
                            folder == null ? Path.of("/") : folder.toAbsolutePath(),
                            "mainstay-",
                            UNFINISHED,
                            PosixFilePermissions.asFileAttribute(
                                    PosixFilePermissions.fromString("rw-------")));
            try {
                Taken taken = take(answer, unfinished);
                Path named = chosen == null ? usualName(taken.head) : chosen;
                refuseOld(named);
                Files.move(
                        unfinished,
                        named,
                        StandardCopyOption.REPLACE_EXISTING,
                        StandardCopyOption.ATOMIC_MOVE);
                syncDirectory(unfinished.getParent());
                tell(taken, named);
            } finally {
                Files.deleteIfExists(unfinished);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new CliException(ExitCode.FAILED, "there is no backup: " + reason(e), e);
        }
        return ExitCode.OK;
    }

    private static String reason(Exception failure) {
        String said = String.valueOf(failure.getMessage());
        return failure instanceof SocketException ? "the node broke the connection: " + said : said;
    }

    private void refuseOld(@Nullable Path there) {
        if (there != null && !force && Files.exists(there)) {
            throw new CliException(
                    ExitCode.CONFLICT, there + " is there already: --force replaces it");
        }
    }

    private static Path usualName(BackupHeader head) {
        return Path.of(
                "mainstay-%s-%s.backup"
                        .formatted(
                                head.node().replaceAll("[^\\p{L}\\p{N}._-]", "_"),
                                head.createdAt().replaceAll("[^0-9TZ]", "")));
    }

    private record Taken(BackupHeader head, long bytes) {}

    /// Writes what comes, checks it meanwhile, and returns when it is on the disk.
    private Taken take(InputStream answer, Path to) throws IOException {
        try (FileChannel file = FileChannel.open(to, Set.of(StandardOpenOption.WRITE))) {
            OutputStream copy = Channels.newOutputStream(file);
            InputStream pieces = new BufferedInputStream(new Copying(answer, copy), PIECE_BYTES);
            BackupFrameReader frames = new BackupFrameReader(pieces, "what the node sent");
            BackupHeader head = BackupHeader.decode(frames.next());
            long told = 0;
            while (frames.next().type() != BackupFrame.Type.END) {
                if (frames.position() - told >= TELL_EACH_BYTES && shows()) {
                    told = frames.position();
                    err().printf("\r%,d MB", told / 1_000_000);
                    err().flush();
                }
            }
            if (told > 0) {
                err().print("\r                    \r");
                err().flush();
            }
            file.force(true);
            return new Taken(head, frames.position());
        }
    }

    private boolean shows() {
        return !quiet() && Terminal.isThere();
    }

    private void tell(Taken taken, Path named) {
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("file", named.toString());
        answer.put("bytes", taken.bytes);
        answer.put("node", taken.head.node());
        answer.put("made", taken.head.createdAt());
        answer.put("version", taken.head.version());
        done(
                answer,
                "%s holds %s as it was at %s (%,d KB)."
                        .formatted(
                                named,
                                taken.head.node(),
                                taken.head.createdAt(),
                                (taken.bytes + 999) / 1000));
    }

    /// Hands on what is read.
    private static final class Copying extends InputStream {

        private final InputStream from;
        private final OutputStream to;

        Copying(InputStream from, OutputStream to) {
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

    /// Without it a power failure may take the backup's name, and so the backup.
    private static void syncDirectory(@Nullable Path directory) throws IOException {
        if (directory != null && Files.isReadable(directory)) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }
}
