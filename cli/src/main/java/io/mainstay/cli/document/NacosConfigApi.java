package io.mainstay.cli.document;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Reads the documents of a Nacos server: with the v1 API of Nacos 1 and 2, or the admin API of Nacos 3.
/// A failure is never taken for an absent document.
final class NacosConfigApi {

    static final String PUBLIC = "public";

    private static final int PAGE_SIZE = 50;
    private static final String V1_CONFIGS = "/v1/cs/configs";
    private static final String V3_CONFIG = "/v3/admin/cs/config";
    private static final String V3_NAMESPACES = "/v3/admin/core/namespace/list";
    private static final int V3_NOT_FOUND = 20004;

    private final NacosHttpClient http;
    private final boolean isV3;

    NacosConfigApi(NacosHttpClient http, boolean isV3) {
        this.http = http;
        this.isV3 = isV3;
    }

    static boolean hasV3(NacosHttpClient http) {
        int status = http.send("GET", V3_NAMESPACES, Map.of()).statusCode();
        return status != 404 && status != 501;
    }

    /// Returns the `title` and `description` of each namespace, by ID.
    Map<String, Map<String, String>> namespaces() {
        Map<String, Map<String, String>> namespaces = new LinkedHashMap<>();
        HttpResponse<String> response =
                isV3 ? null : http.send("GET", "/v1/console/namespaces", Map.of());
        // Nacos 3 lacks that call even if its v1 API is enabled.
        Object list =
                response == null || response.statusCode() == 404
                        ? get(V3_NAMESPACES, Map.of())
                        : NacosHttpClient.json(response);
        for (Object item : CliJson.list(list, "data")) {
            String id = string(item, "namespace");
            namespaces.put(
                    id.isEmpty() ? PUBLIC : id,
                    Map.of(
                            "title",
                            string(item, "namespaceShowName"),
                            "description",
                            string(item, "namespaceDesc")));
        }
        if (namespaces.isEmpty()) {
            throw new CliException(ExitCode.FAILED, "the server lists no namespaces: is it Nacos?");
        }
        return namespaces;
    }

    /// Returns a digest for each document that changes with its content; empty if the server gives none.
    Map<DocumentName, String> list(String namespace) {
        Map<DocumentName, String> digests = new LinkedHashMap<>();
        for (int number = 1; ; number++) {
            Object page =
                    get(
                            isV3 ? V3_CONFIG + "/list" : V1_CONFIGS,
                            search(namespace, new DocumentName("", ""), number));
            int before = digests.size();
            for (Object item : CliJson.list(page, "pageItems")) {
                digests.put(
                        new DocumentName(
                                string(item, isV3 ? "groupName" : "group"), string(item, "dataId")),
                        CliJson.member(item, "content") instanceof String content
                                ? md5(content)
                                : string(item, "md5"));
            }
            if (CliJson.member(page, "totalCount") instanceof Integer total
                    && digests.size() == total) {
                return digests;
            }
            if (digests.size() == before) {
                throw new CliException(
                        ExitCode.FAILED,
                        "the documents of Nacos namespace '"
                                + namespace
                                + "' changed while they were listed");
            }
        }
    }

    private Map<String, String> search(String namespace, DocumentName name, int page) {
        return parameters(
                isV3,
                namespace,
                name,
                Map.of("search", "accurate", "pageNo", "" + page, "pageSize", "" + PAGE_SIZE));
    }

    /// Returns the current versions by [CopiedVersion#gray], the main one first.
    ///
    /// @param tags the tags to try, because Nacos cannot list them
    Map<String, CopiedVersion> versions(String namespace, DocumentName name, List<String> tags) {
        Map<String, CopiedVersion> versions = new LinkedHashMap<>();
        // A promotion writes the main version and then ends the beta. This order cannot miss both.
        Object beta =
                isV3
                        ? findV3("/beta", namespace, name)
                        : get(
                                V1_CONFIGS,
                                parameters(false, namespace, name, Map.of("beta", "true")));
        Object main =
                isV3
                        ? findV3("", namespace, name)
                        : get(
                                V1_CONFIGS,
                                parameters(false, namespace, name, Map.of("show", "all")));
        if (main != null) {
            Map<String, Object> fields =
                    new HashMap<>(
                            Map.of(
                                    "description",
                                    string(main, "desc"),
                                    "application",
                                    string(main, "appName"),
                                    "tags",
                                    string(main, "configTags")));
            if (!string(main, "type").isEmpty()) {
                fields.put("type", string(main, "type"));
            }
            versions.put(
                    CopiedVersion.MAIN,
                    new CopiedVersion(
                            CopiedVersion.MAIN,
                            storedContent(namespace, name, main),
                            string(main, "encryptedDataKey"),
                            fields));
        }
        if (beta != null) {
            String rule =
                    isV3
                            ? string(
                                    CliJson.parse(
                                            string(beta, "grayRule"), "invalid gray rule in Nacos"),
                                    "expr")
                            : string(beta, "betaIps");
            List<String> addresses =
                    Stream.of(rule.split(","))
                            .map(String::strip)
                            .filter(each -> !each.isEmpty())
                            .toList();
            versions.put(
                    "beta",
                    new CopiedVersion(
                            "beta",
                            storedContent(namespace, name, beta),
                            string(beta, "encryptedDataKey"),
                            Map.of("addresses", addresses, "labels", Map.of())));
        }
        for (String tag : tags) {
            HttpResponse<String> response =
                    http.send(
                            "GET",
                            V1_CONFIGS,
                            parameters(false, namespace, name, Map.of("tag", tag)));
            if (response.headers().firstValue("isBeta").orElse("").equals("true")) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "its beta version hides its tags from this machine: run the import on another one");
            }
            if (response.statusCode() != 404) {
                String gray = CopiedVersion.TAG_PREFIX + tag;
                versions.put(
                        gray,
                        new CopiedVersion(
                                gray,
                                NacosHttpClient.text(response),
                                response.headers().firstValue("Encrypted-Data-Key").orElse(""),
                                Map.of("addresses", List.of(), "labels", Map.of("tag", tag))));
            }
        }
        return versions;
    }

    /// Returns the content as clients get it. Nacos decrypts it for administrators, but its MD5 remains that
    /// of the ciphertext. Other MD5s are not compared: SQL scripts often leave that column stale.
    private String storedContent(String namespace, DocumentName name, Object version) {
        if (!(CliJson.member(version, "content") instanceof String content)) {
            throw new CliException(ExitCode.FAILED, "the response of Nacos has no content");
        }
        if (string(version, "encryptedDataKey").isEmpty()
                || md5(content).equals(string(version, "md5"))) {
            return content;
        }
        List<?> candidates =
                isV3
                        ? Collections.singletonList(
                                get(
                                        "/v3/client/cs/config",
                                        parameters(true, namespace, name, Map.of())))
                        : CliJson.list(get(V1_CONFIGS, search(namespace, name, 1)), "pageItems");
        return candidates.stream()
                .map(each -> string(each, "content"))
                .filter(each -> md5(each).equals(string(version, "md5")))
                .findFirst()
                .orElseThrow(
                        () ->
                                new CliException(
                                        ExitCode.CONFLICT,
                                        "it is encrypted, and Nacos does not return its ciphertext"));
    }

    /// @param replaced the content that must still be current; older servers do not compare it
    void publish(String namespace, DocumentName name, String content, String replaced) {
        Object result =
                NacosHttpClient.json(
                        http.send(
                                "POST",
                                isV3 ? V3_CONFIG : V1_CONFIGS,
                                parameters(isV3, namespace, name, Map.of("content", content)),
                                "casMd5",
                                md5(replaced)));
        if (!Boolean.TRUE.equals(result)) {
            throw new CliException(ExitCode.CONFLICT, "the write to Nacos was rejected");
        }
    }

    private @Nullable Object findV3(String path, String namespace, DocumentName name) {
        HttpResponse<String> response =
                http.send("GET", V3_CONFIG + path, parameters(true, namespace, name, Map.of()));
        boolean isAbsent =
                response.statusCode() == 404
                        && Objects.equals(
                                CliJson.member(
                                        CliJson.parse(response.body(), "unexpected 404 from Nacos"),
                                        "code"),
                                V3_NOT_FOUND);
        return isAbsent ? null : NacosHttpClient.json(response);
    }

    private @Nullable Object get(String path, Map<String, String> parameters) {
        return NacosHttpClient.json(http.send("GET", path, parameters));
    }

    private static Map<String, String> parameters(
            boolean isV3, String namespace, DocumentName name, Map<String, String> others) {
        Map<String, String> all = new HashMap<>(others);
        all.put("dataId", name.name());
        all.put(isV3 ? "groupName" : "group", name.group());
        all.put(
                isV3 ? "namespaceId" : "tenant",
                !isV3 && namespace.equals(PUBLIC) ? "" : namespace);
        return all;
    }

    /// Returns a string field; empty if it is absent.
    static String string(@Nullable Object object, String field) {
        return CliJson.at(object, field) instanceof String value ? value : "";
    }

    static String md5(String content) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("MD5").digest(content.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
