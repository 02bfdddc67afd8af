package io.mainstay.it.system.load;

import io.mainstay.it.consul.ConsulClient;
import io.mainstay.it.system.load.RegisterLoad.Consistency;
import io.mainstay.testkit.NodeProcess;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Creates [RegisterLoad]s whose subscriber is a blocking query, which takes its index from node to node.
final class ConsulLoads {
    private ConsulLoads() {}

    static ConsulClient client(NodeProcess node) {
        return new ConsulClient(node).withTimeout(Duration.ofSeconds(5));
    }

    static RegisterLoad keys(LoadContext context) {
        return watched(
                context,
                "consul-keys",
                "kv/register?raw",
                (node, text) -> client(node).put("kv/register", text));
    }

    static RegisterLoad services(LoadContext context) {
        return watched(
                context,
                "consul-services",
                "health/service/ledger?passing",
                (node, text) -> client(node).register("{'Name':'ledger','Tags':['%s']}", text));
    }

    private static RegisterLoad watched(
            LoadContext context, String name, String query, RegisterLoad.VersionWriter writer) {
        RegisterLoad load = new RegisterLoad(context, name);
        load.writeWith(writer);
        load.readAt(
                Consistency.LINEARIZABLE,
                node -> ExtraPorts.url(node.port("consul")) + "/v1/" + query);
        Consumer<String> listener = load.listener();
        AtomicLong index = new AtomicLong();
        // The wait outlasts the client's timeout, so a missed change stays missed.
        load.consume(
                "blocking queries",
                node -> {
                    ConsulClient.Reply reply = client(node).get(query + "&index=" + index);
                    index.set(reply.index());
                    listener.accept(reply.body());
                });
        return load;
    }
}
