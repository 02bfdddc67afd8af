/// The requirements for clients' signed tokens (JWT), and their claims. Start with
/// [TokenValidator].
@NullMarked
package io.mainstay.gateway.token;

import org.jspecify.annotations.NullMarked;
