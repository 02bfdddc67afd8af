package io.mainstay.head.nacos.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentArchive;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.GrayRule;
import io.mainstay.configuration.api.ListenerReport;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.nacos.wire.NacosJson;
import io.mainstay.head.nacos.wire.NacosMessage;
import io.netty.handler.codec.DateFormatter;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JsonGenerator;

import java.net.URLEncoder;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Handles the HTTP requests for one document. In v1, parameters select the operation.
final class ConfigHttpHandler {
    private static final Pattern HEADER_VALUE = Pattern.compile("[!-~]*");

    private final ConfigOperations operations;
    private final ConfigBulkHandler bulk;

    ConfigHttpHandler(ConfigOperations operations, ConfigBulkHandler bulk) {
        this.operations = operations;
        this.bulk = bulk;
    }

    void addTo(NacosRoutes routes) {
        String v1 = "/v1/cs/configs";
        routes.http(HttpMethod.GET, v1, this::onV1Get);
        routes.http(HttpMethod.HEAD, v1, this::query);
        routes.http(HttpMethod.GET, v1 + "/catalog", this::describeAttributes);
        routes.http(HttpMethod.POST, v1, this::onV1Post);
        routes.http(HttpMethod.DELETE, v1, this::onV1Delete);
        routes.http(HttpMethod.GET, v1 + "/listener", this::listListeners);
        String v2 = "/v2/cs/config";
        routes.http(HttpMethod.GET, v2, this::query);
        routes.http(HttpMethod.POST, v2, this::publish);
        routes.http(HttpMethod.DELETE, v2, this::remove);
        routes.http(HttpMethod.GET, v2 + "/searchDetail", bulk::search);
        routes.http(HttpMethod.GET, "/v3/client/cs/config", this::query);
        String v3 = "/v3/admin/cs/config";
        routes.http(HttpMethod.GET, v3, this::describe);
        routes.http(HttpMethod.POST, v3, this::publish);
        routes.http(HttpMethod.DELETE, v3, this::remove);
        routes.http(
                HttpMethod.PUT,
                v3 + "/metadata",
                call ->
                        operations.updateMetadata(
                                call, () -> call.value(out -> out.writeBoolean(true))));
        routes.http(HttpMethod.GET, v3 + "/beta", this::describeBeta);
        routes.http(HttpMethod.DELETE, v3 + "/beta", this::stopBeta);
        routes.http(HttpMethod.GET, v3 + "/listener", this::listListeners);
        routes.http(HttpMethod.GET, v3 + "/list", bulk::search);
        routes.http(HttpMethod.DELETE, v3 + "/batch", bulk::removeByIds);
        routes.http(
                HttpMethod.GET,
                v3 + "/export",
                call -> bulk.export(call, DocumentArchive.Format.V2));
        routes.http(HttpMethod.POST, v3 + "/import", bulk::importArchive);
        routes.http(HttpMethod.POST, v3 + "/clone", bulk::cloneByIds);
        for (String prefix : List.of("/v1", "/v2", "/v3/admin")) {
            routes.http(HttpMethod.GET, prefix + "/cs/history/configs", bulk::list);
        }
    }

    private void onV1Get(NacosHttpCall call) {
        NacosFields fields = call.fields();
        if (fields.bool("export", false)) {
            bulk.export(call, DocumentArchive.Format.V1);
        } else if (fields.bool("exportV2", false)) {
            bulk.export(call, DocumentArchive.Format.V2);
        } else if (!fields.string("search").isEmpty()) {
            bulk.search(call);
        } else if (fields.bool("beta", false)) {
            describeBeta(call);
        } else if (fields.string("show").equals("all")) {
            describe(call);
        } else {
            query(call);
        }
    }

    private void onV1Post(NacosHttpCall call) {
        if (call.fields().bool("import", false)) {
            bulk.importArchive(call);
        } else if (call.fields().bool("clone", false)) {
            bulk.cloneByIds(call);
        } else {
            publish(call);
        }
    }

    private void onV1Delete(NacosHttpCall call) {
        if (call.fields().string("delType").equals("ids")) {
            bulk.removeByIds(call);
        } else {
            remove(call);
        }
    }

    private void query(NacosHttpCall call) {
        operations.query(
                call,
                ConfigClients.of(call),
                version -> {
                    if (version == null) {
                        respondNotFound(call);
                        return;
                    }
                    putHeaders(call, version);
                    switch (call.version()) {
                        case 1 -> call.respond(contentType(version), version.content().bytes());
                        case 2 -> call.result(out -> out.writeString(version.content().text()));
                        default ->
                                call.result(
                                        NacosJson.objectOf(
                                                out -> {
                                                    NacosMessage.writeSuccess(out);
                                                    out.writeNullProperty("message")
                                                            .writeNullProperty("requestId");
                                                    if (ConfigJson.tag(version) == null) {
                                                        out.writeNullProperty("tag");
                                                    }
                                                    ConfigJson.writeQueryResponse(out, version);
                                                }));
                    }
                });
    }

    private static void respondNotFound(NacosHttpCall call) {
        NacosException error =
                new NacosException(NacosException.Kind.NOT_FOUND, ConfigOperations.NOT_FOUND)
                        .withV1Body(ConfigOperations.NOT_FOUND + "\n");
        if (call.version() == 3) {
            call.result(error.code());
        } else {
            call.fail(error);
        }
    }

    /// HTML and XML are served as text, because a browser would run their scripts.
    private static String contentType(Document version) {
        return (ConfigJson.type(version).equals("json") ? "application/json" : "text/plain")
                + ";charset=UTF-8";
    }

    private static void putHeaders(NacosHttpCall call, Document version) {
        HttpServerResponse response = call.request().response();
        call.forbidCaching();
        if (call.version() == 2) {
            response.putHeader("Content-Type", NacosHttpCall.JSON_UTF8);
        }
        response.putHeader("Content-MD5", version.md5());
        response.putHeader("Last-Modified", DateFormatter.format(new Date(version.timeMs())));
        putIfPresent(response, "Config-Type", ConfigJson.type(version));
        String dataKey = version.metadata().encryptedDataKey();
        putIfPresent(
                response,
                "Encrypted-Data-Key",
                version.gray() == null || !dataKey.isEmpty() ? dataKey : null);
        putIfPresent(response, "isBeta", ConfigJson.isBeta(version) ? "true" : null);
        putIfPresent(response, "tag", ConfigJson.tag(version));
        putIfPresent(response, ConfigClients.TAG_HEADER, ConfigJson.tag(version));
    }

    private static void putIfPresent(
            HttpServerResponse response, String name, @Nullable String value) {
        if (value != null) {
            response.putHeader(
                    name,
                    HEADER_VALUE.matcher(value).matches()
                            ? value
                            : URLEncoder.encode(value, UTF_8));
        }
    }

    /// Also accepts the headers as parameters: ignoring one would publish to all clients, or unconditionally.
    private void publish(NacosHttpCall call) {
        NacosFields fields = call.fields();
        operations.publish(
                call,
                fields,
                fields.string("betaIps", call.header("betaIps")),
                fields.string("casMd5", call.header("casMd5")),
                () -> call.value(out -> out.writeBoolean(true)));
    }

    private void remove(NacosHttpCall call) {
        if (call.fields().bool("beta", false)) {
            stopBeta(call);
        } else {
            operations.remove(call, () -> call.value(out -> out.writeBoolean(true)));
        }
    }

    private void stopBeta(NacosHttpCall call) {
        operations.endGray(
                call,
                GrayRule.BETA,
                () -> call.resultInEveryVersion("stop beta ok", out -> out.writeBoolean(true)));
    }

    private void describe(NacosHttpCall call) {
        DocumentKey key = operations.readableKey(call);
        operations.readCurrent(
                call,
                reader -> {
                    Document version = reader.find(key);
                    if (version == null && call.version() == 1) {
                        call.text("");
                    } else {
                        call.value(detail(call, reader, version, ConfigOperations.NOT_PUBLISHED));
                    }
                });
    }

    private void describeAttributes(NacosHttpCall call) {
        DocumentKey key = operations.readableKey(call);
        operations.readCurrent(
                call,
                reader ->
                        call.resultInEveryVersion(
                                null,
                                reader.find(key) instanceof Document version
                                        ? attributes(new ConfigJson(call, reader), version)
                                        : JsonGenerator::writeNull));
    }

    private static NacosJson.Writer attributes(ConfigJson json, Document version) {
        return NacosJson.objectOf(
                out ->
                        json.writeAttributes(
                                out.writeStringProperty("type", ConfigJson.type(version)),
                                version));
    }

    private void describeBeta(NacosHttpCall call) {
        DocumentKey key = operations.readableKey(call);
        operations.readCurrent(
                call,
                reader -> {
                    Document beta =
                            reader.grayVersions(key).stream()
                                    .filter(
                                            version ->
                                                    version.gray() instanceof GrayRule rule
                                                            && rule.name().equals(GrayRule.BETA))
                                    .findFirst()
                                    .orElse(null);
                    call.resultInEveryVersion(
                            "query beta ok",
                            beta == null && call.version() == 1
                                    ? JsonGenerator::writeNull
                                    : detail(call, reader, beta, "Config is not in beta."));
                });
    }

    private static NacosJson.Writer detail(
            NacosHttpCall call,
            DocumentReader reader,
            @Nullable Document version,
            String errorIfAbsent) {
        if (version == null) {
            throw new NacosException(NacosException.Kind.NOT_FOUND, errorIfAbsent);
        }
        return NacosJson.objectOf(out -> new ConfigJson(call, reader).writeDetail(out, version));
    }

    private void listListeners(NacosHttpCall call) {
        DocumentKey key = operations.readableKey(call);
        call.authorize(Action.INSPECT, new Resource(ResourceType.DOCUMENT, key.namespace(), ""));
        operations
                .documents()
                .listeners(key, report -> call.execute(() -> respondListeners(call, report)));
    }

    /// The format has one MD5 per address. The report begins with the outdated clients, so theirs is shown.
    private static void respondListeners(NacosHttpCall call, ListenerReport report) {
        Map<String, String> md5ByAddress = new TreeMap<>();
        report.clients()
                .forEach(entry -> md5ByAddress.putIfAbsent(entry.client().address(), entry.md5()));
        call.value(
                NacosJson.objectOf(
                        out -> {
                            if (call.version() == 1) {
                                // Misspelled in the protocol.
                                out.writeNumberProperty("collectStatus", 200)
                                        .writeObjectPropertyStart("lisentersGroupkeyStatus");
                            } else {
                                out.writeStringProperty("queryType", "config")
                                        .writeObjectPropertyStart("listenersStatus");
                            }
                            md5ByAddress.forEach(out::writeStringProperty);
                            out.writeEndObject();
                        }));
    }
}
