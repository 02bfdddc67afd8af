package io.mainstay.kernel.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SteppedNode;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.JournalVerifier;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// Corrupts every file of a data directory in every way. The node must start with the correct
/// state, or report which file is corrupt.
class CorruptDirectoryTest {

    private static final JournalConfig JOURNAL = new JournalConfig(64 << 10, 0);

    private SteppedNode intact;
    private List<String> files;

    @BeforeEach
    void stopCleanlyAfterSnapshots() throws IOException {
        intact = new SteppedNode();
        intact.snapshotEvery(3_000);
        for (int i = 0; i < 400; i++) {
            intact.propose(i % 4, i);
            if (i % 20 == 0) {
                intact.settle();
            }
        }
        intact.settle();
        intact.close();
        files = new ArrayList<>();
        for (String directory :
                List.of(
                        "",
                        "journal",
                        "snapshots/0",
                        "snapshots/1",
                        "snapshots/2",
                        "snapshots/3")) {
            for (String name : intact.disk.list(directory)) {
                files.add(directory.isEmpty() ? name : directory + "/" + name);
            }
        }
        assertThat(files).contains("identity").anyMatch(name -> name.endsWith(".state"));
    }

    /// Returns true if the corruption was reported.
    private boolean isReported(String file, SimDisk corrupt, String how) throws IOException {
        JournalVerifier.verify(corrupt);
        SteppedNode node;
        try {
            node = new SteppedNode(corrupt, JOURNAL, 9);
        } catch (IOException reported) {
            assertThat(reported.getMessage())
                    .describedAs("%s of %s", how, file)
                    .contains(
                            file.startsWith("journal") || how.equals("absence")
                                    ? file.substring(0, file.lastIndexOf('/'))
                                    : file);
            return true;
        }
        if (file.endsWith(".state")
                && isOnlyFencedGroup(node, Integer.parseInt(file.split("/")[1]))) {
            assertThatThrownBy(() -> node.groups.requireLoaded()).hasMessageContaining(file);
            return true;
        }
        for (int group = 0; group < 4; group++) {
            assertThat(node.role(group))
                    .describedAs("%s of %s", how, file)
                    .isEqualTo(RaftGroup.Role.LEADER);
            assertThat(node.machines.get(group).digest())
                    .describedAs("%s of %s, group %d", how, file, group)
                    .isEqualTo(intact.machines.get(group).digest());
        }
        return false;
    }

    /// Whether the group is fenced; then all others must be intact.
    private boolean isOnlyFencedGroup(SteppedNode node, int broken) {
        if (!node.groups.group(broken).isPermanentlyFenced()) {
            return false;
        }
        assertThat(broken).as("meta is never skipped").isNotZero();
        for (int group = 0; group < 4; group++) {
            if (group != broken) {
                assertThat(node.role(group)).isEqualTo(RaftGroup.Role.LEADER);
                assertThat(node.machines.get(group).digest())
                        .isEqualTo(intact.machines.get(group).digest());
            }
        }
        return true;
    }

    @Test
    void truncatedFile() throws IOException {
        for (String file : files) {
            byte[] whole = intact.disk.content(file);
            for (int length : new int[] {0, 1, whole.length / 2, Math.max(0, whole.length - 1)}) {
                SimDisk corrupt = intact.disk.copy();
                corrupt.replace(file, Arrays.copyOf(whole, length));
                isReported(file, corrupt, "cut to " + length);
            }
        }
    }

    @Test
    void fileOfGarbageOrZeros() throws IOException {
        SplittableRandom random = new SplittableRandom(3);
        for (String file : files) {
            byte[] bytes = new byte[intact.disk.content(file).length];
            SimDisk zeroed = intact.disk.copy();
            zeroed.replace(file, bytes);
            isReported(file, zeroed, "zeros instead");
            random.nextBytes(bytes);
            SimDisk corrupt = intact.disk.copy();
            corrupt.replace(file, bytes);
            isReported(file, corrupt, "garbage instead");
        }
    }

    @Test
    void flippedBits() throws IOException {
        SplittableRandom random = new SplittableRandom(4);
        int reported = 0;
        for (String file : files) {
            byte[] whole = intact.disk.content(file);
            boolean isJournal = file.startsWith("journal");
            for (int i = 0; i < 20 && whole.length > 0; i++) {
                byte[] bytes = whole.clone();
                int at = random.nextInt(whole.length);
                bytes[at] ^= (byte) (1 << random.nextInt(8));
                SimDisk corrupt = intact.disk.copy();
                corrupt.replace(file, bytes);
                boolean isReported = isReported(file, corrupt, "a flipped bit at " + at);
                reported += isReported ? 1 : 0;
                // Outside the journal every byte is significant, so any corruption must be
                // reported.
                assertThat(isReported || isJournal || isSuperseded(file))
                        .describedAs("bit at %d of %s", at, file)
                        .isTrue();
            }
        }
        assertThat(reported).isGreaterThan(50);
    }

    /// Whether the file belongs to a snapshot that a later one has replaced.
    private boolean isSuperseded(String file) throws IOException {
        if (!file.startsWith("snapshots")) {
            return false;
        }
        String directory = file.substring(0, file.lastIndexOf('/'));
        String name = file.substring(directory.length() + 1, file.lastIndexOf('.'));
        return intact.disk.list(directory).stream()
                .anyMatch(other -> other.compareTo(name) > 0 && !other.startsWith(name));
    }

    @Test
    void missingFile() throws IOException {
        for (String file : files) {
            SimDisk corrupt = intact.disk.copy();
            corrupt.delete(file);
            if (!file.equals("identity")) {
                isReported(file, corrupt, "absence");
            }
        }
    }

    @Test
    void unrelatedFilesAreIgnored() throws IOException {
        SimDisk corrupt = intact.disk.copy();
        for (String name :
                List.of(
                        "journal/notes.txt",
                        "journal/1.seg",
                        "journal/spare-x.seg",
                        "snapshots/1/x.manifest",
                        "snapshots/1/1-x.state",
                        "snapshots/1/.manifest")) {
            corrupt.replace(name, new byte[] {1, 2, 3});
        }
        assertThat(isReported("", corrupt, "strange files")).isFalse();
    }
}
