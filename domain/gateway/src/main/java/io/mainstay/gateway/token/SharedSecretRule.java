package io.mainstay.gateway.token;

import java.util.List;

/// The requirements for a JWT that is signed with HMAC.
///
/// @param issuer the required `iss`; empty for any
/// @param audiences `aud` must contain one of them; empty for any
/// @param algorithms `alg` must be one of them; empty for HS256, HS384 and HS512
/// @param requiresExpiry whether a token without `exp` is rejected
public record SharedSecretRule(
        byte[] secret,
        String issuer,
        List<String> audiences,
        List<String> algorithms,
        boolean requiresExpiry)
        implements JwtRule {}
