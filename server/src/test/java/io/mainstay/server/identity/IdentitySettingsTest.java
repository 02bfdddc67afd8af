package io.mainstay.server.identity;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.server.config.ConfigLoader;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;

class IdentitySettingsTest {
    private static final String LDAP =
            "ldap.urls=ldaps://a ldap.user-base=dc=a ldap.group-base=dc=a ";

    private static void assertRejected(String settings, String message) {
        Map<String, String> values = new HashMap<>();
        for (String setting : settings.split(" ", -1)) {
            values.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
        }
        assertThatThrownBy(() -> ConfigLoader.load(null, values, Map.of()))
                .hasMessageContaining(message);
    }

    @Test
    void settingsThatWouldBeIgnoredOrUnsafeAreRejectedByName() {
        assertRejected("oidc.audiences=a", "oidc.audiences is set, but oidc.issuer is not");
        assertRejected(
                "ldap.user-attribute=cn", "ldap.user-attribute is set, but ldap.urls is not");
        assertRejected(
                "oidc.issuer=http://login.example.org oidc.client-id=a", "must be an https://");
        assertRejected("oidc.issuer=https://login.example.org", "needs oidc.client-id or");
        assertRejected(
                "oidc.issuer=https://a oidc.audiences=x kafka.oauth-issuer=https://a kafka.oauth-audiences=x",
                "must not repeat an audience");
        assertRejected("ldap.urls=ldaps://a", "ldap.user-base is required");
        assertRejected(LDAP + "ldap.urls=ldaps://a/dc=a", "ldap.urls must list URLs");
        assertRejected(LDAP + "ldap.bind-dn=cn=a", "needs ldap.bind-password");
        assertRejected(LDAP + "ldap.group-filter=(cn=*)", "must contain {dn} or {user}");
        assertRejected(LDAP + "ldap.user-filter=(a", "ldap.user-filter is not an LDAP filter");
    }
}
