package io.mainstay.gateway.token;

import java.util.List;

/// What a token must be like.
///
/// @param keySource address of a JWK set, or of an issuer that names it (`issuer:https://…`)
/// @param issuer `iss`; empty: any
/// @param audiences `aud` must contain one of them; empty: any
/// @param algorithms `alg` must be one of them; empty: any that is implemented
/// @param scopes all must be among `scope` or `scp`
public record TokenRule(
        String keySource,
        String issuer,
        List<String> audiences,
        List<String> algorithms,
        List<String> scopes) {

    public TokenRule {
        audiences = List.copyOf(audiences);
        algorithms = List.copyOf(algorithms);
        scopes = List.copyOf(scopes);
    }
}
