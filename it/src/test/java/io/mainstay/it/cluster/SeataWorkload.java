package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.transactions.SeataFixture;
import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Runs TCC transactions with Seata's client, and rolls back every third.
public final class SeataWorkload extends Workload {

    private final SeataFixture application;
    private final NodeProcess node;
    private final Map<Integer, String> xids = new ConcurrentHashMap<>();

    public SeataWorkload(Path directory, List<NodeProcess> nodes) throws Exception {
        node = nodes.getFirst();
        application = new SeataFixture(directory, false);
        application.start(
                nodes.stream()
                        .map(each -> "127.0.0.1:" + each.seataPort())
                        .collect(Collectors.joining(";", "seata.service.grouplist.default=", "")));
    }

    private static boolean commits(int number) {
        return number % 3 != 2;
    }

    @Override
    void write(int number) throws Exception {
        SeataFixture.Result result;
        try {
            result = application.run("actions/tcc?" + (commits(number) ? "commit" : "rollback"));
        } catch (AssertionError failed) {
            // The rest of the message is the application's whole log.
            throw new IOException(failed.getMessage().lines().findFirst().orElse(""), failed);
        }
        if (!result.end().equals(commits(number) ? "Committed" : "Rollbacked")) {
            throw new IOException(result.toString());
        }
        xids.put(number, result.xid());
    }

    /// Plants a bug: commits a transaction, and then cancels its branch.
    public void commitAndCancel() throws Exception {
        write(0);
        acknowledged.add(0);
        application.call("actions/cancel?" + xids.get(0));
    }

    @Override
    public void verify() throws Exception {
        for (int number : acknowledged) {
            boolean isCommitted = commits(number);
            String xid = xids.get(number);
            SeataFixture.awaitStatus(node, xid, isCommitted ? "succeeded" : "failed");
            assertThat(application.call("actions/events?" + xid))
                    .as(xid)
                    .contains(isCommitted ? "confirm" : "cancel")
                    .doesNotContain(isCommitted ? "cancel" : "confirm");
        }
    }

    @Override
    void disconnect() {
        application.close();
    }
}
