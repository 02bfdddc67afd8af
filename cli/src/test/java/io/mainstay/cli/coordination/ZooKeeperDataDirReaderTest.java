package io.mainstay.cli.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.Adler32;
import java.util.zip.GZIPOutputStream;

/// Fuzzy, torn, incomplete and corrupt files. `ZnodeImportTest` reads those of a real ZooKeeper.
class ZooKeeperDataDirReaderTest {

    private static final int CREATE = 1;
    private static final int DELETE = 2;

    @TempDir Path directory;

    /// Encodes ints, longs, bytes, strings and raw byte arrays.
    private static byte[] jute(Object... fields) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (Object field : fields) {
            switch (field) {
                case Integer number -> out.writeInt(number);
                case Long number -> out.writeLong(number);
                case Byte one -> out.writeByte(one);
                case String text ->
                        out.write(jute(text.length(), text.getBytes(StandardCharsets.US_ASCII)));
                default -> out.write((byte[]) field);
            }
        }
        return bytes.toByteArray();
    }

    private static long adler(byte[] bytes) {
        Adler32 checksum = new Adler32();
        checksum.update(bytes);
        return checksum.getValue();
    }

    private static byte[] znode(String path, long czxid, int childrenCreated) throws IOException {
        return jute(path, "", -1L, czxid, czxid, 0L, 0L, 0, childrenCreated, 0, 0L, czxid);
    }

    private static byte[] snapshot(byte[] znodes) throws IOException {
        byte[] body = jute(0x5a4b534e, 2, 0L, 0, 0, znodes, "/");
        return jute(body, adler(body), "/");
    }

    private static byte[] record(long zxid, int type, byte[] body) throws IOException {
        byte[] transaction = jute(1L, 0, zxid, 0L, type, body);
        return jute(adler(transaction), transaction.length, transaction, (byte) 'B');
    }

    private static byte[] create(long zxid, String path, int parentCounter) throws IOException {
        return record(
                zxid,
                CREATE,
                jute(path, "data", 1, 31, "world", "anyone", (byte) 0, parentCounter));
    }

    private static byte[] log(byte[] records) throws IOException {
        return jute(0x5a4b4c47, 2, 0L, records, new byte[100]);
    }

    private ZnodeImportSource read(byte[] snapshot, byte[] log) throws IOException {
        Files.write(directory.resolve("snapshot.0"), snapshot);
        Files.write(directory.resolve("log.1"), log);
        return ZooKeeperDataDirReader.read(directory, directory, "/");
    }

    @Test
    void aFuzzySnapshotConverges() throws IOException {
        // The root was written before the transactions, its children after the last one.
        byte[] snapshot = snapshot(jute(znode("", 0, 0), znode("/a", 5, 0)));
        byte[] log =
                log(
                        jute(
                                create(1, "/a", 1),
                                create(2, "/a/b", 1),
                                record(3, DELETE, jute("/a/b")),
                                record(4, DELETE, jute("/a")),
                                create(5, "/a", 2)));
        ZnodeImportSource tree = read(snapshot, log);
        assertThat(tree.all())
                .extracting(
                        znode ->
                                znode.path
                                        + " "
                                        + znode.czxid
                                        + " "
                                        + znode.pzxid
                                        + " "
                                        + znode.childrenCreated)
                .containsExactly("/ 0 5 2", "/a 5 5 0");
    }

    @Test
    void aGzipSnapshotIsRead() throws IOException {
        try (var out =
                new GZIPOutputStream(Files.newOutputStream(directory.resolve("snapshot.1.gz")))) {
            out.write(snapshot(jute(znode("", 0, 1), znode("/zipped", 1, 0))));
        }
        ZnodeImportSource tree = read(new byte[0], log(create(1, "/zipped", 1)));
        assertThat(tree.byPath()).containsOnlyKeys("/", "/zipped");
    }

    @Test
    void aTornLastRecordIsIgnored() throws IOException {
        byte[] torn = Arrays.copyOf(create(2, "/b", 2), 30);
        ZnodeImportSource tree =
                read(snapshot(znode("", 0, 0)), log(jute(create(1, "/a", 1), torn)));
        assertThat(tree.byPath()).containsOnlyKeys("/", "/a");
    }

    @Test
    void aMissingTransactionFailsButANewEpochDoesNot() throws IOException {
        byte[] root = snapshot(znode("", 0, 0));
        assertThatThrownBy(() -> read(root, log(jute(create(1, "/a", 1), create(3, "/c", 3)))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("0x1 and 0x3");
        assertThat(read(root, log(jute(create(1, "/a", 1), create((1L << 32) + 1, "/b", 2)))).all())
                .hasSize(3);
    }

    @Test
    void aFlippedBitIsDetectedOrHarmless() throws IOException {
        Random random = new Random(7);
        for (int round = 0; round < 1_000; round++) {
            byte[] snapshot = snapshot(jute(znode("", 0, 1), znode("/old", 0, 0)));
            byte[] first = jute(create(1, "/a", 2), create(2, "/b", 3));
            byte[] log = log(jute(first, create(3, "/c", 4)));
            // Not in the last record, where corruption can look like a torn write.
            int position = random.nextInt(round % 2 == 0 ? snapshot.length : first.length + 16);
            byte[] file = round % 2 == 0 ? snapshot : log;
            file[position] ^= (byte) (1 << random.nextInt(8));
            ZnodeImportSource tree;
            try {
                tree = read(snapshot, log);
            } catch (IOException detected) {
                continue;
            }
            assertThat(tree.byPath())
                    .as("round %d", round)
                    .containsOnlyKeys("/", "/old", "/a", "/b", "/c");
        }
    }
}
