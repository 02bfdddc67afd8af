/// Identifies the caller of a request without a JWT: by the API keys, passwords, signing secrets
/// and certificates of the clients configured in the plan. Start with [ClientCredentialStore].
@NullMarked
package io.mainstay.gateway.caller;

import org.jspecify.annotations.NullMarked;
