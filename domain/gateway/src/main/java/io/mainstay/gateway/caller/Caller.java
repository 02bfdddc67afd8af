package io.mainstay.gateway.caller;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The authenticated sender of a request.
///
/// @param name the token's `sub` claim or the client's name; may be empty
/// @param claims `roles`, `scope` and all other claims of a token; nested names are joined by dots
public record Caller(String name, Map<String, List<String>> claims) {

    public static final Caller ANONYMOUS = new Caller("", Map.of());

    private static final List<String> ROLES = List.of("roles", "realm_access.roles");
    private static final List<String> SCOPES = List.of("scope", "scp");

    public List<String> claim(String claim) {
        return claims.getOrDefault(claim, List.of());
    }

    public List<String> roles() {
        return mergeClaims(ROLES);
    }

    public List<String> scopes() {
        return mergeClaims(SCOPES);
    }

    private List<String> mergeClaims(List<String> names) {
        List<String> found = new ArrayList<>();
        names.forEach(name -> found.addAll(claim(name)));
        return found;
    }
}
