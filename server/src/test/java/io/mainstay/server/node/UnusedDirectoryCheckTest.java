package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.NodeConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

class UnusedDirectoryCheckTest {

    /// Fails if a domain starts to write by itself: its machine is then one of the internal ones.
    @Test
    void directoryIsUnusedUntilSomethingIsStored(@TempDir Path directory) throws Exception {
        NodeConfig config =
                ConfigLoader.load(
                        null,
                        Map.of("data.dir", directory.toString(), "journal.segment-bytes", "16MiB"),
                        Map.of());
        NodeCore.open(config).close();
        assertThat(UnusedDirectoryCheck.isUnused(config)).isTrue();

        AdminUserBootstrap.create(config, "admin", null, false);
        assertThat(UnusedDirectoryCheck.isUnused(config)).isFalse();
    }
}
