package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.transactions.SeataFixture;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Seata's client and dtm's sagas continue while one node of three is killed and restarted.
@ExtendWith(ClusterPermit.class)
class TransactionFailoverTest {

    @TempDir Path directory;

    @Test
    void acknowledgedTransactionsCompleteAfterAFailover() throws Exception {
        try (ThreeNodeCluster cluster = new ThreeNodeCluster(directory.resolve("cluster"));
                Workload sagas = new SagaWorkload(cluster.nodes());
                Workload seata = new SeataWorkload(directory, cluster.nodes())) {
            List<Workload> workloads = List.of(sagas, seata);
            workloads.forEach(Workload::start);
            workloads.forEach(Workload::awaitProgress);

            NodeProcess first = cluster.nodes().getFirst();
            first.kill();
            workloads.forEach(Workload::awaitProgress);
            first.restart();
            cluster.awaitHealth();

            for (Workload workload : workloads) {
                workload.stop();
                workload.verify();
            }
        }
    }

    /// Commits TCC transactions with Seata's client.
    private static final class SeataWorkload extends Workload {
        private final SeataFixture application;
        private final NodeProcess node;
        private final Map<Integer, String> xids = new ConcurrentHashMap<>();

        SeataWorkload(Path directory, List<NodeProcess> nodes) throws Exception {
            node = nodes.getFirst();
            application = new SeataFixture(directory, false);
            application.start(
                    nodes.stream()
                            .map(each -> "127.0.0.1:" + each.seataPort())
                            .collect(
                                    Collectors.joining(
                                            ";", "seata.service.grouplist.default=", "")));
        }

        @Override
        void write(int number) throws Exception {
            SeataFixture.Result result;
            try {
                result = application.run("actions/tcc?commit");
            } catch (AssertionError failed) {
                throw new IOException(failed);
            }
            if (!result.end().equals("Committed")) {
                throw new IOException(result.toString());
            }
            xids.put(number, result.xid());
        }

        @Override
        void verify() throws Exception {
            for (String xid : xids.values()) {
                SeataFixture.awaitStatus(node, xid, "succeeded");
                assertThat(application.call("actions/events?" + xid))
                        .as(xid)
                        .contains("confirm")
                        .doesNotContain("cancel");
            }
        }

        @Override
        void disconnect() {
            application.close();
        }
    }
}
