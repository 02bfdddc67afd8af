package io.mainstay.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameReader;
import io.mainstay.common.backup.BackupFrameWriter;
import io.mainstay.common.backup.BackupHeader;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

class BackupFuzzTest {

    private static final BackupHeader HEADER =
            new BackupHeader(
                    "2026-12-24T18:00:00Z",
                    "n1",
                    "0.3.0",
                    "c",
                    1 << 20,
                    1_000,
                    true,
                    "",
                    Map.of(),
                    true);

    @Test
    void frames() throws Exception {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        BackupFrameWriter writer = new BackupFrameWriter(backup);
        writer.write(BackupFrame.Type.HEAD, HEADER.encode());
        writer.write(BackupFrame.Type.RECORD, ByteBuffer.allocate(20));
        writer.write(BackupFrame.Type.END);

        Fuzzer.of(backup.toByteArray())
                .rejectingWith(IOException.class)
                .allocating(2 << 20)
                .run(500, BackupFuzzTest::readAll);
    }

    private static void readAll(byte[] backup) throws IOException {
        BackupFrameReader reader = new BackupFrameReader(new ByteArrayInputStream(backup), "b");
        assertThat(BackupHeader.decode(reader.next())).isEqualTo(HEADER);
        assertThat(reader.next().payload()).isEqualTo(ByteBuffer.allocate(20));
        assertThat(reader.next().type()).isEqualTo(BackupFrame.Type.END);
    }

    @Test
    void headers() throws Exception {
        Fuzzer.ofText(StandardCharsets.UTF_8.decode(HEADER.encode()).toString())
                .rejectingWith(IOException.class)
                .run(
                        2_000,
                        input ->
                                BackupHeader.decode(
                                        new BackupFrame(
                                                BackupFrame.Type.HEAD, ByteBuffer.wrap(input))));
    }
}
