package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.IdSpan;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.backup.NodeBackupWriter;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.SettingsCatalog;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Fencing tokens, session ids and ids do not repeat when a node goes back to an earlier state.
@Timeout(300)
@LongTest
class TokensAfterRestoreTest {

    private static final Map<String, String> LONG_SESSIONS =
            Map.of("coordination.max-session-ms", "3600000");

    @TempDir Path directory;

    /// The values that a node issues to a client.
    private record Issued(SessionOutcome.Open session, long token, IdSpan span) {}

    private static <T> T call(Consumer<Consumer<T>> request) throws Exception {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        request.accept(outcome::complete);
        return outcome.get();
    }

    private static Issued issue(NodeCore core, String lock) throws Exception {
        Coordination tree = core.services().get(Coordination.class);
        SessionOutcome opened = call(done -> tree.openSession(3_600_000, done));
        SessionOutcome.Open session = (SessionOutcome.Open) opened;
        LockRequest request = new LockRequest(session.session(), lock, "holder", 1, 1, "");
        LockOutcome granted = call(done -> tree.locks().acquire(request, 0, done));
        IdSpan span = call(done -> tree.ids().reserveSpan(60_000, done));
        return new Issued(session, ((LockOutcome.Granted) granted).token(), span);
    }

    private static void assertAbove(Issued later, Issued earlier) {
        assertThat(later.token()).isGreaterThan(earlier.token()).isLessThan(1L << 53);
        assertThat(later.session().session()).isGreaterThan(earlier.session().session());
    }

    private byte[] backup(NodeCore core) throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        NodeBackupWriter maker =
                new NodeBackupWriter(
                        directory.resolve("original"),
                        "original",
                        "0",
                        core.groups(),
                        core.journal(),
                        core.platform(),
                        core.services());
        IOException failure = call(done -> maker.write(bytes, false, done));
        assertThat(failure).isNull();
        return bytes.toByteArray();
    }

    @Test
    void restoresAndRecoveryContinueAboveTheLostHistory() throws Exception {
        byte[] backup;
        Issued inBackup;
        Issued last;
        try (InProcessCluster cores = new InProcessCluster(directory, LONG_SESSIONS)) {
            NodeCore original = cores.start("original");
            inBackup = issue(original, "held");
            backup = backup(original);
            last = inBackup;
            for (int i = 0; i < 20; i++) {
                last = issue(original, "lost-" + i);
            }
        }
        for (String name : new String[] {"first", "second"}) {
            // Without the trial start of the restore command, as if that had been killed.
            BackupRestorer.restoreInto(
                    directory.resolve(name), new ByteArrayInputStream(backup), name);
            try (InProcessCluster cores = new InProcessCluster(directory, LONG_SESSIONS)) {
                NodeCore restored = cores.start(name);
                Coordination tree = restored.services().get(Coordination.class);
                SessionOutcome.Open old = inBackup.session();
                SessionOutcome attached =
                        call(
                                done ->
                                        tree.attachSession(
                                                old.session(), old.password(), 10_000, done));
                assertThat(attached).isInstanceOf(SessionOutcome.Expired.class);
                Issued now = issue(restored, "held");
                assertAbove(now, last);
                assertThat(now.span().fromMs()).isGreaterThanOrEqualTo(last.span().untilMs());
                last = now;
            }
        }
        try (InProcessCluster cores = new InProcessCluster(directory, LONG_SESSIONS)) {
            Coordination tree = cores.start("second").services().get(Coordination.class);
            assertThat(tree.sessions()).as("an ordinary restart keeps sessions").hasSize(1);
        }
        Map<String, String> flags =
                Map.of(
                        "data.dir",
                        directory.resolve("second").toString(),
                        "node.id",
                        "second",
                        "journal.segment-bytes",
                        "16MiB",
                        "peer.port",
                        "0");
        ClusterRecovery.run(ConfigLoader.load(SettingsCatalog.mainstay(), null, flags, Map.of()));
        try (InProcessCluster cores = new InProcessCluster(directory, LONG_SESSIONS)) {
            Issued recovered = issue(cores.start("second"), "held");
            assertAbove(recovered, last);
            assertThat(recovered.token() - last.token())
                    .as("room for a lost log tail")
                    .isGreaterThan(1_000);
        }
    }
}
