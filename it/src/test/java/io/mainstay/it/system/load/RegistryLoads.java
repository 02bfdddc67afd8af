package io.mainstay.it.system.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Instance;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Registration;
import io.mainstay.it.EurekaTestClient;
import io.mainstay.it.cluster.NetflixEurekaClient;
import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.StockNacosClient;
import io.mainstay.it.system.load.RegisterLoad.Consistency;
import io.mainstay.testkit.NodeProcess;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Creates a [RegisterLoad] on the metadata of a service instance for each protocol.
final class RegistryLoads {

    private static final int LEASE_SECONDS = 24 * 3_600;
    private static final String HOST = "127.0.0.1";
    private static final int PORT = 8080;

    private RegistryLoads() {}

    /// Writes over REST, because Netflix's client does not report acknowledgements.
    static RegisterLoad eureka(LoadContext context) throws Exception {
        RegisterLoad load = new RegisterLoad(context, "eureka");
        assertThat(
                        new EurekaTestClient(context.nodes().getFirst().eurekaUrl())
                                .register("STOCK", "stock-1", LEASE_SECONDS))
                .isEqualTo(204);
        load.writeWith(
                (node, text) ->
                        RegisterLoad.call(
                                "PUT",
                                node.eurekaUrl() + "apps/STOCK/stock-1/metadata?value=" + text,
                                ""));
        load.readAt(Consistency.BOUNDED_LAG, node -> node.eurekaUrl() + "apps/STOCK");
        NetflixEurekaClient client =
                load.own(
                        new NetflixEurekaClient(
                                "netflix-1",
                                context.nodes().stream().map(NodeProcess::eurekaUrl).toList(),
                                LEASE_SECONDS,
                                Set.of()));
        load.follow(() -> client.metadata("STOCK", "stock-1").get("value"));
        return load;
    }

    static RegisterLoad streaming(LoadContext context) {
        RegisterLoad load = new RegisterLoad(context, "streaming");
        ClientOptions options =
                ClientOptions.builder()
                        .addresses(List.of(context.addresses("grpc").split(",", -1)))
                        .build();
        Registration registration =
                load.own(MainstayClient.connect(options)).register(instance(""));
        load.writeWith((_, text) -> registration.update(instance(text)).get(10, TimeUnit.SECONDS));
        load.readAt(Consistency.LEASED, node -> node.eurekaUrl() + "apps/BILLING");
        Consumer<String> listener = load.listener();
        load.own(MainstayClient.connect(options))
                .subscribe("billing")
                .onChange(
                        view ->
                                view.instances()
                                        .forEach(
                                                each ->
                                                        listener.accept(
                                                                each.metadata().toString())));
        return load;
    }

    private static Instance instance(String text) {
        return Instance.of("billing", "billing-1", HOST, PORT)
                .metadata(Map.of("value", text))
                .build();
    }

    static RegisterLoad nacos(LoadContext context) {
        RegisterLoad load = new RegisterLoad(context, "nacos-naming");
        StockNacosClient client =
                load.own(
                        StockNacosClient.naming(NacosClientVersion.V3, context.addresses("nacos")));
        load.writeWith(
                (_, text) ->
                        client.call(
                                "registerInstance",
                                "search",
                                client.bean(
                                        "api.naming.pojo.Instance",
                                        Map.of(
                                                "ip",
                                                HOST,
                                                "port",
                                                PORT,
                                                "metadata",
                                                Map.of("value", text)))));
        load.readAt(
                Consistency.LEASED,
                node ->
                        "http://"
                                + node.nacosAddress()
                                + "/nacos/v1/ns/instance/list?serviceName=search");
        load.follow(() -> client.call("getAllInstances", "search").toString());
        return load;
    }
}
