package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.NacosScriptClient;
import io.mainstay.it.nacos.StockNacosClient;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/// Publishes increasing numbers while stock clients listen to them, register, and subscribe to each other.
final class NacosWorkload extends Workload {
    private static final String DOCUMENT = "/v1/cs/configs?dataId=counter&group=G";
    private static final String SERVICE = "nacos-load";

    private final List<NacosScriptClient> scripts;
    private final List<StockNacosClient> clients = new ArrayList<>();
    private final List<List<String>> listeners = new ArrayList<>();
    private final List<Integer> listSizes = new CopyOnWriteArrayList<>();
    private final List<NacosClientVersion> versions;
    private int target;

    /// @param versions each gets a listener, an instance and a subscriber
    NacosWorkload(List<NodeProcess> nodes, List<NacosClientVersion> versions) {
        this.versions = versions;
        this.scripts =
                nodes.stream().map(node -> new NacosScriptClient(node.nacosAddress())).toList();
        String servers =
                nodes.stream().map(NodeProcess::nacosAddress).collect(Collectors.joining(","));
        for (NacosClientVersion version : versions) {
            clients.add(StockNacosClient.naming(version, servers));
            clients.getLast().call("registerInstance", SERVICE, "127.0.0.1", clients.size());
        }
        awaitAllInstances();
        clients.forEach(
                client ->
                        client.call(
                                "subscribe",
                                SERVICE,
                                client.instanceListener(list -> listSizes.add(list.size()))));
        for (NacosClientVersion version : versions) {
            clients.add(StockNacosClient.config(version, servers));
            listeners.add(clients.getLast().listen("counter", "G"));
        }
    }

    private void awaitAllInstances() {
        for (NacosScriptClient script : scripts) {
            Conditions.await(
                    "all Nacos instances",
                    DEADLINE,
                    () ->
                            script.send("GET /v1/ns/instance/list?serviceName=" + SERVICE)
                                            .json()
                                            .path("hosts")
                                            .size()
                                    == versions.size());
        }
    }

    @Override
    void write(int number) throws IOException {
        int current = target;
        // Stay with a node until it fails.
        target = (current + 1) % scripts.size();
        NacosScriptClient.Reply reply =
                scripts.get(current).send("POST " + DOCUMENT + " content=" + number);
        if (reply.status() != 200) {
            throw new IOException(reply.text());
        }
        target = current;
    }

    /// Waits until every listener has the last acknowledged number, or a later one.
    void awaitListeners() {
        int last = Collections.max(acknowledged);
        for (int i = 0; i < listeners.size(); i++) {
            List<String> received = listeners.get(i);
            Conditions.await(
                    "version " + last + " at a listener " + versions.get(i),
                    Duration.ofMinutes(1),
                    () -> !received.isEmpty() && Integer.parseInt(received.getLast()) >= last);
        }
    }

    @Override
    public void verify() {
        awaitListeners();
        awaitAllInstances();
        for (List<String> received : listeners) {
            assertThat(received).doesNotContainNull();
            // A write with an unknown outcome may be applied late.
            assertThat(
                            received.stream()
                                    .map(Integer::valueOf)
                                    .filter(acknowledged::contains)
                                    .toList())
                    .isSorted();
        }
        assertThat(listSizes).hasSizeGreaterThanOrEqualTo(versions.size()).doesNotContain(0);
    }

    @Override
    void disconnect() {
        clients.forEach(StockNacosClient::close);
    }
}
