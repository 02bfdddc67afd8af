package io.mainstay.server.identity;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.jwt.JwksCache;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The configuration keys of the identity providers.
public final class IdentitySettings {
    static final String ISSUER = "oidc.issuer";
    static final String CLIENT_ID = "oidc.client-id";
    static final String CLIENT_SECRET = "oidc.client-secret";
    static final String SCOPES = "oidc.scopes";
    static final String AUDIENCES = "oidc.audiences";
    static final String USER_CLAIM = "oidc.user-claim";
    static final String GROUPS_CLAIM = "oidc.groups-claim";
    static final String OIDC_CA = "oidc.ca";
    static final String URLS = "ldap.urls";
    static final String LDAP_CA = "ldap.ca";
    static final String BIND_DN = "ldap.bind-dn";
    static final String BIND_PASSWORD = "ldap.bind-password";
    static final String USER_BASE = "ldap.user-base";
    static final String USER_ATTRIBUTE = "ldap.user-attribute";
    static final String USER_FILTER = "ldap.user-filter";
    static final String GROUP_BASE = "ldap.group-base";
    static final String GROUP_FILTER = "ldap.group-filter";
    static final String RECHECK = "login.recheck-ms";
    static final String MAX_OUTAGE = "login.max-outage-ms";

    public static final List<Setting> ALL =
            List.of(
                    Setting.of(
                            Type.TEXT,
                            ISSUER,
                            "",
                            "URL of the OpenID provider, as in the iss claim of its tokens; empty: none."),
                    Setting.of(
                            Type.TEXT,
                            CLIENT_ID,
                            "",
                            "The client with which the console and the CLI sign in at the OpenID provider; empty: they cannot."),
                    Setting.of(
                                    Type.TEXT,
                                    CLIENT_SECRET,
                                    "",
                                    "Secret of oidc.client-id; empty for a public client.")
                            .asSecret(),
                    Setting.of(
                            Type.LIST,
                            SCOPES,
                            "openid,profile,offline_access",
                            "Scopes that the console and the CLI request. Add the one that gives the groups, if the provider needs it."),
                    Setting.of(
                            Type.LIST,
                            AUDIENCES,
                            "",
                            "Audiences of which an access token of the OpenID provider must have one; empty: no such token is accepted."),
                    Setting.of(
                            Type.TEXT,
                            USER_CLAIM,
                            "sub",
                            "The claim that names a user of the OpenID provider. It must be unique, and users must be unable to change it."),
                    Setting.of(
                            Type.TEXT,
                            GROUPS_CLAIM,
                            "groups",
                            "The claim with a user's groups; a path such as realm_access.roles selects a nested one."),
                    Setting.of(
                            Type.CERTIFICATE,
                            OIDC_CA,
                            "",
                            "PEM file with the CAs of the OpenID provider; empty: those of the JDK."),
                    Setting.of(
                            Type.LIST,
                            URLS,
                            "",
                            "Servers of the LDAP directory, as ldaps://HOST:PORT, or ldap://HOST:PORT for StartTLS; empty: none."),
                    Setting.of(
                            Type.CERTIFICATE,
                            LDAP_CA,
                            "",
                            "PEM file with the CAs of the LDAP servers; empty: those of the JDK."),
                    Setting.of(
                            Type.TEXT,
                            BIND_DN,
                            "",
                            "The account that searches for users and groups; empty: search anonymously."),
                    Setting.of(Type.TEXT, BIND_PASSWORD, "", "Password of ldap.bind-dn.")
                            .asSecret(),
                    Setting.of(
                            Type.TEXT,
                            USER_BASE,
                            "",
                            "The entry below which users are searched; required with ldap.urls."),
                    Setting.of(
                            Type.TEXT,
                            USER_ATTRIBUTE,
                            "uid",
                            "The attribute with a user's login name, such as sAMAccountName."),
                    Setting.of(
                            Type.TEXT,
                            USER_FILTER,
                            "(objectClass=*)",
                            "A filter that a user must also match. Use it to exclude disabled accounts."),
                    Setting.of(
                            Type.TEXT,
                            GROUP_BASE,
                            "",
                            "The entry below which groups are searched; required with ldap.urls. Role mappings name a group by its cn."),
                    Setting.of(
                            Type.TEXT,
                            GROUP_FILTER,
                            "(member={dn})",
                            "The filter for a user's groups; {dn} and {user} stand for its DN and its login name."),
                    Setting.number(
                            RECHECK,
                            "300000",
                            "ms",
                            1_000,
                            3_600_000,
                            "Time after which an identity provider is asked again whether a user may still log in, and for its groups."),
                    Setting.number(
                            MAX_OUTAGE,
                            "3600000",
                            "ms",
                            5_000,
                            86_400_000,
                            "Further time for which sessions and open connections last while their identity provider is unreachable."));

    private IdentitySettings() {}

    /// Returns whether secrets may be sent to the URL.
    static boolean isSecure(URI url) {
        return url.getHost() != null
                && ("https".equals(url.getScheme())
                        || ("http".equals(url.getScheme()) && JwksCache.isLoopback(url)));
    }

    public static List<SettingViolation> check(SettingValues values) {
        Checker checker = new Checker(values);
        if (checker.isEnabled(ISSUER, "oidc.")) {
            checker.checkOpenId();
        }
        if (checker.isEnabled(URLS, "ldap.")) {
            checker.checkLdap();
        }
        return checker.violations;
    }

    private static final class Checker {
        private final SettingValues values;
        private final List<SettingViolation> violations = new ArrayList<>();

        Checker(SettingValues values) {
            this.values = values;
        }

        private void require(boolean holds, String key, String problem) {
            if (!holds) {
                violations.add(new SettingViolation(key, key + " " + problem));
            }
        }

        private boolean isSet(String key) {
            return !values.text(key).isEmpty();
        }

        /// Rejects the other keys with the prefix if the main one is empty.
        boolean isEnabled(String mainKey, String prefix) {
            for (Setting setting : ALL) {
                if (setting.key().startsWith(prefix)) {
                    require(
                            isSet(mainKey)
                                    || values.text(setting.key()).equals(setting.defaultValue()),
                            setting.key(),
                            "is set, but " + mainKey + " is not");
                }
            }
            return isSet(mainKey);
        }

        void checkOpenId() {
            require(
                    parse(values.text(ISSUER)) instanceof URI url && isSecure(url),
                    ISSUER,
                    "must be an https:// URL, or an http:// URL of localhost");
            require(
                    isSet(CLIENT_ID) || isSet(AUDIENCES),
                    ISSUER,
                    "needs " + CLIENT_ID + " or " + AUDIENCES);
            require(
                    isSet(CLIENT_ID) || !isSet(CLIENT_SECRET),
                    CLIENT_SECRET,
                    "is set, but " + CLIENT_ID + " is not");
            require(values.list(SCOPES).contains("openid"), SCOPES, "must include openid");
            require(
                    !values.text("kafka.oauth-issuer").equals(values.text(ISSUER))
                            || Collections.disjoint(
                                    values.list("kafka.oauth-audiences"), values.list(AUDIENCES)),
                    AUDIENCES,
                    "must not repeat an audience of kafka.oauth-audiences, which would then have no effect");
            require(isSet(USER_CLAIM), USER_CLAIM, "is empty");
            require(isSet(GROUPS_CLAIM), GROUPS_CLAIM, "is empty");
        }

        void checkLdap() {
            for (String text : values.list(URLS)) {
                require(
                        text.matches("ldaps?://[^/@?#]+/?")
                                && parse(text) instanceof URI url
                                && url.getHost() != null
                                && url.getPort() <= 65_535,
                        URLS,
                        "must list URLs such as ldaps://ldap.example.org:636, without a path");
            }
            for (String key : List.of(USER_BASE, GROUP_BASE)) {
                require(isSet(key), key, "is required with " + URLS);
            }
            for (String key : List.of(BIND_DN, USER_BASE, GROUP_BASE)) {
                require(
                        DN.isValidDN(values.text(key)),
                        key,
                        "is not a distinguished name, such as ou=people,dc=example,dc=org");
            }
            require(
                    isSet(BIND_DN) == isSet(BIND_PASSWORD),
                    isSet(BIND_DN) ? BIND_DN : BIND_PASSWORD,
                    "needs " + (isSet(BIND_DN) ? BIND_PASSWORD : BIND_DN));
            require(
                    values.text(USER_ATTRIBUTE).matches("[A-Za-z][A-Za-z0-9-]*"),
                    USER_ATTRIBUTE,
                    "is not the name of an attribute");
            String groups = values.text(GROUP_FILTER);
            require(
                    groups.contains("{dn}") || groups.contains("{user}"),
                    GROUP_FILTER,
                    "must contain {dn} or {user}, or every user would be in the same groups");
            for (String key : List.of(USER_FILTER, GROUP_FILTER)) {
                try {
                    Filter.create(values.text(key));
                } catch (LDAPException invalid) {
                    require(false, key, "is not an LDAP filter: " + invalid.getMessage());
                }
            }
        }

        private static @Nullable URI parse(String url) {
            try {
                return new URI(url);
            } catch (URISyntaxException invalid) {
                return null;
            }
        }
    }
}
