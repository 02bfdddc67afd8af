package io.mainstay.gateway.token;

import java.util.List;

/// The requirements that a JWT must meet.
///
/// @param keySource the URL of a JWK set, or of an issuer that publishes one (`issuer:https://…`)
/// @param issuer the required `iss`; empty for any
/// @param audiences `aud` must contain one of them; empty for any
/// @param algorithms `alg` must be one of them; empty for any supported algorithm
/// @param scopes all must be present in `scope` or `scp`
public record TokenRule(
        String keySource,
        String issuer,
        List<String> audiences,
        List<String> algorithms,
        List<String> scopes)
        implements JwtRule {

    public TokenRule {
        audiences = List.copyOf(audiences);
        algorithms = List.copyOf(algorithms);
        scopes = List.copyOf(scopes);
    }
}
