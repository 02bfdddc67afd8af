package io.mainstay.head.http.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.head.base.NodeBackup;
import io.mainstay.head.http.AdminFixture;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/// Tests that an HTTP client can distinguish a complete backup from a failed one.
class BackupCallsTest {

    private static final int STREAMED_BYTES = 600_000;

    private static NodeBackup writing(int bytes, @Nullable IOException failure) {
        return (to, _, ended) ->
                Thread.startVirtualThread(
                        () -> {
                            try {
                                to.write(new byte[bytes]);
                                ended.accept(failure);
                            } catch (IOException e) {
                                ended.accept(e);
                            }
                        });
    }

    @Test
    void failedBackupIsNeverACompleteResponse(@TempDir Path directory) throws Exception {
        try (AdminFixture api = new AdminFixture(directory)) {
            api.backup = writing(STREAMED_BYTES, null);
            assertThat(api.get("/backup").http().body().length()).isEqualTo(STREAMED_BYTES);

            api.backup = writing(10, new IOException("disk failed"));
            assertThat(api.get("/backup").status()).isEqualTo(503);

            api.backup = writing(STREAMED_BYTES, new IOException("disk failed"));
            assertThatThrownBy(() -> api.get("/backup").status()).isInstanceOf(IOException.class);
        }
    }
}
