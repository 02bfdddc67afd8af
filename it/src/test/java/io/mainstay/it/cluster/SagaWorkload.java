package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.transactions.FakeBranchService;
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

    public SagaWorkload(List<NodeProcess> nodes) throws IOException {
        this.nodes = nodes;
        branches.respond("/decline", 409);
    }

    private static boolean fails(int number) {
        return number % 2 == 1;
    }

    private String url(int number, String path) {
        NodeProcess node = nodes.get(number % nodes.size());
        return "http://" + node.address() + ":" + node.dtmPort() + "/api/dtmsvr/" + path;
    }

    @Override
    void write(int number) throws Exception {
        String saga =
                """
                {"gid": "saga-%d", "trans_type": "saga", "retry_interval": 1, "payloads": ["{}", "{}"],
                 "steps": [{"action": "%s", "compensate": "%s"}, {"action": "%s", "compensate": "%s"}]}
                """
                        .formatted(
                                number,
                                branches.url("/reserve"),
                                branches.url("/release"),
                                branches.url(fails(number) ? "/decline" : "/pay"),
                                branches.url("/refund"));
        TestHttp.Response response = TestHttp.call("POST", url(number, "submit"), saga);
        if (response.status() != 200) {
            throw new IOException(response.toString());
        }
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
    void disconnect() {
        branches.close();
    }
}
