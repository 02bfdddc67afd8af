package io.mainstay.it.upgrade;

import com.rabbitmq.client.Connection;

import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Creates the archives that [UpgradeTest] opens, using a build of the release that they represent.
/// It is not a test and runs only when named:
///
/// ```
/// git worktree add /tmp/first aff6185 && (cd /tmp/first && mvn -o -q -DskipTests package)
/// mvn -o -pl it -am test -Dtest=DirectoryMaker -Dfirst.release=/tmp/first/server/target -Dsurefire.failIfNoSpecifiedTests=false
/// ```
/// Each archive holds the `data` directory of a node that was killed or stopped cleanly,
/// `expected.json`, and the cache of a Java client.
class DirectoryMaker {

    private static final Path ARCHIVES = Path.of("src/test/resources/first-release");

    @TempDir Path directory;

    @Test
    @EnabledIfSystemProperty(named = "first.release", matches = ".+")
    void makeAll() throws Exception {
        Files.createDirectories(ARCHIVES);
        for (int groups : UpgradeTest.GROUPS) {
            for (boolean killed : new boolean[] {true, false}) {
                Path home = directory.resolve(UpgradeTest.archive(groups, killed));
                make(home, groups, killed);
                Path kept = home.resolve("kept");
                Files.createDirectories(kept);
                Files.move(home.resolve("data"), kept.resolve("data"));
                Files.move(home.resolve("cache"), kept.resolve("cache"));
                Files.move(home.resolve("expected.json"), kept.resolve("expected.json"));
                DirectoryArchive.write(kept, ARCHIVES.resolve(UpgradeTest.archive(groups, killed)));
            }
        }
    }

    private static String classpath() {
        Path program = Path.of(System.getProperty("first.release"));
        return program.resolve("classes") + ":" + program.resolve("lib") + "/*";
    }

    private static void make(Path home, int groups, boolean killed) throws Exception {
        try (NodeProcess node =
                NodeProcess.start(
                        JavaProcess.sameJava(),
                        // That release allocates 8 MiB per raft group at startup.
                        List.of("-Xmx1g"),
                        classpath(),
                        home,
                        UpgradeTest.settings(groups))) {
            Connection open = FirstReleaseData.connect(node, "guest", "guest");
            FirstReleaseData.Expected expected =
                    FirstReleaseData.fill(node, open, home.resolve("cache"));
            if (killed) {
                node.kill();
            } else if (!node.terminate()) {
                throw new IllegalStateException("the node did not stop");
            }
            open.abort();
            Files.writeString(
                    home.resolve("expected.json"),
                    JsonMapper.shared().writeValueAsString(expected));
        }
    }
}
