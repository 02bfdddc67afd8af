package io.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.DataInputStream;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

/// Checks that picocli still loads and verifies after the build upgrades its class files.
class ClassVersionUpgraderTest {

    @Test
    void upgradedPicocliClassesPassVerification(@TempDir Path directory) throws Exception {
        Path library =
                Path.of(
                        CommandLine.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        Path jar = Files.copy(library, directory.resolve("picocli.jar"));
        FileTime time = FileTime.fromMillis(1_000_000_000_000L);
        Files.setLastModifiedTime(jar, time);

        ClassVersionUpgrader.rewrite(jar);

        assertThat(Files.getLastModifiedTime(jar)).isEqualTo(time);
        byte[] changed = Files.readAllBytes(jar);
        ClassVersionUpgrader.rewrite(jar);
        assertThat(Files.readAllBytes(jar)).isEqualTo(changed);
        URL[] alone = {jar.toUri().toURL()};
        try (URLClassLoader loader =
                new URLClassLoader(alone, ClassLoader.getPlatformClassLoader())) {
            String name = CommandLine.class.getName();
            try (InputStream bytes = loader.getResourceAsStream(name.replace('.', '/') + ".class");
                    DataInputStream data = new DataInputStream(bytes)) {
                data.readInt();
                assertThat(data.readInt()).isEqualTo(61);
            }
            Class<?> program = Class.forName(name, true, loader);
            Object spec =
                    Class.forName(name + "$Model$CommandSpec", true, loader)
                            .getMethod("create")
                            .invoke(null);
            Method usage = program.getMethod("getUsageMessage");
            assertThat(
                            (String)
                                    usage.invoke(
                                            program.getConstructor(Object.class).newInstance(spec)))
                    .contains("Usage:");
        }
    }
}
