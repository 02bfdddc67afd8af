package io.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

class SavedServerStoreTest {

    private static final SavedServer PROD =
            new SavedServer("https://10.0.0.5:8700", "secret", null, "/ca.pem");
    private static final SavedServer TEST =
            new SavedServer("http://10.0.0.6:8700", null, "ann", null);

    @TempDir private Path directory;

    private Path file() {
        return directory.resolve("mainstay").resolve("servers.json");
    }

    @Test
    void configDirectoryFollowsXdg() {
        assertThat(SavedServerStore.configDirectory(Map.of(), "/home/b"))
                .isEqualTo(Path.of("/home/b/.config"));
        assertThat(SavedServerStore.configDirectory(Map.of("HOME", "/home/a"), "/home/b"))
                .isEqualTo(Path.of("/home/a/.config"));
        assertThat(
                        SavedServerStore.configDirectory(
                                Map.of("HOME", "/home/a", "XDG_CONFIG_HOME", "/etc/a"), "/home/b"))
                .isEqualTo(Path.of("/etc/a"));
    }

    @Test
    void savedServersPersistInAnOwnerOnlyFile() throws IOException {
        SavedServerStore saved = SavedServerStore.load(file());
        assertThat(saved.find("")).isNull();
        saved.put("prod", PROD);
        saved.put("test", TEST);
        saved.use("test");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");

        SavedServerStore reloaded = SavedServerStore.load(file());
        assertThat(reloaded.find("prod")).isEqualTo(PROD);
        assertThat(reloaded.find("")).isEqualTo(TEST);
        assertThat(reloaded.find("other")).isNull();
        reloaded.remove("test");
        assertThat(SavedServerStore.load(file()).find("")).isNull();
        assertThatExceptionOfType(CliException.class)
                .isThrownBy(() -> reloaded.use("test"))
                .withMessage("saved server not found: test; available: prod");
    }

    @Test
    void fileWithTokensIsRejectedIfOthersCanReadIt() throws IOException {
        SavedServerStore saved = SavedServerStore.load(file());
        saved.put("test", TEST);
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(SavedServerStore.load(file()).all()).containsKey("test");
        saved.put("prod", PROD);
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("rw-r--r--"));
        assertThatExceptionOfType(CliException.class)
                .isThrownBy(() -> SavedServerStore.load(file()))
                .withMessageContaining("chmod 600");
    }

    @Test
    void malformedFileIsReportedAsUnreadable() throws IOException {
        Files.createDirectories(file().getParent());
        Files.writeString(file(), "{");
        assertThatExceptionOfType(CliException.class)
                .isThrownBy(() -> SavedServerStore.load(file()))
                .withMessageContaining("cannot be read");
    }
}
