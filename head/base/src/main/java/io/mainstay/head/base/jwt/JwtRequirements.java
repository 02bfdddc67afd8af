package io.mainstay.head.base.jwt;

import java.util.List;

/// The requirements that a JWT must meet, besides a valid signature and lifetime.
///
/// @param issuer the required `iss`; empty for any
/// @param audiences `aud` must contain one of them; empty for any
/// @param algorithms `alg` must be one of them; empty for any supported algorithm
public record JwtRequirements(String issuer, List<String> audiences, List<String> algorithms) {}
