package io.mainstay.it.access;

import static io.mainstay.it.rocketmq.RemotingWireClient.lockBody;
import static io.mainstay.it.rocketmq.RemotingWireClient.queueFields;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.access.AccessProbes.Probe;
import io.mainstay.it.rocketmq.RemotingWireClient;

import org.apache.rocketmq.remoting.protocol.RemotingCommand;

import java.util.List;

/// The rows of [AccessProbes] for RocketMQ's remoting ports.
record RemotingProbes(SecuredNode node) {
    private interface Call {
        RemotingCommand send(RemotingWireClient client, String user) throws Exception;
    }

    /// Gives the user an access key, and connects with it.
    static RemotingWireClient connect(SecuredNode node, String user) throws Exception {
        String key = createKey(node, user);
        return new RemotingWireClient("127.0.0.1:" + node.port("rocketmq"))
                .signedWith(key, SecuredNode.PASSWORD);
    }

    static String createKey(SecuredNode node, String user) throws Exception {
        node.asRoot(
                "http",
                "PUT",
                "/api/v1/access-keys/key-of-" + user,
                "{'user':'%s','secret':'%s'}".formatted(user, SecuredNode.PASSWORD));
        return "key-of-" + user;
    }

    List<Probe> all() {
        return List.of(
                probe("send", (client, _) -> client.send("remoting", "", "a")),
                probe("get a route", (client, _) -> client.call(105, "topic=remoting")),
                probe(
                        "consume in a new group",
                        (client, user) ->
                                client.call(11, queueFields("remoting-" + user, "remoting"))),
                probe(
                        "commit in a group of others",
                        (client, _) -> client.call(15, queueFields("remoting", "remoting"))),
                probe(
                        "lock a queue in a group of others",
                        (client, user) ->
                                client.call(41, "", lockBody(user, "remoting", "remoting"))));
    }

    private Probe probe(String action, Call call) {
        return new Probe(
                "RocketMQ",
                action,
                user -> {
                    try (RemotingWireClient client = connect(node, user)) {
                        RemotingCommand response = call.send(client, user);
                        if (response.getCode() == 16) {
                            throw new AccessProbes.DeniedException();
                        }
                        assertThat(response.getCode()).as(response.getRemark()).isZero();
                    }
                });
    }
}
