/// Verifies signed JWTs against the public keys of their issuer, for any head. Only this package
/// uses nimbus-jose-jwt. Start with [JwksCache].
@NullMarked
package io.mainstay.head.base.jwt;

import org.jspecify.annotations.NullMarked;
