package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Stores the user's named servers in one file in the user's configuration directory. The file
/// contains tokens, so only its owner may read it.
///
/// ```
/// {"default": "prod", "servers": {"prod": {"url": "https://10.0.0.5:8700", "token": "..."}}}
/// ```
public final class SavedServerStore {

    private static final Set<PosixFilePermission> OWNER_ONLY =
            PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> OWNER_ONLY_DIRECTORY =
            PosixFilePermissions.fromString("rwx------");

    private final Path file;
    private final TreeMap<String, SavedServer> servers = new TreeMap<>();
    private @Nullable String defaultName;

    private SavedServerStore(Path file) {
        this.file = file;
    }

    /// Loads the saved servers of the current OS user.
    public static SavedServerStore load() {
        return load(
                configDirectory(System.getenv(), System.getProperty("user.home"))
                        .resolve("mainstay")
                        .resolve("servers.json"));
    }

    /// Resolves the XDG configuration directory. Reads `HOME` itself, because Java's `user.home`
    /// ignores it.
    static Path configDirectory(Map<String, String> environment, String systemHome) {
        String directory = environment.getOrDefault("XDG_CONFIG_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        return directory.isBlank()
                ? Path.of(home.isBlank() ? systemHome : home, ".config")
                : Path.of(directory);
    }

    /// A missing file gives an empty store.
    static SavedServerStore load(Path file) {
        SavedServerStore saved = new SavedServerStore(file);
        if (!Files.exists(file)) {
            return saved;
        }
        try {
            Object json = CliJson.parse(Files.readString(file));
            if (CliJson.member(json, "servers") instanceof Map<?, ?> named) {
                named.forEach((name, one) -> saved.servers.put("" + name, SavedServer.of(one)));
            }
            saved.defaultName =
                    CliJson.member(json, "default") instanceof String name ? name : null;
            saved.checkFilePermissions();
        } catch (IOException | CliException unreadable) {
            if (unreadable instanceof CliException known && known.exitCode() == ExitCode.AUTH) {
                throw known;
            }
            throw new CliException(
                    ExitCode.USAGE, "the saved servers in " + file + " cannot be read", unreadable);
        }
        return saved;
    }

    private void checkFilePermissions() throws IOException {
        boolean hasTokens = servers.values().stream().anyMatch(one -> one.token() != null);
        if (hasTokens && isPosix()) {
            Set<PosixFilePermission> actual = Files.getPosixFilePermissions(file);
            if (!OWNER_ONLY.containsAll(actual)) {
                throw new CliException(
                        ExitCode.AUTH,
                        file
                                + " contains tokens but is accessible to other users: run 'chmod 600' on it, and replace the tokens if they may have leaked");
            }
        }
    }

    private static boolean isPosix() {
        return FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
    }

    public Path file() {
        return file;
    }

    public Map<String, SavedServer> all() {
        return new TreeMap<>(servers);
    }

    /// Returns the name of the default server, or `null` if there is none.
    public @Nullable String defaultName() {
        return defaultName;
    }

    /// Returns the server saved under `name`, or `null`. An empty name selects the default server.
    @Nullable SavedServer find(String name) {
        String wanted = name.isEmpty() ? defaultName : name;
        return wanted == null ? null : servers.get(wanted);
    }

    /// @throws CliException if no server has that name
    public SavedServer get(String name) {
        SavedServer server = servers.get(name);
        if (server == null) {
            throw notFound(name);
        }
        return server;
    }

    public void put(String name, SavedServer server) {
        servers.put(name, server);
        write();
    }

    /// @throws CliException if no server has that name
    public void remove(String name) {
        if (servers.remove(name) == null) {
            throw notFound(name);
        }
        if (name.equals(defaultName)) {
            defaultName = null;
        }
        write();
    }

    /// @param name the new default server; `null` to default to the local node again
    /// @throws CliException if no server has that name
    public void use(@Nullable String name) {
        if (name != null && !servers.containsKey(name)) {
            throw notFound(name);
        }
        defaultName = name;
        write();
    }

    private CliException notFound(String name) {
        return new CliException(
                ExitCode.NOT_FOUND,
                "saved server not found: "
                        + name
                        + (servers.isEmpty()
                                ? ""
                                : "; available: " + String.join(", ", servers.keySet())));
    }

    /// Replaces the file atomically. It is never readable by other users, even briefly.
    private void write() {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        if (defaultName != null) {
            json.put("default", defaultName);
        }
        Map<String, Object> all = new LinkedHashMap<>();
        servers.forEach((name, server) -> all.put(name, server.toJson()));
        json.put("servers", all);
        try {
            Path directory = file.toAbsolutePath().getParent();
            Files.createDirectories(directory, permissions(OWNER_ONLY_DIRECTORY));
            Path next = Files.createTempFile(directory, "servers", ".tmp", permissions(OWNER_ONLY));
            Files.writeString(next, CliJson.write(json) + "\n");
            Files.move(
                    next,
                    file,
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failed) {
            throw new CliException(ExitCode.FAILED, "cannot write " + file + ": " + failed, failed);
        }
    }

    private static FileAttribute<?>[] permissions(Set<PosixFilePermission> wanted) {
        return isPosix()
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(wanted)}
                : new FileAttribute<?>[0];
    }
}
