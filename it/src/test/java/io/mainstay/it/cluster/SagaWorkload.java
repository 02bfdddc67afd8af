package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.transactions.FakeBranchService;
import io.mainstay.it.transactions.StockDtmClient;
import io.mainstay.it.transactions.StockDtmClient.Step;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.util.List;

/// Submits sagas to each node in turn. The second step of every other one fails.
public final class SagaWorkload extends Workload {

    private final List<NodeProcess> nodes;
    private final FakeBranchService branches = new FakeBranchService();
    private final StockDtmClient client = new StockDtmClient();

    public SagaWorkload(List<NodeProcess> nodes) throws IOException {
        this.nodes = nodes;
        branches.respond("/decline", 409);
    }

    private static boolean fails(int number) {
        return number % 2 == 1;
    }

    private String address(int number) {
        NodeProcess node = nodes.get(number % nodes.size());
        return node.address() + ":" + node.dtmPort();
    }

    private String url(int number, String path) {
        return "http://" + address(number) + "/api/dtmsvr/" + path;
    }

    @Override
    void write(int number) throws Exception {
        client.submitSaga(
                address(number),
                "saga-" + number,
                List.of(
                        new Step(branches.url("/reserve"), branches.url("/release")),
                        new Step(
                                branches.url(fails(number) ? "/decline" : "/pay"),
                                branches.url("/refund"))));
    }

    @Override
    public void verify() {
        for (int number : acknowledged) {
            String gid = "saga-" + number;
            String status = fails(number) ? "failed" : "succeed";
            Conditions.await(
                    gid + " has " + status,
                    DEADLINE,
                    () ->
                            JsonMapper.shared()
                                    .readTree(TestHttp.get(url(number, "query?gid=" + gid)).body())
                                    .at("/transaction/status")
                                    .asString()
                                    .equals(status));
            // A branch may be called again after a failover.
            assertThat(branches.paths(gid).stream().distinct())
                    .as(gid)
                    .containsExactlyElementsOf(
                            fails(number)
                                    ? List.of("/reserve", "/decline", "/refund", "/release")
                                    : List.of("/reserve", "/pay"));
        }
    }

    @Override
    void disconnect() throws IOException {
        branches.close();
        client.close();
    }
}
