package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.access.AccessProbes.Probe;
import io.mainstay.it.nacos.NacosScriptClient;
import io.mainstay.it.nacos.NacosWireClient;

import java.util.List;

/// The rows of [AccessProbes] for the Nacos ports.
final class NacosProbes {
    private static final String NAME = "?tenant=default&dataId=probe&group=G";
    private static final String JSON_NAME = "'tenant':'default','dataId':'probe','group':'G'";

    private final SecuredNode node;

    NacosProbes(SecuredNode node) {
        this.node = node;
    }

    List<Probe> all() {
        return List.of(
                http("publish a document", "POST /v1/cs/configs" + NAME + " content=a"),
                http("read a document", "GET /v1/cs/configs" + NAME),
                http(
                        "listen to a document",
                        "POST /v1/cs/configs/listener Listening-Configs=probe%02G%02%02default%01"),
                http("read a document's history", "GET /v2/cs/history/list" + NAME),
                http("search or export documents", "GET /v1/cs/configs" + NAME + "&search=blur"),
                http("list a document's listeners", "GET /v1/cs/configs/listener" + NAME),
                http("list namespaces", "GET /v1/console/namespaces"),
                http(
                        "create a namespace",
                        "POST /v1/console/namespaces customNamespaceId=probe&namespaceName=Probe"),
                http("delete a namespace", "DELETE /v1/console/namespaces?namespaceId=probe"),
                http(
                        "register an instance",
                        "POST /v1/ns/instance namespaceId=default&serviceName=probe&ip=127.0.0.1&port=1"),
                grpc("read a document", "ConfigQueryRequest", "{" + JSON_NAME + "}"),
                grpc(
                        "listen to a document",
                        "ConfigBatchListenRequest",
                        "{'configListenContexts':[{" + JSON_NAME + "}]}"),
                grpc("remove a document", "ConfigRemoveRequest", "{" + JSON_NAME + "}"),
                grpc(
                        "publish Dubbo's metadata",
                        "ConfigPublishRequest",
                        "{'tenant':'default','dataId':'Shop','group':'mapping','content':'a'}"),
                grpc(
                        "subscribe to a service",
                        "SubscribeServiceRequest",
                        "{'namespace':'default','serviceName':'probe','groupName':'DEFAULT_GROUP','subscribe':true}"));
    }

    private Probe http(String action, String line) {
        return new Probe(
                "Nacos",
                action,
                user ->
                        check(
                                action,
                                new NacosScriptClient(node.nacosAddress())
                                        .send(line, "accessToken", node.nacosToken(user))
                                        .status(),
                                200));
    }

    private Probe grpc(String action, String type, String json) {
        return new Probe(
                "Nacos over gRPC",
                action,
                user -> {
                    try (var client =
                            new NacosWireClient(node.nacosAddress(), node.nacosToken(user))
                                    .setUp()) {
                        check(action, client.call(type, json).path("errorCode").asInt(), 0);
                    }
                });
    }

    private static void check(String action, int code, int success)
            throws AccessProbes.DeniedException {
        if (code == 403) {
            throw new AccessProbes.DeniedException();
        }
        assertThat(code).as(action).isEqualTo(success);
    }
}
