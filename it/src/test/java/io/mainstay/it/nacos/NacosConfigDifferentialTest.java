package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;

/// Sends the same requests to a node and to the Nacos 3.1 without login at `-Dmainstay.nacos-peer=HOST:PORT`.
/// The node's response must have every non-empty field of the peer's, with the same value.
@EnabledIfSystemProperty(named = "mainstay.nacos-peer", matches = ".+")
class NacosConfigDifferentialTest {
    /// Fields of which only the JSON type is compared.
    private static final Set<String> VARYING =
            Set.of(
                    "id",
                    "message",
                    "lastModified",
                    "createTime",
                    "modifyTime",
                    "createdTime",
                    "lastModifiedTime",
                    "extInfo",
                    "requestId");

    /// The peer serves a write only some time after acknowledging it.
    private static final Duration PEER_LAG = Duration.ofSeconds(2);

    /// A line is an HTTP request, with a header after ` | `, or a gRPC request. `NS` is the namespace.
    private static final String REQUESTS =
            """
            POST /v3/admin/core/namespace namespaceId=NS&namespaceName=Test&namespaceDesc=d
            GET /v3/admin/core/namespace?namespaceId=NS
            GET /v3/admin/core/namespace/check?namespaceId=NS
            GET /v1/cs/configs?$1
            GET /v1/cs/configs?$1&show=all
            GET /v2/cs/config?$2
            GET /v3/client/cs/config?$3
            GET /v3/admin/cs/config?$3
            ConfigQueryRequest {$G}
            POST /v1/cs/configs $1&content=
            POST /v1/cs/configs tenant=NS&group=G&dataId=a/b&content=a
            POST /v2/cs/config $2
            GET /v2/cs/config?group=G
            POST /v1/cs/configs $1&content=%E8%AE%A2:+1%0D%0A&type=yaml&desc=d&appName=shop&config_tags=x,y&src_user=ann
            GET /v1/cs/configs?$1
            GET /v1/cs/configs?$1&show=all
            GET /v2/cs/config?$2
            GET /v3/client/cs/config?$3
            GET /v3/admin/cs/config?$3
            ConfigQueryRequest {$G}
            ConfigBatchListenRequest {'listen':true,'configListenContexts':[{$G,'md5':''}]}
            ConfigBatchListenRequest {'listen':false,'configListenContexts':[{$G,'md5':''}]}
            POST /v1/cs/configs/listener Listening-Configs=a.yaml%02G%02%02NS%01 | Long-Pulling-Timeout 30000
            POST /v1/cs/configs/listener Listening-Configs=
            GET /v1/cs/configs?search=accurate&$1&pageNo=1&pageSize=9
            GET /v1/cs/configs?search=blur&tenant=NS&dataId=*.yaml&group=&pageNo=1&pageSize=9
            GET /v1/cs/configs?search=blur&tenant=NS&dataId=yaml&group=&pageNo=1&pageSize=9
            GET /v2/cs/config/searchDetail?$1&config_detail=*1*&pageNo=1&pageSize=9
            GET /v3/admin/cs/config/list?$3&pageNo=1&pageSize=9
            GET /v2/cs/history/configs?namespaceId=NS
            ConfigPublishRequest {$G,'content':'lost','casMd5':'0'}
            POST /v1/cs/configs $1&content=lost | casMd5 0
            POST /v3/admin/cs/config $3&content=two&srcUser=ann
            GET /v1/cs/configs?$1
            GET /v1/cs/history?search=accurate&$1
            GET /v2/cs/history/list?$2
            GET /v3/admin/cs/history/list?$3&pageNo=1&pageSize=9
            GET /v1/cs/configs?$1&tag=t
            POST /v2/cs/config $2&content=tagged&tag=t
            GET /v1/cs/configs?$1&tag=t
            GET /v1/cs/configs?$1 | Vipserver-Tag t
            GET /v1/cs/configs?$1 | Vipserver-Tag other
            ConfigQueryRequest {$G,'tag':'t'}
            GET /v1/cs/configs?$1&beta=true
            GET /v3/admin/cs/config/beta?$3
            POST /v1/cs/configs $1&content=beta | betaIps 127.0.0.1
            GET /v1/cs/configs?$1
            GET /v1/cs/configs?$1 | X-Forwarded-For 192.0.2.1
            GET /v1/cs/configs?$1&beta=true
            GET /v3/admin/cs/config/beta?$3
            ConfigQueryRequest {$G}
            DELETE /v1/cs/configs?$1&beta=true
            GET /v1/cs/configs?$1
            ConfigRemoveRequest {$G}
            DELETE /v2/cs/config?$2
            ConfigQueryRequest {$G}
            ConfigPublishRequest {$G,'content':'new','casMd5':'0'}
            DELETE /v1/cs/configs?$1
            HealthCheckRequest {}
            DELETE /v3/admin/core/namespace?namespaceId=NS
            """;

    @Test
    void responsesMatch(@TempDir Path home) throws Exception {
        String peer = System.getProperty("mainstay.nacos-peer");
        String namespace = UUID.randomUUID().toString();
        Map<String, List<String>> differences = new LinkedHashMap<>();
        try (EmbeddedNode node = EmbeddedNode.start(home);
                var ours = new NacosWireClient(node.nacosAddress(), "").setUp();
                var theirs = new NacosWireClient(peer, "").setUp()) {
            for (String template : REQUESTS.lines().toList()) {
                String line = expand(template).replace("NS", namespace);
                JsonNode actual = send(node.nacosAddress(), ours, line);
                List<String> found = new ArrayList<>();
                long deadline = System.nanoTime() + PEER_LAG.toNanos();
                do {
                    found.clear();
                    compare("", send(peer, theirs, line), actual, found);
                } while (!found.isEmpty()
                        && line.matches("(GET|ConfigQuery).*")
                        && System.nanoTime() - deadline < 0);
                if (!found.isEmpty()) {
                    differences.put(differences.size() + ": " + template, found);
                }
                ours.call("HealthCheckRequest", "{}");
                theirs.call("HealthCheckRequest", "{}");
            }
        }
        differences.entrySet().forEach(System.out::println);
        assertThat(differences).isEmpty();
    }

    private static String expand(String template) {
        return template.replace("$1", "dataId=a.yaml&group=G&tenant=NS")
                .replace("$2", "dataId=a.yaml&group=G&namespaceId=NS")
                .replace("$3", "dataId=a.yaml&groupName=G&namespaceId=NS")
                .replace("$G", "'dataId':'a.yaml','group':'G','tenant':'NS'");
    }

    private static JsonNode send(String address, NacosWireClient grpc, String line)
            throws Exception {
        String[] words = line.split(" ", 2);
        if (words[0].endsWith("Request")) {
            return grpc.call(words[0], words[1]);
        }
        String[] parts = line.split(" \\| ", 2);
        NacosScriptClient.Reply reply =
                new NacosScriptClient(address)
                        .send(parts[0], parts.length == 1 ? new String[0] : parts[1].split(" ", 2));
        ObjectNode result = JsonMapper.shared().createObjectNode().put("status", reply.status());
        for (String header : List.of("Content-MD5", "Config-Type", "isBeta", "Vipserver-Tag")) {
            result.put(header, reply.headers().firstValue(header).orElse(""));
        }
        boolean isJson = reply.text().startsWith("{");
        if (reply.status() == 200) {
            return isJson ? result.set("json", reply.json()) : result.put("text", reply.text());
        }
        return isJson && !line.contains("/v1/")
                ? result.set("code", reply.json().get("code"))
                : result;
    }

    private static void compare(
            String name, JsonNode expected, JsonNode actual, List<String> differences) {
        if (expected.isObject()) {
            expected.properties()
                    .forEach(
                            field ->
                                    compare(
                                            field.getKey(),
                                            field.getValue(),
                                            actual.path(field.getKey()),
                                            differences));
        } else if (expected.isArray() && expected.size() == actual.size()) {
            IntStream.range(0, expected.size())
                    .forEach(i -> compare(name, expected.get(i), actual.path(i), differences));
        } else if (!isEquivalent(name, expected, actual)) {
            differences.add("%s: %s instead of %s".formatted(name, actual, expected));
        }
    }

    private static boolean isEquivalent(String name, JsonNode expected, JsonNode actual) {
        if (expected.isNull()
                || expected.toString().equals("\"\"")
                || (actual.isMissingNode() && expected.toString().matches("0|false"))) {
            return true;
        }
        // The peer's database pads opType.
        return VARYING.contains(name)
                ? expected.getNodeType() == actual.getNodeType()
                : name.equals("opType")
                        ? expected.asString().strip().equals(actual.asString())
                        : expected.equals(actual);
    }
}
