package io.mainstay.configuration.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Decision;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

class DocumentPermissionsTest {
    private final DocumentPermissions permissions =
            new DocumentPermissions(List.of("SENTINEL_GROUP"));

    private Stream<Role> writers(String group, String name) {
        return Stream.of(Role.values())
                .filter(
                        role ->
                                permissions
                                        .authorizeWrite(
                                                new Principal("u", role),
                                                new DocumentKey("team", group, name))
                                        .isAllowed());
    }

    @Test
    void viewersAndOtherNamespacesReadNoContent() {
        DocumentKey key = new DocumentKey("team", "mapping", "a");
        assertThat(Role.values())
                .filteredOn(
                        role ->
                                permissions
                                        .authorizeRead(new Principal("u", role), key)
                                        .isAllowed())
                .containsExactly(Role.ADMIN, Role.OPERATOR, Role.SERVICE);
        Principal other = new Principal("u", Role.OPERATOR, List.of("other"));
        assertThat(permissions.authorizeRead(other, key)).isEqualTo(Decision.DENIED_BY_NAMESPACE);
        assertThat(permissions.authorizeWrite(other, key)).isEqualTo(Decision.DENIED_BY_NAMESPACE);
    }

    @Test
    void applicationsWriteOnlyDubboMetadataAndOpenedGroups() {
        assertThat(writers("DEFAULT_GROUP", "orders.yaml"))
                .containsExactly(Role.ADMIN, Role.OPERATOR);
        assertThat(writers("dubbo", "orders.condition-router")).doesNotContain(Role.SERVICE);
        assertThat(writers("dubbo", "shop.Orders:1.0::provider:orders"))
                .containsExactly(Role.ADMIN, Role.OPERATOR, Role.SERVICE);
        assertThat(writers("mapping", "shop.Orders")).contains(Role.SERVICE);
        assertThat(writers("0123456789abcdef0123456789abcdef", "orders")).contains(Role.SERVICE);
        assertThat(writers("0123456789abcdef0123456789abcdef", "orders.yaml"))
                .doesNotContain(Role.SERVICE);
        assertThat(writers("mapping", "application.yml")).doesNotContain(Role.SERVICE);
        assertThat(writers("DEFAULT_GROUP", "kafka:consumer:app.yml")).doesNotContain(Role.SERVICE);
        assertThat(writers("DEFAULT_GROUP", "a:b:c:consumer:nginx.tmpl"))
                .doesNotContain(Role.SERVICE);
        assertThat(writers("SENTINEL_GROUP", "flow")).contains(Role.SERVICE);
    }
}
