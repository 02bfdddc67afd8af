/// Verifies clients' signed tokens (JWT) against the issuer's public keys. Start with
/// [JwtVerifier].
@NullMarked
package io.mainstay.gateway.token;

import org.jspecify.annotations.NullMarked;
