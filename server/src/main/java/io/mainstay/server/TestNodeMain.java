package io.mainstay.server;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

import javax.management.JMException;
import javax.management.ObjectName;

/// The entry point of a node that `mainstay-junit` starts: `DIRECTORY OPTION...`, with a temporary
/// directory and the options of `mainstay start`.
///
/// When standard input closes, the node deletes the directory and exits. So it outlives the shutdown
/// hooks of its clients, and does not survive a test JVM that was killed.
public final class TestNodeMain {

    private static final int DELETE_ATTEMPTS = 5;

    private TestNodeMain() {}

    public static void main(String[] arguments) {
        Path home = Path.of(arguments[0]);
        Thread.ofPlatform().daemon().name("parent-watcher").start(() -> exitWithParent(home));
        Main.main(
                Stream.concat(
                                Stream.of("start", "--data", home.resolve("data").toString()),
                                Stream.of(arguments).skip(1))
                        .toArray(String[]::new));
    }

    private static void exitWithParent(Path home) {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
            if (System.getProperty("mainstay.class-archive") instanceof String archive) {
                writeClassArchive(Path.of(archive));
            }
        } catch (IOException | JMException e) {
            System.err.println("No class archive was written: " + e);
        } finally {
            // The running node may add a file meanwhile.
            for (int i = 0; i < DELETE_ATTEMPTS && Files.exists(home); i++) {
                delete(home.toFile());
            }
            Runtime.getRuntime().halt(0);
        }
    }

    /// Speeds up later starts. Other nodes never see a partial file.
    private static void writeClassArchive(Path archive) throws IOException, JMException {
        if (Files.exists(archive)) {
            return;
        }
        Path partial = archive.resolveSibling(ProcessHandle.current().pid() + ".part");
        ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "vmCds",
                        new Object[] {new String[] {"dynamic_dump", "\"" + partial + "\""}},
                        new String[] {String[].class.getName()});
        Files.move(partial, archive, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void delete(File file) {
        if (!Files.isSymbolicLink(file.toPath()) && file.listFiles() instanceof File[] children) {
            Stream.of(children).forEach(TestNodeMain::delete);
        }
        var _ = file.delete();
    }
}
