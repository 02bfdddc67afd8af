package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.json.JsonMapper;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/// Opens data directories of the oldest supported release (aff6185) with the current one.
/// [DirectoryMaker] creates them.
@LongTest
class UpgradeTest {

    static final int[] GROUPS = {1, 8, 64};

    @TempDir Path directory;

    static String archive(int groups, boolean killed) {
        return (killed ? "killed-" : "stopped-") + groups + ".zip.gz";
    }

    static String[] settings(int groups) {
        return new String[] {"groups.data=" + groups, "journal.segment-bytes=16MiB"};
    }

    @Test
    void allDataSurvivesTheUpgradeAfterAKill() throws Exception {
        assertComplete(8, true);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "8, false", "64, true", "64, false"})
    void allDataSurvivesTheUpgrade(int groups, boolean killed) throws Exception {
        assertComplete(groups, killed);
    }

    private void assertComplete(int groups, boolean killed) throws Exception {
        String name = "/first-release/" + archive(groups, killed);
        try (InputStream archive =
                Objects.requireNonNull(UpgradeTest.class.getResourceAsStream(name), name)) {
            DirectoryArchive.read(archive, directory);
        }
        FirstReleaseData.Expected expected =
                JsonMapper.shared()
                        .readValue(
                                Files.readString(directory.resolve("expected.json")),
                                FirstReleaseData.Expected.class);
        try (NodeProcess node = NodeProcess.start(directory, settings(groups))) {
            assertThat(Files.readString(directory.resolve("data/identity")))
                    .startsWith("format=" + FormatLevel.NEWEST + "\n");
            FirstReleaseData.check(node, expected);
            node.kill();
            node.restart();
            FirstReleaseData.checkRegistry(node, expected);
            FirstReleaseData.checkClient(node, directory.resolve("cache"));
        }
    }
}
