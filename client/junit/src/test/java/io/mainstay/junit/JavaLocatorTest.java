package io.mainstay.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class JavaLocatorTest {

    @TempDir Path directory;

    private Path install(String name, String version) throws IOException {
        Path home = Files.createDirectories(directory.resolve(name));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        return home;
    }

    @Test
    void olderVersionsAreSkipped() throws IOException {
        Path mac = install("new.jdk/Contents/Home", "25.0.1");

        assertThat(
                        JavaLocator.firstSuitable(
                                List.of(
                                        directory,
                                        install("old", "1.8.0_402"),
                                        directory.resolve("new.jdk"))))
                .isEqualTo(mac);
    }

    @Test
    void errorNamesTheProperty() throws IOException {
        List<Path> homes = List.of(install("old", "21"));

        assertThatThrownBy(() -> JavaLocator.firstSuitable(homes))
                .hasMessageContaining("mainstay.test.java-home");
    }
}
