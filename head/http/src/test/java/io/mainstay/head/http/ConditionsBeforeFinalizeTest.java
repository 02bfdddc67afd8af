package io.mainstay.head.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FormatLevel;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;

/// Checks that conditional writes work while the cluster accepts only the commands of 0.3.0.
class ConditionsBeforeFinalizeTest {

    private static AdminFixture api;

    @BeforeAll
    static void open(@TempDir Path directory) throws Exception {
        api = new AdminFixture(directory);
        api.createUsers();
        api.limitFormatLevel(FormatLevel.V0_3);
    }

    @AfterAll
    static void close() throws Exception {
        api.close();
    }

    private static int put(String path, String body, String header, String value) throws Exception {
        String[] root = AdminFixture.root();
        return api.put(path, body, root[0], root[1], header, value).status();
    }

    /// In the body, `#` is a number that differs between the writes.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/messaging/vhosts/v | {\"description\":\"d#\"}",
                "/messaging/policies/p | {\"pattern\":\"p#\",\"definition\":{\"max-length\":1}}",
                "/messaging/permissions/service | {\"read\":\"r#\"}",
                "/messaging/vhost-limits/%2F/max-queues | {\"most\":#}",
                "/messaging/user-limits/service/max-channels | {\"most\":#}",
                "/registry/instances/BILLING/i | {\"host\":\"h#\",\"port\":80}",
                "/users/ann | {\"role\":\"VIEWER\",\"namespaces\":[\"n#\"]}",
                "/access-keys/key | {\"user\":\"service\"}",
                "/namespaces/n | {\"quotas\":{\"jobs\":#}}"
            })
    void localViewDecides(String path, String body) throws Exception {
        String first = body.replace("#", "1");
        String second = body.replace("#", "2");
        assertThat(put(path, first, "If-Match", "*")).isEqualTo(412);
        assertThat(put(path, first, "If-None-Match", "*")).isBetween(200, 201);
        assertThat(put(path, second, "If-None-Match", "*")).isEqualTo(412);
        String etag = api.get(path, AdminFixture.root()).header("ETag");

        assertThat(put(path, second, "If-Match", "\"0123456789abcdef\"")).isEqualTo(412);
        assertThat(put(path, second, "If-Match", etag)).isEqualTo(200);
    }
}
