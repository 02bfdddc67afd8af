package io.mainstay.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.server.config.ConfigOrigin.Layer;
import io.mainstay.server.directory.DrillMarker;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

class DrillSettingsTest {

    @TempDir Path data;

    @BeforeEach
    void mark() throws Exception {
        DrillMarker.write(data);
    }

    /// A new key that fails here belongs in [DrillSettings], or among the exceptions.
    @Test
    void everyKeyThatNamesAPortOrAnotherServerIsOverridden() throws Exception {
        assertThat(ConfigLoader.resolve(null, Map.of("data.dir", data.toString()), Map.of()).all())
                .filteredOn(value -> value.origin().layer() != Layer.DRILL)
                .map(value -> value.setting().key())
                .filteredOn(
                        key ->
                                key.matches(
                                        ".*[.-](ports?|urls?|uri|peers|endpoint|host|servers|listeners|folder)"))
                .filteredOn(key -> !key.startsWith("archive."))
                .containsExactlyInAnyOrder(
                        "http.public-url",
                        "kafka.oauth-jwks-url",
                        "ldap.urls",
                        "object-store.endpoint");
    }

    @Test
    void onlyFlagsChooseAddressesAndNothingEnablesCalls() throws Exception {
        Files.writeString(
                data.resolve(StoredSettings.FILE),
                "redis.port: 6380\ndocuments.git.uri: http://git.invalid/a\n");
        ResolvedConfig config =
                ConfigLoader.resolve(
                        null,
                        Map.of(
                                "data.dir", data.toString(),
                                "http.port", "8800",
                                "cluster.join", "production.invalid",
                                "migration.plan", data.resolve("missing").toString(),
                                "transactions.pause-outgoing-calls", "false"),
                        Map.of("MAINSTAY_AMQP_PORT", "5673"));
        config = ConfigLoader.withStored(config, Map.of("kafka.port", "9094"));

        assertThat(config.text("http.port")).isEqualTo("8800");
        assertThat(config.text("amqp.port")).isEqualTo("0");
        assertThat(config.text("redis.port")).isEqualTo("0");
        assertThat(config.text("kafka.port")).isEqualTo("0");
        assertThat(config.text("cluster.join")).isEmpty();
        assertThat(config.text("documents.git.uri")).isEmpty();
        assertThat(config.isOn("transactions.pause-outgoing-calls")).isTrue();
    }
}
