package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mainstay.it.transactions.FakeBranchService;
import io.mainstay.testkit.Conditions;

import tools.jackson.databind.JsonNode;

import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// A finished saga, a parked saga, an open TCC transaction, a message topic and a Seata row lock.
///
/// Branches that may be called later are queues, so that the data names no port that is in use.
final class TransactionContent implements ReleasedData.Content {

    private static final Duration KEPT = Duration.ofDays(365);

    @Override
    public void write(NodeClients clients, String part) throws Exception {
        for (String queue : new String[] {"done-", "cancel-"}) {
            clients.api("PUT", "messaging/queues/" + queue + part, "{'durable':true}");
        }
        String done = "queue:///done-" + part;
        clients.dtm("submit", saga("finished-" + part, done));
        try (FakeBranchService failing = new FakeBranchService()) {
            failing.respond("/step", 500);
            clients.dtm("submit", saga("parked-" + part, failing.url("/step")));
            Conditions.await(
                    "a parked saga",
                    NodeClients.DEADLINE,
                    () -> clients.get("transactions/parked-" + part).get("parked").asBoolean());
        }
        awaitStatus(clients, "finished-" + part, "succeeded");

        String tcc = "{'gid':'tcc-" + part + "','trans_type':'tcc'";
        clients.dtm("prepare", tcc + ",'timeout_to_fail':31536000}");
        clients.dtm(
                "registerBranch",
                tcc
                        + ",'branch_id':'01','data':'reserved','confirm':'"
                        + done
                        + "','cancel':'queue:///cancel-"
                        + part
                        + "'}");
        clients.dtm("subscribe?topic=topic-" + part + "&url=" + done, "");

        try (RawSeataClient seata = new RawSeataClient(clients)) {
            String xid = seata.begin();
            seata.lock(xid, "stock:" + part);
            clients.facts().put("xid-" + part, xid);
        }
    }

    private static String saga(String gid, String target) {
        return "{'gid':'%s','trans_type':'saga','steps':[{'action':'%s','compensate':'%s'}],'payloads':['{}']}"
                .formatted(gid, target, target);
    }

    private static void awaitStatus(NodeClients clients, String gid, String status) {
        Conditions.await(
                gid + " is " + status,
                NodeClients.DEADLINE,
                () -> clients.get("transactions/" + gid).get("status").asString().equals(status));
    }

    @Override
    public void verify(NodeClients clients, String part) throws Exception {
        if (clients.isWithin(KEPT)) {
            awaitStatus(clients, "finished-" + part, "succeeded");
        }
        JsonNode parked = clients.get("transactions/parked-" + part);
        assertThat(parked.get("status").asString()).isEqualTo("submitted");
        assertThat(parked.get("parked").asBoolean()).isTrue();

        // After its timeout the node has aborted it already, with the same result.
        String dtm = "http://127.0.0.1:" + clients.node().dtmPort() + "/api/dtmsvr/";
        NodeClients.send(
                "POST",
                dtm + "abort",
                "{'gid':'tcc-" + part + "','trans_type':'tcc'}",
                NodeClients.basic(NodeClients.USER));
        awaitStatus(clients, "tcc-" + part, "failed");
        try (Connection connection = clients.amqp()) {
            Channel channel = connection.createChannel();
            GetResponse cancel = channel.basicGet("cancel-" + part, true);
            assertThat(new String(cancel.getBody(), StandardCharsets.UTF_8)).isEqualTo("reserved");
            assertThat(channel.messageCount("done-" + part))
                    .as("calls of the finished saga")
                    .isEqualTo(1);
        }
        assertThat(clients.dtm("queryKV?cat=topics&key=topic-" + part, "").toString())
                .contains("queue:///done-" + part);

        // Its resource manager never connects, so the lock outlasts the timeout too.
        try (RawSeataClient seata = new RawSeataClient(clients)) {
            String other = seata.begin();
            assertThat(seata.isLockable(other, "stock:" + part)).isFalse();
            assertThat(seata.isLockable(other, "stock:free")).isTrue();
            assertThat(
                            seata.isLockable(
                                    clients.facts().getProperty("xid-" + part), "stock:" + part))
                    .isTrue();
        }
    }
}
