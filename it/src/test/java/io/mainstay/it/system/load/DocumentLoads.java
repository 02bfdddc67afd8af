package io.mainstay.it.system.load;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.SpringProgram;
import io.mainstay.it.configuration.ConfiguredPrograms;
import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.StockNacosClient;
import io.mainstay.it.system.load.RegisterLoad.Consistency;
import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.util.function.Function;

/// Creates a [RegisterLoad] on a configuration document for each protocol.
final class DocumentLoads {

    /// The history must see every attempt. One that the client repeats internally has no response,
    /// and so may still take effect after the repeated one.
    private static final String NO_RETRIES = "nacos.remote.client.grpc.retry.times=0";

    private DocumentLoads() {}

    static RegisterLoad nacos(LoadContext context) {
        RegisterLoad load = new RegisterLoad(context, "nacos-config");
        StockNacosClient client =
                load.own(
                        StockNacosClient.config(
                                NacosClientVersion.V3, context.addresses("nacos"), NO_RETRIES));
        load.writeWith(
                (_, text) -> {
                    if (!client.publish("counter", "G", text)) {
                        throw new IOException("Not published");
                    }
                });
        load.readAt(
                Consistency.LINEARIZABLE,
                node ->
                        "http://"
                                + node.nacosAddress()
                                + "/nacos/v1/cs/configs?dataId=counter&group=G");
        load.follow(client.listen("counter", "G")::getLast);
        return load;
    }

    static RegisterLoad springConfig(LoadContext context) {
        RegisterLoad load = new RegisterLoad(context, "spring-config");
        Function<NodeProcess, String> url =
                node -> ExtraPorts.url(context.ports(node).springConfig());
        load.writeWith((node, text) -> publish(node, "DEFAULT_GROUP/cart.properties", text));
        load.readAt(Consistency.LINEARIZABLE, node -> url.apply(node) + "/cart/default");
        followProgram(
                load,
                "PollingApplication",
                "values",
                "--spring.main.web-application-type=none",
                "--spring.application.name=cart",
                "--spring.config.import=configserver:",
                "--spring.cloud.config.enabled=true",
                "--spring.cloud.config.uri=" + context.addresses(",", url),
                "--logging.level.root=warn");
        return load;
    }

    static RegisterLoad apollo(LoadContext context) {
        RegisterLoad load = new RegisterLoad(context, "apollo");
        Function<NodeProcess, String> url = node -> ExtraPorts.url(context.ports(node).apollo());
        load.writeWith((node, text) -> publish(node, "orders/application.properties", text));
        load.readAt(
                Consistency.LINEARIZABLE,
                node -> url.apply(node) + "/configs/orders/default/application");
        followProgram(
                load,
                "ApolloReader",
                "application",
                "-Dapp.id=orders",
                // In minutes. Failed long polls back off for up to two.
                "-Dapollo.refreshInterval=1",
                "-Dapollo.meta=" + context.addresses(",", url),
                "-Dapollo.cache-dir=" + context.directory(),
                "application");
        return load;
    }

    private static void publish(NodeProcess node, String path, String text) throws Exception {
        RegisterLoad.call(
                "PUT",
                node.httpUrl() + "/api/v1/documents/" + path,
                "{\"content\": \"a=%s\"}".formatted(text));
    }

    /// Starts a stock client that prints each value after `verb`.
    private static void followProgram(
            RegisterLoad load, String main, String verb, String... arguments) {
        SpringProgram program =
                load.own(new ConfiguredPrograms(load.context.directory()))
                        .launch(
                                ExamplePaths.configPeer(),
                                "io.mainstay.peer.config." + main,
                                arguments);
        load.follow(() -> program.linesAfter(verb).getLast());
    }
}
