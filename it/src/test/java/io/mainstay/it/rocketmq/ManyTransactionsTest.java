package io.mainstay.it.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs enough transactions to move their fingerprints to disk, and resends some after a crash.
@LongTest
class ManyTransactionsTest {
    private static final int COUNT = 50_000;
    private static final int WINDOW = 500;

    @Test
    void commitsAreRememberedAfterACrash(@TempDir Path home) throws Exception {
        try (NodeProcess node =
                NodeProcess.start(JavaProcess.sameJava(), List.of("-Xmx256m"), home)) {
            try (var wire = new RemotingWireClient(node.rocketMqAddress())) {

                for (int first = 0; first < COUNT; first += WINDOW) {
                    commit(wire, first);
                }
            }
            node.kill();
            node.restart();
            try (var wire = new RemotingWireClient(node.rocketMqAddress())) {
                commit(wire, 0);
                commit(wire, COUNT - WINDOW);
                commit(wire, COUNT);
                assertThat(wire.poll("many", COUNT).getFirst().getFlag())
                        .isGreaterThanOrEqualTo(COUNT);
            }
        }
    }

    private static void commit(RemotingWireClient wire, int first) throws Exception {
        for (int i = first; i < first + WINDOW; i++) {
            String fields = RemotingWireClient.sendFields("many", "TRAN_MSG:true,UNIQ_KEY:" + i);
            wire.write(wire.request(310, fields + "&d=1&h=" + i, new byte[100]));
        }
        List<RemotingCommand> commits = new ArrayList<>();
        for (int i = 0; i < WINDOW; i++) {
            RemotingCommand sent = wire.nextResponse();
            String fields =
                    "commitOrRollback=8&commitLogOffset=%d&msgId=%s"
                            .formatted(
                                    RemotingWireClient.idOf(sent),
                                    sent.getExtFields().get("transactionId"));
            commits.add(wire.request(37, fields, null));
        }
        for (RemotingCommand commit : commits) {
            wire.write(commit);
        }
        for (int i = 0; i < WINDOW; i++) {
            assertThat(wire.nextResponse().getCode()).isZero();
        }
    }
}
