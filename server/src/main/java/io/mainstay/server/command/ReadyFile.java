package io.mainstay.server.command;

import io.mainstay.cli.CliJson;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/// Writes the file from which scripts learn that a node is ready and where it listens: one JSON
/// object that maps each listener to its URL. The file appears atomically.
final class ReadyFile {

    private ReadyFile() {}

    static void write(Path file, Map<String, String> addresses) throws IOException {
        Path target = file.toAbsolutePath();
        Path parent = target.getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        Path temporary = target.resolveSibling(target.getFileName() + ".new");
        Files.writeString(temporary, CliJson.write(addresses) + "\n");
        Files.move(
                temporary,
                target,
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }
}
