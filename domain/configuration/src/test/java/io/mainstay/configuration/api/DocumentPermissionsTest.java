package io.mainstay.configuration.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Decision;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class DocumentPermissionsTest {
    private static final String REVISION = "0123456789abcdef0123456789abcdef";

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
    void applicationsWriteFreelyOnlyInOpenedGroups() {
        assertThat(writers("DEFAULT_GROUP", "orders.yaml"))
                .containsExactly(Role.ADMIN, Role.OPERATOR);
        assertThat(writers("mapping", "shop.Orders")).containsExactly(Role.ADMIN, Role.OPERATOR);
        assertThat(writers("SENTINEL_GROUP", "flow")).contains(Role.SERVICE);
    }

    private boolean isLimitedToDubbo(String group, String name) {
        return permissions.isLimitedToDubbo(
                new Principal("u", Role.SERVICE), new DocumentKey("team", group, name));
    }

    @Test
    void onlyDubbosNamesHaveAnException() {
        assertThat(isLimitedToDubbo("dubbo", "shop.Orders:1.0::provider:orders")).isTrue();
        assertThat(isLimitedToDubbo("mapping", "shop.Orders")).isTrue();
        assertThat(isLimitedToDubbo(REVISION, "orders")).isTrue();
        assertThat(isLimitedToDubbo(REVISION, "orders.yaml")).isFalse();
        assertThat(isLimitedToDubbo("dubbo", "orders.condition-router")).isFalse();
        assertThat(isLimitedToDubbo("mapping", "application.yml")).isFalse();
        assertThat(isLimitedToDubbo("DEFAULT_GROUP", "kafka:consumer:app.yml")).isFalse();
        assertThat(isLimitedToDubbo("DEFAULT_GROUP", "a:b:c:consumer:nginx.tmpl")).isFalse();
    }

    @Test
    void mappingIsOnlyExtended() {
        DocumentKey key = new DocumentKey("team", "mapping", "shop.Orders");
        assertThat(DubboDocuments.isUpdate(key, null, "orders")).isTrue();
        assertThat(DubboDocuments.isUpdate(key, "orders, old\n", "orders, old\n,new")).isTrue();
        assertThat(DubboDocuments.isUpdate(key, "orders", "orders2")).isFalse();
        assertThat(DubboDocuments.isUpdate(key, "orders,old", "orders")).isFalse();
        assertThat(DubboDocuments.isUpdate(key, "limit=1", "limit=1,new")).isFalse();
        assertThat(DubboDocuments.isUpdate(key, null, "a,".repeat(100_000))).isTrue();
    }

    @Test
    void descriptionReplacesOnlyADescription() {
        Map.of(
                        new DocumentKey("team", "dubbo", "shop.Orders:::provider:orders"),
                        "{\"parameters\":{\"side\":\"provider\"}}",
                        new DocumentKey("team", REVISION, "orders"),
                        "{\"revision\":\"" + REVISION + "\"}")
                .forEach(
                        (key, json) -> {
                            assertThat(DubboDocuments.isUpdate(key, null, json)).isTrue();
                            assertThat(DubboDocuments.isUpdate(key, json + " ", json)).isTrue();
                            assertThat(DubboDocuments.isUpdate(key, "{\"limit\":1}", json))
                                    .isFalse();
                            assertThat(DubboDocuments.isUpdate(key, json, "{}")).isFalse();
                        });
    }
}
