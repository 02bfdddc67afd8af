package io.mainstay.gateway.token;

/// The keys and requirements with which a script verifies JWTs.
public sealed interface JwtRule permits TokenRule, SharedSecretRule {}
