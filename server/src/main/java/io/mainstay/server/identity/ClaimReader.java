package io.mainstay.server.identity;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.SubjectKind;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Reads the user and its groups from the verified claims of the OpenID provider.
record ClaimReader(String userClaim, String groupsClaim) {

    /// The claims in which providers name the client of an access token.
    private static final List<String> CLIENT_CLAIMS = List.of("client_id", "azp", "appid", "cid");

    /// Claims that only a person's sign-in gives (RFC 9068, section 2.2.1). `uid` is Okta's.
    private static final List<String> SIGN_IN_CLAIMS = List.of("auth_time", "amr", "sid", "uid");

    /// Returns whether the claims have both the user and its groups.
    boolean isComplete(Map<String, Object> claims) {
        return find(claims, userClaim) != null && find(claims, groupsClaim) != null;
    }

    /// @param renewal see [ProviderResult.Confirmed]
    ProviderResult readUser(Map<String, Object> claims, long expiresAtMs, String renewal) {
        if (!(find(claims, userClaim) instanceof String name) || name.isEmpty()) {
            return new ProviderResult.Rejected("The token has no claim '" + userClaim + "'");
        }
        if (userClaim.equals("email") && Boolean.FALSE.equals(claims.get("email_verified"))) {
            return new ProviderResult.Rejected("The provider has not verified the e-mail address");
        }
        Object groups = find(claims, groupsClaim);
        List<String> subjects =
                (groups instanceof List<?> list ? list.stream() : Stream.ofNullable(groups))
                        .filter(String.class::isInstance)
                        .map(group -> SubjectKind.OIDC.qualify((String) group))
                        .toList();
        return confirmed(SubjectKind.OIDC.qualify(name), subjects, expiresAtMs, renewal);
    }

    /// Reads an access token, which may be that of a service account.
    ProviderResult readAccessToken(Map<String, Object> claims, long expiresAtMs) {
        for (String claim : CLIENT_CLAIMS) {
            if (claims.get(claim) instanceof String client && isServiceAccount(claims, client)) {
                String name = SubjectKind.CLIENT.qualify(client);
                return confirmed(name, List.of(name), expiresAtMs, "");
            }
        }
        return readUser(claims, expiresAtMs, "");
    }

    /// A user's token names its client too, and must not get that client's role. The forms are
    /// those of RFC 9068, Auth0, Entra ID and Keycloak.
    private static boolean isServiceAccount(Map<String, Object> claims, String client) {
        Object subject = claims.get("sub");
        boolean namesClient =
                subject == null || subject.equals(client) || subject.equals(client + "@clients");
        return (namesClient && SIGN_IN_CLAIMS.stream().noneMatch(claims::containsKey))
                || "app".equals(claims.get("idtyp"))
                || (client.equals(claims.get("client_id"))
                        && ("service-account-" + client.toLowerCase(Locale.ROOT))
                                .equals(claims.get("preferred_username")));
    }

    private static ProviderResult confirmed(
            String user, List<String> subjects, long expiresAtMs, String renewal) {
        return AccessLimits.isValidRabbitName(user)
                ? new ProviderResult.Confirmed(user, subjects, expiresAtMs, renewal)
                : new ProviderResult.Rejected(
                        "The user name must have " + AccessLimits.RABBIT_NAME_RULE);
    }

    /// A claim's own name may contain dots, so it is tried before the path.
    private static @Nullable Object find(Map<?, ?> claims, String path) {
        int dot = path.indexOf('.');
        if (claims.containsKey(path) || dot < 0) {
            return claims.get(path);
        }
        return claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested
                ? find(nested, path.substring(dot + 1))
                : null;
    }
}
