package io.mainstay.cli.document;

import io.mainstay.cli.CliJson;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/// A version of a document in Nacos, in the terms of the admin API.
///
/// @param gray the name of a gray version, or [#MAIN]
/// @param fields the metadata of the main version, or the rule of a gray one
record CopiedVersion(
        String gray, String content, String encryptedDataKey, Map<String, Object> fields) {

    static final String MAIN = "";
    static final String TAG_PREFIX = "tag_";

    Map<String, Object> toBody() {
        Map<String, Object> body = new HashMap<>(fields);
        body.put("content", content);
        body.put("encryptedDataKey", encryptedDataKey);
        if (!gray.equals(MAIN)) {
            body.put("gray", gray);
        }
        return body;
    }

    /// @param local a version as the admin API returns it
    boolean hasSameMd5(@Nullable Object local) {
        return NacosConfigApi.md5(content).equals(CliJson.member(local, "md5"));
    }

    boolean matches(@Nullable Object local) {
        return hasSameMd5(local)
                && encryptedDataKey.equals(CliJson.member(local, "encryptedDataKey"))
                && (gray.equals(MAIN) ? local : CliJson.member(local, "gray"))
                        instanceof Map<?, ?> actual
                && actual.entrySet().containsAll(fields.entrySet());
    }

    @Override
    public String toString() {
        return gray.equals(MAIN) ? "" : " (gray version " + gray + ")";
    }
}
