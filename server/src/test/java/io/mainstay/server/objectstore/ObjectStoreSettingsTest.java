package io.mainstay.server.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.setting.SettingValues;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;

class ObjectStoreSettingsTest {

    private static SettingValues with(String key, String value) {
        Map<String, String> values =
                new HashMap<>(
                        Map.of(
                                "object-store.endpoint",
                                "https://localhost:443/",
                                "object-store.bucket",
                                "data",
                                "object-store.access-key",
                                "a",
                                "object-store.secret-key",
                                "s"));
        values.put("object-store." + key, value);
        return SettingValues.of(ObjectStoreSettings.ALL, values);
    }

    @Test
    void theBucketIsInThePathOrInTheHostName() {
        assertThat(ObjectStoreSettings.check(with("prefix", "a/b.c"))).isEmpty();
        assertThat(ObjectStoreSettings.bucketUrl(with("path-style", "true")))
                .isEqualTo("https://localhost/data/");
        assertThat(ObjectStoreSettings.bucketUrl(with("path-style", "false")))
                .isEqualTo("https://data.localhost/");
    }

    @Test
    void missingCredentialsAndInvalidValuesAreRejectedByName() {
        Map.of(
                        "access-key",
                        "",
                        "secret-key",
                        "",
                        "bucket",
                        "a/b",
                        "prefix",
                        "../a",
                        "endpoint",
                        "http://user:hidden@localhost")
                .forEach(
                        (key, value) ->
                                assertThat(ObjectStoreSettings.check(with(key, value)))
                                        .singleElement()
                                        .satisfies(
                                                violation ->
                                                        assertThat(violation.message())
                                                                .contains(key)
                                                                .doesNotContain("hidden")));
    }
}
