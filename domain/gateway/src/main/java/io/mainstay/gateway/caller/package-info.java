/// Who sends a request, and how that is proven without a token: clients that the routes name, with
/// keys, passwords and secrets. Start with [ClientCredentialStore].
@NullMarked
package io.mainstay.gateway.caller;

import org.jspecify.annotations.NullMarked;
